import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { type Difference, covers, findAccepting, formatDifferences } from './accept.ts';

const extra = (...details: string[]): Difference => ({ name: 'extra ledger', details });
const view = extra('kind=view');
const winners = { name: 'both succeeded', details: [] };

it.each([
  ['extra ledger (kind=view)', [view], true],
  ['extra ledger (kind=view)', [extra('kind=sale')], false],
  ['extra ledger (kind=view)', [view, view], false],
  ['extra ledger (kind=view)', [view, winners], false],
  ['missing ledger (kind=view)', [view], false],
  ['2 extra ledger', [view, extra('kind=sale')], true],
  ['audit, ledger', [view, extra('kind=sale')], true],
  ['audit', [view], false],
])('the entry "%s" accepts %j: %s', (entry, differences, expected) => {
  expect(findAccepting([`[a, b] ${entry}`], ['ledger'], differences).length > 0).toBe(expected);
});

it('an entry for a table does not accept two winners with serial rows', () => {
  expect(findAccepting(['[a, b] ledger'], [], [winners])).toEqual([]);
});

it('an entry covers differences exactly if some assignment of its items fits them', async () => {
  const fits = (items: readonly Difference[], [first, ...rest]: readonly Difference[]): boolean =>
    first === undefined ||
    items.some(
      ({ details }, at) =>
        details.every((each) => first.details.includes(each)) && fits(items.toSpliced(at, 1), rest),
    );
  const list = fc.array(
    fc.subarray(['a=x', 'b=y', 'c=1']).map((details) => extra(...details)),
    { minLength: 1, maxLength: 5 },
  );
  await fc.assert(
    fc.property(list, list, (items, differences) => {
      expect(covers(`[a] ${formatDifferences(items)}`, differences)).toBe(fits(items, differences));
    }),
  );
});
