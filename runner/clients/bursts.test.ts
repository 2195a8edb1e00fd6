import { expect, it } from 'vitest';
import { rngOf } from '../../core/math/rng.ts';
import type { OpGenerator } from '../../core/workload/generator.ts';
import { arrivals } from '../../workloads/generators/combinators.ts';
import { sendInBursts } from './bursts.ts';

const reads: OpGenerator = {
  next: () => ({ kind: 'op', draw: { op: { op: 'read', key: 1, value: null } }, then: reads }),
  update: () => reads,
};

it('moves the operations of each period to its start, in order and at the same mean rate', () => {
  const steady = arrivals({ opsPerSecond: 5, poisson: false, startNs: 0, inner: reads });
  const context = { timeNs: 0, free: [0], workers: 1, rng: rngOf(1, 'bursts') };
  const timesMs = [];
  let next = sendInBursts(steady, 600).next(context);
  for (; next.kind === 'op' && timesMs.length < 7; next = next.then.next(context))
    timesMs.push(Math.round(next.draw.dueNs! / 1e6));
  expect(timesMs).toEqual([0, 10, 20, 600, 610, 620, 1200]);
});
