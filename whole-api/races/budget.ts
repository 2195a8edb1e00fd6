// How much a run races, and which pairs it begins with. Neither depends on the speed of a service or of a machine.
import { rngOf } from '../../core/math/rng.ts';
import type { Plan } from '../../core/run/run.ts';
import { roundMs } from '../observations/transcript.ts';
import type { Candidate } from './pairs.ts';

/**
 * A pair takes about 100 requests, and the seeds of a campaign share the pairs. A service that hashes a password
 * for each request answers five in a second, so more would delay its first verdict by many minutes.
 */
const requestsPerRound = 250;
const minRequests = 1000;

export function countRequests({ timeMs, ops }: Pick<Plan, 'timeMs' | 'ops'>): number {
  const ofTime = Math.max(minRequests, requestsPerRound * Math.round(timeMs / roundMs));
  return ops === 0 ? ofTime : Math.min(ops, ofTime);
}

/** Its multiples fill the unit interval more evenly than those of any other number. */
const goldenRatio = (Math.sqrt(5) - 1) / 2;
/** The kinds with the best rank get about this many turns for each of those with the worst. */
const maxFavor = 20;

/**
 * Returns a number from 0 to 1, which is low for the kinds that a seed races first. Each kind has a place on a
 * circle that turns with the seed, so consecutive seeds take different kinds, and none is left out for long.
 */
export function drawPriority(
  { kind, rank }: Pick<Candidate, 'kind' | 'rank'>,
  seed: number,
): number {
  const place = (rngOf(0, kind).float() + seed * goldenRatio) % 1;
  return place * maxFavor ** (rank - 1);
}
