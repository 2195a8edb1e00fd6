import { expect, it } from 'vitest';
import type { Op } from '../core/history/event.ts';
import { historyOf } from '../core/history/history.ts';
import type { Json } from '../core/json.ts';
import { rngOf } from '../core/math/rng.ts';
import type { OpGenerator } from '../core/workload/generator.ts';
import { watch } from './watch.ts';

const options = { keys: 1, opsPerKey: 1000, readRatio: 0.5, concurrency: 1 };

/** Runs a generator with one worker against a system that has compacted 40 revisions past each watch. */
function listOps(first: OpGenerator, maxOps: number): Op[] {
  const context = { timeNs: 0, free: [0], workers: 1, rng: rngOf(1) };
  const ops: Op[] = [];
  let next = first.next(context);
  while (next.kind === 'op' && ops.length < maxOps) {
    const { op } = next.draw;
    const value: Json = op.op === 'watch' ? { compactedThrough: Number(op.value) + 40 } : null;
    ops.push(op);
    const event = { ...op, value, index: 0, timeNs: 0, process: 0, phase: 'ok' } as const;
    next = next.then.update(event).next(context);
  }
  expect(next.kind).not.toBe('pending');
  return ops;
}

it('a watcher continues after a compaction, and a client without deletes gets none', () => {
  const ops = listOps(watch.generator({ ...options, clientOperations: ['change', 'watch'] }), 100);
  const revisions = ops.filter(({ op }) => op === 'watch').map(({ value }) => value);
  expect(revisions.slice(0, 3)).toEqual([0, 40, 80]);
  expect(ops.map(({ op }) => op)).not.toContain('delete-watched');
});

it('a final watch continues after one compaction, and then ends', () => {
  const change = { index: 0, timeNs: 0, process: 0, op: 'change', key: 3, value: 1 };
  const history = historyOf([{ ...change, phase: 'invoke' }]);
  expect(listOps(watch.finalGenerator!(options, history), 10)).toEqual([
    { op: 'watch', key: 3, value: 0 },
    { op: 'watch', key: 3, value: 40 },
  ]);
});
