import { expect, it } from 'vitest';
import { type Block, type Document, abridge, detail, formatBrief, weights } from './blocks.ts';
import { command, path, row, table } from './elements.ts';
import { formatMarkdown } from './markdown.ts';
import { createRow } from './rows.ts';
import { formatVerbose } from './verbose.ts';

function createDocument(...blocks: readonly Block[]): Document {
  return { outcome: { exitCode: 0, reason: 'all is well' }, subject: 'a test', blocks };
}

it('a block is in every form, a detail only in the full ones, and an abridgment only in the brief one', () => {
  const document = createDocument(
    createRow('tested', 'everything', weights.context),
    detail(row('ran', '7 runs'), row('empty', '')),
    ...abridge(createRow('ran', 'a few', weights.context)),
  );
  expect(formatBrief(document)).toBe('tested     everything\nran        a few');
  expect(formatVerbose(document)).toBe('tested     everything\nran        7 runs');
  expect(formatMarkdown(document)).toBe(
    '## ✅ valid: a test\n\nall is well\n\n- **tested:** everything\n- **ran:** 7 runs\n',
  );
});

it('Markdown has the commands, but no local paths', () => {
  const document = createDocument(
    detail(path('report', 'store/x'), command('replay', 'dtest replay')),
  );
  expect(formatVerbose(document)).toBe('report     store/x\nreplay     dtest replay');
  expect(formatMarkdown(document)).toContain('```sh\ndtest replay\n```');
  expect(formatMarkdown(document)).not.toContain('store/x');
});

it('Markdown counts the rows that do not fit in a comment', () => {
  const rows = Array.from({ length: 100 }, (_, at) => `seed ${at + 1}`);
  const document = createDocument(
    detail(table({ rows, columns: [{ title: 'run', cell: String }] })),
  );
  expect(formatVerbose(document)).toContain('seed 100');
  expect(formatMarkdown(document)).toMatch(/\| seed 80 \|\n\n…and 20 more rows\n$/u);
});

it('Markdown states the final outcome of the command', () => {
  const markdown = formatMarkdown(createDocument(), { exitCode: 255, reason: 'the disk is full' });
  expect(markdown).toBe('## ❌ error: a test\n\nthe disk is full\n');
});
