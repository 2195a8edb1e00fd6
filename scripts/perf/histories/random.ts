import { sfc32 } from '../../../core/math/rng.ts';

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
