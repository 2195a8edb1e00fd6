import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { rngOf } from '../../../core/math/rng.ts';
import { sampleNormal } from './testing/normal.ts';
import { type MetricSamples, minRounds, computeIntervals } from './intervals.ts';

const alpha = 0.05;

function measured(part: Partial<MetricSamples>): MetricSamples {
  const values = { baseline: [98, 100, 102], candidate: [98, 100, 102] };
  return { ...values, paired: false, effect: 'ratio', beyondRounds: 0, ...part };
}

describe('confidence intervals over rounds', () => {
  it('contain the estimate, and invert when the sides are swapped', async () => {
    const samples = fc.array(fc.double({ min: 1, max: 1e6, noNaN: true }), {
      minLength: minRounds,
      maxLength: 12,
    });
    await fc.assert(
      fc.property(samples, samples, (baseline, candidate) => {
        const [there] = computeIntervals([measured({ baseline, candidate })], alpha);
        const [back] = computeIntervals(
          [measured({ baseline: candidate, candidate: baseline })],
          alpha,
        );
        expect(there!.low).toBeLessThanOrEqual(there!.estimate);
        expect(there!.high).toBeGreaterThanOrEqual(there!.estimate);
        expect(back!.estimate).toBeCloseTo(-there!.estimate, 9);
      }),
      { numRuns: 30, seed: 1 },
    );
  });

  it('are the paired t interval of the log ratios for a single cell', () => {
    const candidate = [1, 2, 3].map((exponent) => 100 * Math.exp(exponent));
    const [interval] = computeIntervals(
      [measured({ baseline: [100, 100, 100], candidate, paired: true })],
      alpha,
    );
    expect(interval!.estimate).toBeCloseTo(2, 9);
    expect(interval!.high - 2).toBeCloseTo(4.303 / Math.sqrt(3), 3);
  });

  it('are narrower in a pool, but a noisy cell keeps its own uncorrected interval', () => {
    const widths = (pool?: string): number[] =>
      computeIntervals(
        [1.01, 1.01, 1.01, 1.5].map((spread) =>
          measured({
            candidate: [100 / spread, 100, 100 * spread],
            baseline: [100, 100, 100],
            paired: true,
            ...(pool && { pool }),
          }),
        ),
        alpha,
      ).map((each) => each!.high - each!.estimate);
    expect(widths('throughput')[3]).toBeLessThan(widths()[3]! / 2);
    expect(widths('throughput')[3]).toBeCloseTo((4.303 * Math.log(1.5)) / Math.sqrt(3), 3);
  });

  it('are narrower with three rounds only if all cells of a pool change in the same direction', () => {
    const widthAmong = (factors: number[]): number => {
      const cells = factors.map((factor, at) =>
        measured({
          baseline: [100, 100, 100],
          candidate: [100 * factor * (at === 0 ? 1.01 : 1.1), 100 * factor, 100 * factor],
          paired: true,
          pool: 'throughput',
        }),
      );
      const [first] = computeIntervals(cells, alpha);
      return first!.high - first!.estimate;
    };
    expect(widthAmong([2, 2, 2, 2])).toBeLessThan(0.9 * widthAmong([2, 2, 2, 0.5]));
    expect(widthAmong([0.5, 2, 2, 2])).toBeCloseTo(widthAmong([2, 2, 2, 0.5]), 9);
  });

  it('compare arithmetic means if a round is zero', () => {
    const [interval] = computeIntervals([measured({ candidate: [0, 50, 100] })], alpha);
    expect(Math.exp(interval!.estimate)).toBeCloseTo(0.5, 9);
  });

  it('do not change with the unit of a ratio', () => {
    const scaled = (by: number): MetricSamples =>
      measured({
        baseline: [1, 1.1, 1.2, 1.05].map((each) => each * by),
        candidate: [1.2, 1.3, 1.1, 1.4].map((each) => each * by),
      });
    const [one] = computeIntervals([scaled(1)], alpha);
    const [thousand] = computeIntervals([scaled(1000)], alpha);
    expect(thousand!.low).toBeCloseTo(one!.low, 9);
    expect(thousand!.high).toBeCloseTo(one!.high, 9);
  });

  it('are null for fewer than three rounds or a ratio to zero', () => {
    const none = [
      measured({ baseline: [1, 2] }),
      measured({ candidate: [0, 0, 0] }),
      measured({ candidate: [] }),
    ];
    expect(computeIntervals(none, alpha)).toEqual([null, null, null]);
  });

  it('have zero width without variance, and still show a constant difference', () => {
    const constant = measured({ baseline: [4, 4, 4], candidate: [5, 5, 5], effect: 'difference' });
    expect(computeIntervals([constant], alpha)).toMatchObject([{ estimate: 1, low: 1, high: 1 }]);
  });

  it('cancel out shared drift if rounds are paired', () => {
    const drifting = [100, 60, 140, 90, 75, 120];
    const pair = {
      baseline: drifting,
      candidate: drifting.map((each, at) => each * (1.05 + 0.002 * (at % 3))),
    };
    const [apart] = computeIntervals([measured(pair)], alpha);
    const [beside] = computeIntervals([measured({ ...pair, paired: true })], alpha);
    expect(apart!.low).toBeLessThan(0);
    expect(beside!.low).toBeGreaterThan(0);
  });

  it('reject paired samples of different sizes', () => {
    const odd = measured({ paired: true, candidate: [1, 2, 3, 4] });
    expect(() => computeIntervals([odd], alpha)).toThrow('as many rounds of both');
  });
});

