import { expect, it } from 'vitest';
import { historyOf } from '../core/history/history.ts';
import { listKeyReads, listTransactionReads } from './final-reads.ts';

function historyWith(...events: object[]) {
  const common = { timeNs: 0, process: 0, value: null };
  return historyOf(events.map((event, index) => ({ ...common, index, ...event })) as never);
}

it('lists every key with a write attempt, the latest first, with its most certain outcome', () => {
  const history = historyWith(
    { phase: 'ok', op: 'write', key: 1 },
    { phase: 'info', op: 'cas', key: 2 },
    { phase: 'fail', op: 'write', key: 3 },
    { phase: 'ok', op: 'read', key: 4 },
    { phase: 'fail', op: 'write', key: 1 },
  );
  expect(listKeyReads(history)).toEqual([
    { key: 1, written: 'ok', op: { op: 'read', key: 1, value: null } },
    { key: 3, written: 'fail', op: { op: 'read', key: 3, value: null } },
    { key: 2, written: 'info', op: { op: 'read', key: 2, value: null } },
  ]);
});

it('covers the keys that transactions wrote with aligned groups', () => {
  const history = historyWith({
    phase: 'ok',
    op: 'txn',
    value: [
      ['w', 5, 1],
      ['r', 9, null],
      ['w', 4, 1],
    ],
  });
  expect(listTransactionReads(history, 2).map(({ op }) => op.value)).toEqual([
    [
      ['r', 4, null],
      ['r', 5, null],
    ],
  ]);
});
