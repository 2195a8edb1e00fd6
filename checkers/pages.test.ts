import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { inProcess } from '../cli/testing/in-process.ts';
import { checkers, sectionOf } from './index.ts';

const root = join(import.meta.dirname, '..');
const docs = join(root, 'docs');
const verdicts = join(docs, 'reference', 'violations.md');
const directory = mkdtempSync(join(tmpdir(), 'dtest-pages-'));
afterAll(() => rmSync(directory, { recursive: true }));

/** A checker's heading, a history, and a command with its output for that history. */
const example =
  /## (?<checker>[\w-]+)\n+```jsonl\n(?<history>[^`]*)```\n+```console\n\$ dtest (?<command>[^\n]+)\n(?<output>[^`]*)```/g;
const examples = [...readFileSync(verdicts, 'utf8').matchAll(example)].map(
  ({ groups: { checker = '', history = '', command = '', output = '' } = {} }) => {
    return { checker, history, command, output };
  },
);

/** Set by `npm run docs`, which writes the output of the commands into the page. */
const isAccepting = process.env.DTEST_UPDATE !== undefined;

async function outputOf(history: string, command: string): Promise<string> {
  const words = command.split(' ');
  const file = words.find((word) => word.endsWith('.jsonl')) ?? 'history.jsonl';
  writeFileSync(join(directory, file), history);
  const { stdout, stderr } = await inProcess(directory, words);
  // The advice is the same for every example. The other two lines repeat the headline and the command.
  const text = (stdout + stderr).replaceAll(
    /^ +(next: .*|note: levels that hold.*|checker .* ms)\n/gm,
    '',
  );
  return `${text.trimEnd()}\n`;
}

describe('docs/reference/violations.md', () => {
  it.each(examples)('has a headline of at most 30 words for $checker', ({ output }) => {
    // Counts, and the levels that still hold, follow the sentence.
    const [, sentence = ''] = /^\w+ \S+: (.*?)(?: \([^()]+: \d+\).*)?$/mu.exec(output) ?? [];
    expect(sentence).not.toBe('');
    expect(sentence.split(' ').length).toBeLessThanOrEqual(30);
  });

  it.each(examples)(
    'shows the current output for the $checker example',
    async ({ history, command, output }) => {
      const now = await outputOf(history, command);
      if (!isAccepting) {
        expect(output).toBe(now);
        return;
      }
      const page = readFileSync(verdicts, 'utf8');
      writeFileSync(
        verdicts,
        page.replace(`${command}\n${output}\`\`\``, () => `${command}\n${now}\`\`\``),
      );
    },
  );
});

describe.each(Object.values(checkers))('the manual for $name', (checker) => {
  it('has a section and an example', () => {
    const section = sectionOf(checker);
    expect(readFileSync(join(docs, 'reference', 'checkers.md'), 'utf8')).toContain(
      `\n## ${section}\n`,
    );
    expect(examples.map((each) => each.checker)).toContain(section);
  });
});
