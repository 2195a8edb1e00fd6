import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { historyOf } from '../core/history/history.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { brief } from './testing/brief.ts';
import { watch } from './watch.ts';

const check = (text: string) => watch.check(historyOf(brief(text))) as Verdict;
const change = (value: number, phase = 'ok') =>
  `${value} invoke change ${value}\n${value} ${phase} change ${value}\n`;
const watched = (after: number, pairs: string) =>
  `0 invoke watch ${after}\n0 ok watch [${pairs}]\n`;
const deleted = (process: number, revision: number | null, phase = 'ok') =>
  `${process} invoke delete-watched\n${process} ${phase} delete-watched ${revision}\n`;
const compacted = (revision: number) =>
  `0 invoke watch 0\n0 ok watch {"compactedThrough":${revision}}\n`;
const three = change(1) + change(2) + change(3);

it('shows a lost change with the first response that passed over it', () => {
  const later = watched(10, '[30,3]') + watched(30, '[40,4]');
  expect(check(three + change(4) + watched(0, '[10,1]') + later).summary).toContain(
    'as revision 30',
  );
});

it('says that a number came back as text', () => {
  const { summary } = check(three + watched(0, '[10,1],[20,"2"],[30,3]'));
  expect(summary).toMatch(/received "2" .* a client wrote the number 2; .*\(unexpected: 1\)/);
});

it.each([
  ['skipped', three + watched(0, '[10,1],[20,2]') + watched(10, '[30,3]')],
  ['lost', three + watched(0, '[10,1]') + watched(10, '[30,3]')],
  ['disagreed', three + watched(0, '[10,1]') + watched(0, '[10,2]')],
  ['disagreed', three + watched(0, '[10,1],[20,1]')],
  ['reordered', three + watched(0, '[10,1]') + watched(10, '[10,1]')],
  ['reordered', three + watched(0, '[10,2],[20,1]')],
  ['unexpected', change(1, 'fail') + watched(0, '[10,1]')],
  ['lost', change(1) + deleted(9, 15) + change(2) + watched(0, '[10,1],[20,2]')],
  ['lost', change(1) + deleted(9, 15) + change(2) + compacted(14) + watched(14, '[20,2]')],
  ['lost', three + change(4) + compacted(15) + watched(15, '[20,2],[40,4]')],
  [
    'skipped',
    change(1) + deleted(9, 15) + change(2) + watched(10, '[15,null]') + watched(10, '[20,2]'),
  ],
  ['disagreed', change(1) + deleted(9, 10) + watched(0, '[10,1]')],
  ['disagreed', change(1) + deleted(8, 15) + deleted(9, 15) + watched(0, '[10,1],[15,null]')],
  ['reordered', change(1) + deleted(9, null, 'info') + watched(0, '[5,null],[10,1]')],
  ['unexpected', change(1) + deleted(9, null) + watched(0, '[10,1],[15,null]')],
  ['unexpected', deleted(9, null, 'info') + change(1) + watched(0, '[5,null],[10,1],[15,null]')],
])('finds a change that was %s', (kind, text) => {
  expect(check(text).summary).toContain(`(${kind}: 1)`);
});

it.each([
  [
    'an indeterminate change that never shows',
    change(1, 'info') + change(2) + watched(0, '[5,2]'),
    'valid',
  ],
  ['one that shows late', change(1, 'info') + change(2) + watched(0, '[5,2],[6,1]'), 'valid'],
  [
    'an indeterminate delete that shows',
    change(1) + deleted(9, null, 'info') + watched(0, '[10,1],[15,null]'),
    'valid',
  ],
  ['changes that were compacted away', three + compacted(25) + watched(25, '[30,3]'), 'valid'],
  [
    'a delete without its revision',
    `${three}9 invoke delete-watched\n9 ok delete-watched true`,
    'unknown',
  ],
  ['watchers that received nothing', three + watched(0, ''), 'unknown'],
  ['a malformed response', three + watched(0, '1'), 'unknown'],
  ['a value that was written twice', three + change(1) + watched(0, '[1,1]'), 'unknown'],
])('checks %s', (_name, text, expected) => {
  expect(check(text).valid).toBe(expected);
});

it('accepts any segments of the true stream, and rejects a stream with a missing change', async () => {
  const values = [1, 2, 3, 4, 5, 6, 7, 8];
  const changes = values.map((value) => change(value)).join('');
  const pairs = values.map((value) => `[${10 * value},${value}]`);
  const pieces = fc.array(fc.tuple(fc.nat(7), fc.integer({ min: 1, max: 8 })), { minLength: 1 });
  await fc.assert(
    fc.property(pieces, fc.nat(6), (some, cut) => {
      const answers = some.map(([from, count]) =>
        watched(10 * from, pairs.slice(from, from + count).join()),
      );
      const right = changes + answers.join('');
      expect(check(right).valid).toBe('valid');
      expect(check(right + watched(0, pairs.toSpliced(cut, 1).join())).valid).toBe('invalid');
    }),
  );
});

it('accepts a stream with deletions after any compaction, and rejects it without one of its events', async () => {
  const updates = fc.array(fc.boolean(), { minLength: 4, maxLength: 10 });
  await fc.assert(
    fc.property(updates, fc.nat(), fc.nat(), (areDeletes, start, cut) => {
      const operations = areDeletes.map((isDelete, at) =>
        isDelete ? deleted(at + 1, at + 1) : change(at + 1),
      );
      const pairs = areDeletes.map((isDelete, at) => `[${at + 1},${isDelete ? null : at + 1}]`);
      const from = start % (pairs.length - 2);
      const rest = pairs.slice(from);
      const before = operations.join('') + compacted(from);
      expect(check(before + watched(from, rest.join())).valid).toBe('valid');
      // The first missing event could have been compacted, and the last one could be late.
      const inner = 1 + (cut % (rest.length - 2));
      expect(check(before + watched(from, rest.toSpliced(inner, 1).join())).valid).toBe('invalid');
    }),
  );
});
