import { execSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { checkFiles } from './check-files.ts';
import { checkFlagsFor } from '../testing/check-flags-for.ts';
import { inProcess } from '../testing/in-process.ts';

const readPage = (path: string): string =>
  readFileSync(join(import.meta.dirname, '../../docs', path), 'utf8');
const page = readPage('tutorials/check-a-history.md');
const blocks = (language: string): readonly string[] =>
  [...page.matchAll(new RegExp(`^\`\`\`${language}\\n([^]*?)^\`\`\``, 'gm'))].map(
    ([, text = '']) => text,
  );

let directory = '';
const origin = process.cwd();
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'dtest-docs-'));
  process.chdir(directory);
});
afterAll(() => {
  process.chdir(origin);
  rmSync(directory, { recursive: true });
});

/** Only the duration differs between runs. */
const timeless = (text: string): string => text.replaceAll(/[\d,]+ ms$/gm, '… ms').trimEnd();

it('docs/tutorials/check-a-history.md shows the output of its commands', async () => {
  const [history = '', calls = '', mapping = ''] = blocks('json');
  writeFileSync('history.jsonl', history);
  writeFileSync('calls.jsonl', calls);
  writeFileSync('calls.mapping.json', mapping);
  execSync(blocks('sh').join(''));
  expect(blocks('console')).toHaveLength(4);
  for (const block of blocks('console')) {
    const [, command = '', shown = ''] = /^\$ dtest (.*)\n([^]*)/.exec(block) ?? [];
    const { stdout } = await inProcess(directory, command.split(' '));
    expect(timeless(stdout)).toBe(timeless(shown));
  }
});

it('docs/check.md shows the verdicts of its ambiguous histories', async () => {
  const example = /```json\n([^`]*)```\s+```console\n\$ dtest check (\S+) --quiet\n([^\n…]*)/g;
  const examples = [...readPage('check.md').matchAll(example)];
  expect(examples).toHaveLength(2);
  for (const [, history = '', name = '', shown = ''] of examples) {
    writeFileSync(name, history);
    expect((await checkFiles([name], checkFlagsFor({ quiet: true }))).text).toContain(shown);
  }
});
