// A known approximate bug covers every failure with its symptom in a run that had what it needs. Half of a
// campaign's seeds therefore leave out something that it needs, so that any failure there is new.
import { NoFaultsLeftError } from '../../../plan/excluded-faults.ts';
import { hasAllFaults } from '../../../plan/nemesis-choice.ts';
import { listFaultsOfClasses } from '../../../plan/leave-out-classes.ts';
import type { FaultClass } from '../../../core/faults/fault-class.ts';
import { rngOf } from '../../../core/math/rng.ts';
import type { Plan } from '../../../core/run/run.ts';
import type { System } from '../../../core/system/system.ts';
import type { RememberedBug } from '../../../diagnosis/bugs/matching.ts';

/** For each known bug that seeds can avoid, the classes of faults that it needs. */
export type KnownNeeds = readonly (readonly FaultClass[])[];

/** A bug with a log line is avoided too, because a run in which it occurs shows no later wrong result. */
export function isAvoided({ status, needs = [] }: RememberedBug): boolean {
  return status === 'known' && needs.length > 0;
}

export function listKnownNeeds(files: readonly RememberedBug[]): KnownNeeds {
  const all = files.filter(isAvoided).map(({ needs = [] }) => needs);
  const distinct = new Map(all.map((needs) => [needs.join(), needs]));
  // A seed that avoids a bug with few needs often avoids the others too.
  return [...distinct.values()].sort((one, other) => one.length - other.length);
}

/** Returns the classes that a seed leaves out: none, or one that each known bug needs. */
export function chooseAvoidedClasses(knownNeeds: KnownNeeds, seed: number): FaultClass[] {
  if (knownNeeds.length === 0) return [];
  // One seed of every pair. It is not always the odd one, because some faults take turns by the seed's number.
  const rng = rngOf(Math.floor(seed / 2), 'avoid known bugs');
  if (rng.pick([0, 1]) !== seed % 2) return [];
  const avoided: FaultClass[] = [];
  for (const needs of knownNeeds)
    if (!needs.some((each) => avoided.includes(each))) avoided.push(rng.pick(needs));
  return avoided;
}

/**
 * Plans a seed without some classes of faults. `planWith` takes a value of `--nemesis`, so the plan's own
 * command reproduces it. If the combination has only such faults, the seed runs without any.
 */
export function planWithout(
  classes: readonly FaultClass[],
  { system, nemesis }: { readonly system: System; readonly nemesis?: string | undefined },
  planWith: (nemesis: string | undefined) => Plan,
): Plan {
  // With `all`, the seed chooses its kind of run among the faults that remain.
  const chosen = hasAllFaults(nemesis) ? [nemesis] : planWith(nemesis).nemesis;
  const exclusions = listFaultsOfClasses(system, classes).map((fault) => `-${fault}`);
  try {
    return planWith([...chosen, ...exclusions].join(','));
  } catch (error) {
    if (error instanceof NoFaultsLeftError) return planWith('none');
    throw error;
  }
}
