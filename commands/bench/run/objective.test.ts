import { describe, expect, it } from 'vitest';
import { sampleBench } from '../compare/testing/sample-bench.ts';
import type { BenchCell, BenchRound } from '../../../core/run/bench.ts';
import { parseThreshold } from '../../../runner/verdict/thresholds.ts';
import { evaluateObjective, toRunStats } from './objective.ts';

const [measured] = sampleBench({ seed: 1, rounds: 1 }).rounds as [BenchRound];
const { throughput } = toRunStats(measured);

function evaluate(rate: number, more: Partial<BenchRound> = {}) {
  const [cell] = sampleBench({ seed: 1, rounds: 1 }).cells as [BenchCell];
  const load = { kind: 'open', clients: 256, rate, arrivals: 'poisson' } as const;
  return evaluateObjective(parseThreshold('p99<10s'), { ...cell, load }, { ...measured, ...more });
}

describe('a latency objective', () => {
  it('is met if the metric is within the limit and all load was served', () => {
    expect(evaluate(throughput)).toMatchObject({ met: true });
    expect(evaluate(throughput)).not.toHaveProperty('why');
  });

  it.each([
    ['operations were never sent', throughput, { unissued: 3 }, '3 operations were due'],
    ['most were not served', 2 * throughput, {}, 'operations per second were served'],
    [
      'the round is invalid',
      throughput,
      { verdict: { valid: 'invalid', reason: 'a stale read' } },
      'the round failed the check: a stale read',
    ],
  ] as const)('is missed, with a reason, if %s', (_, rate, more, why) => {
    const { met, why: output } = evaluate(rate, more);
    expect([met, output]).toEqual([false, expect.stringContaining(why)]);
  });
});
