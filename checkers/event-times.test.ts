import { describe, expect, it } from 'vitest';
import type { OpEvent } from '../core/history/event.ts';
import { historyOf, operationsOf } from '../core/history/history.ts';
import { linearizable } from './linearizability/linearizable.ts';
import { createBundledModel } from './models/index.ts';
import { listAppend } from './transactions/list-append.ts';
import { hasUsableTimes } from './event-times.ts';

/** Sequential operations, each of which begins and ends within one clock tick. */
function ticking(operations: readonly (readonly [op: string, asked: unknown, answer: unknown])[]) {
  return operations.flatMap(([op, asked, answer], at): OpEvent[] => {
    const timeNs = Math.floor(at / 2) * 1e6;
    const own = { timeNs, process: at, op };
    return [
      { ...own, index: 2 * at, phase: 'invoke', value: asked as null },
      { ...own, index: 2 * at + 1, phase: 'ok', value: answer as null },
    ];
  });
}

describe('a coarse clock', () => {
  const stale = ticking([
    ['write', 3, 3],
    ['write', 4, 4],
    ['read', null, 3],
  ]);

  it('does not distinguish events', () => {
    expect(hasUsableTimes(operationsOf(historyOf(stale)))).toBe(false);
    const spread = stale.map((event) => ({ ...event, timeNs: event.index * 1e6 }));
    expect(hasUsableTimes(operationsOf(historyOf(spread)))).toBe(true);
  });

  it('makes the evidence name events by their index', async () => {
    const { summary, details } = await linearizable(createBundledModel('register')).check(
      historyOf(stale),
    );
    expect(summary).toContain('read → 3 began at event 4, but write 4');
    expect(details).toMatchObject({ failures: [{ window: { fromNs: 4, toNs: 5 } }] });
  });

  it('makes the evidence on transactions name events by their index', async () => {
    const verdict = await listAppend().check(
      historyOf(
        ticking([
          ['txn', [['append', 'a', 1]], [['append', 'a', 1]]],
          ['txn', [['r', 'a', null]], [['r', 'a', null]]],
          ['txn', [['r', 'a', null]], [['r', 'a', [1]]]],
        ]),
      ),
    );
    expect(verdict.valid).toBe('invalid');
    expect(JSON.stringify(verdict)).toContain('T2 ended at event 1, before T1 began at event 2');
  });
});
