import { describe, expect, it } from 'vitest';
import { rngOf } from '../../../core/math/rng.ts';
import { type SavedBench, compareBenches } from './compare-benches.ts';
import { sampleNormal } from './testing/normal.ts';
import { estimateRatioSpread } from './spread.ts';
import { sampleBench } from './testing/sample-bench.ts';

describe('session-to-session variation', () => {
  it('is the standard deviation of the difference between two sessions', () => {
    const rng = rngOf(1);
    const metrics = Array.from({ length: 2000 }, () => 100 * Math.exp(0.1 * sampleNormal(rng)));
    expect(estimateRatioSpread(metrics)).toBeCloseTo(0.1 * Math.SQRT2, 2);
  });

  it('excludes the variance within sessions', () => {
    const rng = rngOf(2);
    const metrics = Array.from({ length: 2000 }, () => 100 * Math.exp(0.1 * sampleNormal(rng)));
    expect(estimateRatioSpread(metrics, [0.0075])).toBeCloseTo(0.05 * Math.SQRT2, 1);
    expect(estimateRatioSpread(metrics, [1])).toBe(0);
  });

  it('is unknown for fewer than four sessions', () => {
    expect(estimateRatioSpread([1, 2, 3])).toBeNull();
    expect(estimateRatioSpread([1, 2, 3, 0])).toBeNull();
  });

  it('prevents false positives on a drifting machine if sibling benchmarks show the drift', () => {
    const speeds = [1, 0.7, 0.6, 1.3, 0.8, 1.1, 0.9, 1.2, 0.7, 1];
    const [one, two, ...siblings] = speeds.map((speed, seed) =>
      sampleBench({ seed, clients: [16], noise: 0.02, drift: 0, speeds: { raft: speed } }),
    );
    const [before, after]: SavedBench[] = [one, two].map((bench, at) => ({
      bench: bench!,
      path: '',
      label: String(at),
    }));
    const verdicts = (first: SavedBench): readonly string[] =>
      compareBenches([first, after!], { gates: [], metrics: ['throughput'] }).rows.map(
        ({ verdict }) => verdict,
      );
    expect(verdicts(before!)).not.toEqual(['no difference shown']);
    expect(verdicts({ ...before!, siblings })).toEqual(['no difference shown']);
  });
});
