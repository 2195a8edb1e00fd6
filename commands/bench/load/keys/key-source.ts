import type { KeyChoice } from '../../../../core/run/bench.ts';
import { findPartitionPoint } from '../../../../core/collections/binary-search.ts';
import { type Rng, rngOf } from '../../../../core/math/rng.ts';

/** Chooses the key of the next operation. */
export type KeySource = () => number;

export interface KeySourceOptions {
  readonly choice: KeyChoice;
  /** Shared by all threads, so that they agree on which keys are popular. */
  readonly seed: number;
  /** The thread's random stream. */
  readonly rng: Rng;
  /** Returns the current number of keys, which grows with inserts. */
  readonly countNow: () => number;
}

/** The Zipf exponent used by YCSB. */
export const zipfExponent = 0.99;
/** The fraction of operations that go to the given fraction of keys. */
export const hotspot = { operations: 0.8, keys: 0.2 };
/**
 * As in YCSB, this fraction of operations goes to the first keys. The fractions refer to the
 * distribution before it is truncated at the last key.
 */
export const exponential = { operations: 0.95, keys: 0.8571428571 };

export type Distribution = KeyChoice['distribution'];

const makers: Readonly<Record<Distribution, (options: KeySourceOptions) => KeySource>> = {
  uniform({ choice: { count }, rng }) {
    return () => rng.int(0, count - 1);
  },
  zipf({ choice: { count }, seed, rng }) {
    const ranks = buildCdf(count, zipfWeight);
    const keys = permuteKeys(count, seed);
    return () => keys[searchCdf(ranks, rng.float())] ?? 0;
  },
  latest({ choice: { count }, rng, countNow }) {
    const ranks = buildCdf(count, zipfWeight);
    return () => countNow() - 1 - searchCdf(ranks, rng.float());
  },
  hotspot({ choice: { count }, rng }) {
    const hot = Math.max(1, Math.round(count * hotspot.keys));
    return () =>
      hot === count || rng.float() < hotspot.operations
        ? rng.int(0, hot - 1)
        : rng.int(hot, count - 1);
  },
  exponential({ choice: { count }, rng }) {
    const cdf = buildCdf(count, (index) => exponentialWeight(index, count));
    return () => searchCdf(cdf, rng.float());
  },
};

/**
 * Creates a key chooser for one of these distributions:
 * - `uniform`: all keys are equally likely.
 * - `zipf`: the key of rank r (from 0) has weight 1 / (r + 1)^0.99, as in YCSB. A seeded
 *   permutation maps ranks to keys; YCSB uses a hash, which has collisions.
 * - `latest`: like `zipf`, with the age of the key as its rank. Only this one reaches inserted
 *   keys.
 * - `hotspot`: 80 % of the operations go to the first 20 % of the keys, uniformly within each
 *   group.
 * - `exponential`: 98 % of the operations go to the first 85.7 % of the keys.
 */
export function createKeySource(options: KeySourceOptions): KeySource {
  return makers[options.choice.distribution](options);
}

/** Returns the unnormalized Zipfian weight of a zero-based rank. */
export function zipfWeight(rank: number): number {
  return (rank + 1) ** -zipfExponent;
}

/** Returns the probability mass of the exponential distribution at this key. */
export function exponentialWeight(index: number, count: number): number {
  const rate = -Math.log(1 - exponential.operations) / (count * exponential.keys);
  return Math.exp(-rate * index) - Math.exp(-rate * (index + 1));
}

/** Returns a seeded permutation that maps ranks to keys. */
export function permuteKeys(count: number, seed: number): Uint32Array {
  const keys = Array.from({ length: count }, (_, key) => key);
  return Uint32Array.from(rngOf(seed, 'ranks of keys').shuffle(keys));
}

/** Builds a cumulative distribution that ends at 1. It is exact and takes eight bytes per entry. */
function buildCdf(count: number, weightOf: (index: number) => number): Float64Array {
  const sums = new Float64Array(count);
  let sum = 0;
  for (let index = 0; index < count; index++) {
    sum += weightOf(index);
    sums[index] = sum;
  }
  for (let index = 0; index < count; index++) sums[index] = (sums[index] ?? 0) / sum;
  return sums;
}

/** Returns the first index whose cumulative probability exceeds `draw`, which is in [0, 1). */
function searchCdf(sums: Float64Array, draw: number): number {
  return findPartitionPoint(sums.length - 1, (index) => (sums[index] ?? 1) <= draw);
}
