import { setImmediate } from 'node:timers/promises';
import type { Plan } from '../../core/run/run.ts';
import { simulate } from '../plan/simulate.ts';
import type { ProgressOptions } from '../progress-options.ts';
import type { Parts } from '../registry/parts.ts';

/** A failure that one seed in ten shows is missed by this many with a probability below 5 %. */
export const passesNeeded = 30;
/** Some seeds exercise too little, and count neither way. */
const maxSeeds = 2 * passesNeeded;

export interface SeedSearch {
  readonly passes: number;
  /** The first plan with a violation or a doubt. */
  readonly suspect?: Plan;
}

/**
 * Simulates other seeds in memory, until one has a finding or enough have passed. After any change
 * a seed gives another run, whose pass says nothing about the saved failure.
 */
export async function searchOtherSeeds(
  planTurn: (turn: number) => Plan,
  { parts, passesSoFar }: { readonly parts: Parts; readonly passesSoFar: number },
  { signal, onNote }: ProgressOptions,
): Promise<SeedSearch> {
  let passes = passesSoFar;
  if (passes < passesNeeded)
    onNote?.(
      `this run differs from the saved one; trying other seeds until ${passesNeeded} have passed`,
    );
  for (let turn = passes + 1; passes < passesNeeded && turn <= maxSeeds; turn++) {
    // A simulation may never give the event loop a turn, in which a signal arrives.
    await setImmediate();
    if (signal?.aborted === true) break;
    const plan = planTurn(turn);
    const { valid, findings = [] } = (await simulate(plan, { parts })).results;
    if (findings.some(({ status }) => status !== 'excused')) return { passes, suspect: plan };
    if (valid !== 'valid') continue;
    if (++passes % 10 === 0) onNote?.(`${passes} of ${passesNeeded} seeds have passed`);
  }
  return { passes };
}

/** Says what the search has shown, unless it ended without a result. */
export function describeSearch({ passes, suspect }: SeedSearch): string[] {
  if (suspect !== undefined)
    return [
      `the saved seed now passes, but seed ${suspect.seed} does not (seeds that passed: ${passes})`,
    ];
  if (passes < passesNeeded) return [];
  return [
    `the saved failure did not recur in ${passes} seeds; one that fewer than 10 % of them show needs dtest campaign`,
  ];
}
