import { describe, expect, it } from 'vitest';
import type { BenchWindow } from '../../../core/run/bench.ts';
import { rngOf } from '../../../core/math/rng.ts';
import { findTruncationPoint, computeRoundMs, detectWarmUpMs } from './warm-up.ts';

const windowMs = 100;

function windows(counts: readonly number[]): BenchWindow[] {
  return counts.map((ok, at) => ({ atMs: at * windowMs, ok, errors: 0, p50Ms: 1, p99Ms: 2 }));
}

function noisy(mean: (at: number) => number, count: number): number[] {
  const rng = rngOf(3);
  return Array.from({ length: count }, (_, at) => mean(at) + rng.int(-5, 5));
}

describe('the warm-up', () => {
  const roundMs = 10_000;

  it('is the first fifth of a round that is steady from the start', () => {
    const steady = windows(noisy(() => 100, 100));
    expect(detectWarmUpMs(steady, { windowMs, untilMs: roundMs })).toBe(2000);
  });

  it('extends until a slow start has settled', () => {
    const slow = windows(noisy((at) => (at < 35 ? 20 + 2 * at : 100), 100));
    const warmUpMs = detectWarmUpMs(slow, { windowMs, untilMs: roundMs });
    expect(warmUpMs).toBeGreaterThanOrEqual(3000);
    expect(warmUpMs).toBeLessThanOrEqual(5000);
  });

  it('never exceeds half of the round', () => {
    const rising = windows(noisy((at) => at, 100));
    expect(detectWarmUpMs(rising, { windowMs, untilMs: roundMs })).toBe(5000);
  });

  it('is computed only from the windows before a fault', () => {
    const withFault = windows(noisy((at) => (at < 40 ? 100 : at < 60 ? 0 : 100), 100));
    expect(detectWarmUpMs(withFault, { windowMs, untilMs: 4000 })).toBe(2000);
  });

  it('leaves the requested measurement time', () => {
    expect(computeRoundMs(10_000)).toBe(12_500);
  });
});

it('MSER truncates an initial transient', () => {
  expect(findTruncationPoint([0, 0, 0, 9, 9, 9, 9, 9, 9, 9])).toBe(3);
  expect(findTruncationPoint([9, 9, 9, 9, 9, 9])).toBe(0);
  expect(findTruncationPoint([])).toBe(0);
});
