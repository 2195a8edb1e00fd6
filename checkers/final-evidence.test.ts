import { expect, it } from 'vitest';
import type { HistoryEvent } from '../core/history/event.ts';
import { historyOf } from '../core/history/history.ts';
import type { Json } from '../core/json.ts';
import { collectFinalEvidence } from './final-evidence.ts';

type Step = readonly [seconds: number, op: string, value: Json, phase?: 'info' | 'fail'];

/** A fault lasts from 10 s to 20 s, and the final reads are at 99 s. */
function collect(name: string, steps: readonly Step[]) {
  const fault = { process: 'nemesis', fault: 'kill', faultId: 0, value: null };
  const events = [
    { ...fault, phase: 'begin', timeNs: 10e9 },
    { ...fault, phase: 'end', timeNs: 20e9 },
    ...steps.flatMap(([seconds, op, value, last = 'ok'], process) =>
      ['invoke', last].map((phase) => ({
        process,
        phase,
        op,
        value,
        timeNs: seconds * 1e9,
        ...(seconds === 99 && { stage: 'recovery' }),
      })),
    ),
  ]
    .sort((one, other) => one.timeNs - other.timeNs)
    .map((event, index) => ({ ...event, index }) as HistoryEvent);
  return collectFinalEvidence(historyOf(events), { name, extraOptions: [] });
}

// prettier-ignore
it.each<[string, string, Step[], total: number, aroundFaults: number, ambiguous: number]>([
  ['a last write', 'kv', [[9, 'write', 1], [15, 'cas', [1, 2]], [99, 'read', 2]], 1, 1, 0],
  ['an overwritten write', 'kv', [[15, 'write', 1], [30, 'write', 2], [99, 'read', 2]], 1, 0, 0],
  ['an indeterminate write', 'kv', [[9, 'write', 1], [15, 'write', 2, 'info'], [99, 'read', 2]], 0, 0, 0],
  ['a deletion', 'kv', [[15, 'delete', null], [99, 'read', null]], 0, 0, 0],
  ['elements', 'set-full', [[1, 'add', 1], [9, 'add', 2], [21, 'add', 3], [99, 'read', [1, 2, 3]]], 3, 2, 0],
  ['a drain', 'total-queue', [[9, 'enqueue', 1], [9, 'enqueue', 2], [9, 'dequeue', 1], [99, 'dequeue', 2]], 1, 1, 0],
  ['a transaction', 'rw-register', [[15, 'txn', [['w', 3, 1], ['w', 4, 1]]], [99, 'txn', [['r', 3, 1]]]], 1, 1, 0],
  ['an exact sum', 'counter', [[15, 'add', 1], [16, 'add', 1, 'fail'], [99, 'read', 1]], 1, 1, 0],
  ['an ambiguous sum', 'counter', [[15, 'add', 1], [16, 'add', 1, 'info'], [99, 'read', 1]], 0, 0, 1],
])('counts the evidence of %s', (_, name, steps, ...expected) => {
  const [total, aroundFaults, ambiguous] = expected;
  const coveredFaults = Math.min(1, aroundFaults);
  expect(collect(name, steps)).toEqual({ total, aroundFaults, ambiguous, faults: 1, coveredFaults });
});

it('has no evidence without final reads', () => {
  expect(collect('kv', [[15, 'write', 1]])).toBeNull();
});
