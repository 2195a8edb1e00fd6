import { expect, it } from 'vitest';
import type { HistoryEvent } from '../core/history/event.ts';
import { historyOf } from '../core/history/history.ts';
import { getBundledParts } from './registry/parts.ts';
import { planCommand } from '../commands/testing/plans.ts';
import { doubtUndeclared } from './undeclared.ts';

/** Checks transactions that run one after the other, each in a process of its own. */
async function check(undeclared: readonly string[], ...transactions: unknown[][]) {
  const events = transactions.flatMap((value, process) =>
    ['invoke', 'ok'].map((phase) => ({ process, phase, op: 'txn', value })),
  );
  const history = historyOf(
    events.map((event, index) => ({ ...event, index, timeNs: index }) as HistoryEvent),
  );
  const plan = { ...planCommand('txn-list-append --world sim --system shards'), undeclared };
  const { workload } = getBundledParts(plan.workload, plan.system);
  return doubtUndeclared(plan, workload, workload.checker(plan)).check(history);
}

const stale = [[['append', 0, 1]], [['r', 0, []]], [['r', 0, [1]]]];

it('a violation that only an undeclared guarantee forbids is a doubt that names the declaration', async () => {
  const { valid, summary } = await check(['consistency'], ...stale);
  expect([valid, summary]).toEqual([
    'unknown',
    expect.stringContaining("consistency: 'serializable'"),
  ]);
});

it('the same history is invalid if the guarantee was chosen', async () => {
  expect((await check([], ...stale)).valid).toBe('invalid');
});

it('a violation of every weaker guarantee stays a violation', async () => {
  const duplicate = [[['append', 0, 1]], [['r', 0, [1, 1]]]];
  expect((await check(['consistency'], ...duplicate)).valid).toBe('invalid');
});
