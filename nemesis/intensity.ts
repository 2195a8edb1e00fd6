import type { FaultContext } from '../core/faults/nemesis.ts';

/**
 * Picks one of the amounts, which are ordered from mild to severe: by `--intensity` if set, and at
 * random otherwise.
 */
export function chooseAmount({ intensity, rng }: FaultContext, amounts: readonly number[]): number {
  // Always consume a random number, so that the intensity does not affect other choices.
  const drawn = rng.pick(amounts);
  if (intensity === undefined) return drawn;
  const at = { low: 0, medium: Math.floor(amounts.length / 2), high: -1 }[intensity];
  return amounts.at(at) ?? drawn;
}

/**
 * Picks how much of a resource a fault leaves available, from amounts ordered smallest (most
 * severe) first: by `--intensity` if set, and at random otherwise.
 */
export function chooseAllowance(context: FaultContext, allowances: readonly number[]): number {
  const opposite = { low: 'high', medium: 'medium', high: 'low' } as const;
  const { intensity } = context;
  return chooseAmount({ ...context, intensity: intensity && opposite[intensity] }, allowances);
}
