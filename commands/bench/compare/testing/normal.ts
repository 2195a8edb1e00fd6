import type { Rng } from '../../../../core/math/rng.ts';

/**
 * Samples an approximately standard normal value (Irwin–Hall). It uses only addition, so results
 * are identical on every machine.
 */
export function sampleNormal(rng: Rng): number {
  let sum = -6;
  for (let each = 0; each < 12; each++) sum += rng.float();
  return sum;
}
