import { findPartitionPoint } from '../../../core/binary-search.ts';
import { sfc32 } from '../../../core/rng.ts';

/**
 * Creates a uniform generator on [0, 1) using sfc32 (Chris Doty-Humphrey, PractRand) with the raw
 * seed. The baselines of other checkers were measured on histories from this generator, so its
 * seeding and call order must not change. `rngOf` hashes a label into the seed and would give
 * different histories.
 */
export function createRandom(seed: number): () => number {
  return sfc32([seed >>> 0, 0x9e3779b9, 0x243f6a88]);
}

/** Samples an exponential distribution with mean 1. */
export function exponential(draw: () => number): number {
  return -Math.log(1 - draw());
}

/**
 * Creates a sampler of keys 0 to `keys` - 1: uniform if `skew` is 0, otherwise Zipf with weight 1 /
 * (k + 1)^skew.
 */
export function createKeySampler(draw: () => number, keys: number, skew: number): () => number {
  if (skew === 0) return () => Math.floor(draw() * keys);
  const cumulative = new Float64Array(keys);
  let sum = 0;
  for (let key = 0; key < keys; key++) {
    sum += 1 / (key + 1) ** skew;
    cumulative[key] = sum;
  }
  for (let key = 0; key < keys; key++) cumulative[key] = (cumulative[key] ?? 0) / sum;
  return () => {
    const wanted = draw();
    return findPartitionPoint(keys - 1, (key) => (cumulative[key] ?? 0) < wanted);
  };
}
