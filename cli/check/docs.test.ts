import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { formats } from '../../histories/formats/index.ts';
import { checkFiles } from './check-files.ts';
import { checkFlagsFor } from '../testing/check-flags-for.ts';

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
const timeless = (text: string): string => text.replaceAll(/\d+ ms$/gm, '… ms').trimEnd();

describe('docs/tutorials/check-a-history.md', () => {
  it('shows the output of dtest check for its first example', async () => {
    writeFileSync('history.jsonl', blocks('json')[0] ?? '');
    const { text } = await checkFiles(['history.jsonl'], checkFlagsFor());
    const [shown = ''] = blocks('console');
    expect(timeless(text)).toBe(timeless(shown.slice(shown.indexOf('\n') + 1)));
  });

  it('shows the output of dtest check for several files', async () => {
    writeFileSync('empty.jsonl', '');
    writeFileSync('prices.txt', 'a b c\n');
    const args = ['empty.jsonl', 'history.jsonl', 'prices.txt'];
    const { text } = await checkFiles(args, checkFlagsFor({ quiet: true }));
    const shown = blocks('console')[1] ?? '';
    expect(text).toBe(shown.slice(shown.indexOf('\n') + 1).trimEnd());
  });

  it('shows the message for unrecognized input, and a mapping that resolves it', async () => {
    const [, calls = '', mapping = ''] = blocks('json');
    writeFileSync('calls.jsonl', calls);
    writeFileSync('calls.mapping.json', mapping);
    const { text } = await checkFiles(
      ['calls.jsonl'],
      checkFlagsFor({ command: 'dtest check calls.jsonl' }),
    );
    const shown = blocks('console')[2] ?? '';
    expect(timeless(text)).toBe(timeless(shown.slice(shown.indexOf('\n') + 1)));
    const mapped = await checkFiles(
      ['calls.jsonl'],
      checkFlagsFor({ mapping: 'calls.mapping.json', quiet: true }),
    );
    expect(mapped.text).toMatch(/^VALID/);
    expect(blocks('console')[3]).toContain(`\n${mapped.text}\n`);
  });
});

it('docs/reference/history-formats.md has a section for every format', () => {
  const reference = readPage('reference/history-formats.md');
  for (const name of Object.keys(formats)) expect(reference).toContain(`\n### ${name}\n`);
});

it('docs/guides/check.md shows the verdicts of its ambiguous histories', async () => {
  const example = /```json\n([^`]*)```\s+```console\n\$ dtest check (\S+) --quiet\n([^\n…]*)/g;
  const examples = [...readPage('guides/check.md').matchAll(example)];
  expect(examples).toHaveLength(2);
  for (const [, history = '', name = '', shown = ''] of examples) {
    writeFileSync(name, history);
    expect((await checkFiles([name], checkFlagsFor({ quiet: true }))).text).toContain(shown);
  }
});
