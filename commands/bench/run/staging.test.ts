import { describe, expect, it } from 'vitest';
import { isThorough } from '../../../core/testing/tries.ts';
import { compareBenches } from '../compare/compare-benches.ts';
import { parseGates } from '../compare/gate.ts';
import { type SampleOptions, sampleBench } from '../compare/testing/sample-bench.ts';
import { chooseNextStage } from './staging.ts';

function next(options: Partial<SampleOptions>, { gate = '', elapsedMs = 100 } = {}) {
  const { rounds = 5 } = options;
  const bench = sampleBench({ seed: 1, subjects: ['raft', 'paxos'], noise: 0.06, ...options });
  const comparison = compareBenches(
    [{ bench: { ...bench, isStaged: true }, path: '', label: '' }],
    {
      gates: gate === '' ? [] : parseGates(gate),
      metrics: [],
    },
  );
  return chooseNextStage({ rounds, elapsedMs, budgetMs: 1000, comparison });
}

describe('a benchmark without a fixed number of rounds', () => {
  it.runIf(isThorough)('doubles its rounds while it is inconclusive, up to twenty', () => {
    expect([5, 10, 20].map((rounds) => next({ rounds }))).toEqual([10, 20, null]);
  });

  it('stops at a difference, and at equivalence', () => {
    expect(next({ speeds: { paxos: 0.5 } })).toBeNull();
    expect(next({ noise: 0.002 })).toBeNull();
  });

  it('stops if the next stage would exceed the budget', () => {
    expect(next({}, { elapsedMs: 501 })).toBeNull();
  });

  it('goes on while the interval of a missed gate contains its limit', () => {
    const slower = { speeds: { paxos: 0.5 } };
    expect(next(slower, { gate: 'throughput<-48%' })).toBe(10);
    expect(next(slower, { gate: 'throughput<-10%' })).toBeNull();
  });

  it('follows its gates instead of the headline', () => {
    expect(next({}, { gate: 'throughput<-50%' })).toBeNull();
    expect(next({}, { gate: 'throughput<-8%' })).toBe(10);
  });
});
