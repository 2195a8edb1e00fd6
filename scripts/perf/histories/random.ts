import { findPartitionPoint } from '../../../core/binary-search.ts';

/**
 * Creates a uniform generator on [0, 1) using sfc32 (Chris Doty-Humphrey, PractRand) with the raw
 * seed. The baselines of other checkers were measured on histories from this generator, so its
 * seeding and call order must not change. `core/rng.ts` hashes a label into the seed and would give
 * different histories.
 */
export function createRandom(seed: number): () => number {
  let a = seed >>> 0;
  let b = 0x9e3779b9;
  let c = 0x243f6a88;
  let counter = 1;
  const draw = (): number => {
    const sum = (((a + b) | 0) + counter) | 0;
    counter = (counter + 1) | 0;
    a = b ^ (b >>> 9);
    b = (c + (c << 3)) | 0;
    c = ((c << 21) | (c >>> 11)) + sum;
    c |= 0;
    return (sum >>> 0) / 4294967296;
  };
  for (let round = 0; round < 15; round++) draw();
  return draw;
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