/**
 * Checks the coverage of the intervals on samples with a known true effect. In 200 trials, a true
 * miss rate of 5 % exceeds 8.5 % with probability 0.01. The seeds are fixed, so the tests are
 * deterministic.
 */
const trials = 200;

interface World {
  readonly rounds: number;
  readonly metrics: number;
  readonly paired: boolean;
  readonly draw: (z: number, disturbed: boolean) => number;
}

/** Returns the fraction of trials in which any interval misses its true effect. */
function missedShare({ rounds, metrics, paired, draw }: World, trueEffect: number): number {
  const rng = rngOf(1, `coverage/${rounds}/${metrics}/${paired}`);
  const sample = (factor: number): number[][] => {
    const values = Array.from({ length: metrics }, (): number[] => []);
    for (let round = 0; round < rounds; round++) {
      const common = sampleNormal(rng);
      const disturbed = rng.float() < 0.1;
      for (const each of values) {
        each.push(factor * draw(0.75 * common + 0.66 * sampleNormal(rng), disturbed));
      }
    }
    return values;
  };
  let missed = 0;
  for (let trial = 0; trial < trials; trial++) {
    const baseline = sample(1);
    const candidate = sample(trueEffect);
    const all = baseline.map((own, at) =>
      measured({ baseline: own, candidate: candidate[at]!, paired }),
    );
    const intervals = computeIntervals(all, alpha);
    const truth = Math.log(trueEffect);
    if (intervals.some((each) => each !== null && (each.low > truth || each.high < truth)))
      missed++;
  }
  return missed / trials;
}

const normal = (z: number): number => 100 * (1 + 0.05 * z);
const skewed = (z: number): number => 100 * Math.exp(0.3 * z);
const withOutliers = (z: number, disturbed: boolean): number =>
  100 * Math.exp(0.03 * z + (disturbed ? 0.3 : 0));

describe('the miss rate is at most 1 in 20', () => {
  it.each([
    ['normal rounds in pairs', { rounds: 5, metrics: 1, paired: true, draw: normal }],
    ['three rounds apart', { rounds: 3, metrics: 1, paired: false, draw: normal }],
    ['skewed rounds in pairs', { rounds: 8, metrics: 1, paired: true, draw: skewed }],
    ['skewed rounds apart', { rounds: 10, metrics: 1, paired: false, draw: skewed }],
    ['twelve metrics at once', { rounds: 5, metrics: 12, paired: true, draw: normal }],
    [
      'twelve metrics with occasional outlier rounds',
      { rounds: 5, metrics: 12, paired: false, draw: withOutliers },
    ],
  ] as const)('%s', (_, world) => {
    expect(missedShare(world, 1)).toBeLessThanOrEqual(0.085);
    expect(missedShare(world, 1.3)).toBeLessThanOrEqual(0.085);
  });
});
