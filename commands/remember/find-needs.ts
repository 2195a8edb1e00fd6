// Finds out which classes of faults an approximate bug needs. A bug is taken to need what all of its
// failures had, so each class is tested with runs that lack it. If those miss the bug by chance, its file
// covers too little, and a campaign reports it as new. That is the safe mistake.
import type { FaultClass } from '../../core/faults/fault-class.ts';
import type { Plan } from '../../core/run/run.ts';
import type { System } from '../../core/system/system.ts';
import { type Recurrence, countPassesNeeded } from '../../runner/verdict/rates.ts';
import { planSeeds } from '../shared/attempts/pool.ts';
import type { Budget } from '../../plan/options/budget.ts';
import { listFaultsOfClasses } from '../../plan/leave-out-classes.ts';
import { runUntilPassed } from '../shared/bugs/run-until-passed.ts';
import { type PlanFlags, type SeedPlanner, omitFlags } from '../shared/bugs/seed-plan.ts';

export interface NeedsSearch {
  readonly system: System;
  /** The plan that shows the bug most often, with its counts. */
  readonly measured: Recurrence & { readonly flags: PlanFlags };
  /** The faults that the saved run had before its violation, each as `KIND:VARIANT`. */
  readonly earlierFaults: readonly string[];
  /** Returns what all failures so far had. */
  readonly getNeeds: () => readonly FaultClass[];
  /** Runs a plan. A failure in it narrows the result of `getNeeds`. */
  readonly run: (plan: Plan, upcoming: Iterable<Plan>) => Promise<unknown>;
  /** Resolves with undefined if the system refuses the flags. */
  readonly createPlanner: (flags: PlanFlags) => Promise<SeedPlanner | undefined>;
  readonly budget: Budget;
}

/** A fault that causes one class and no other. A power loss is also a restart, so a kill must stand in for it. */
const plainFaults: Partial<Record<FaultClass, string>> = {
  restart: 'kill',
  'cut-or-pause': 'partition',
};

/** The runs for each class. With fewer, a common bug is often missed. With more, a rare one takes the whole budget. */
const runsPerClass = { min: 8, max: 30 };
/** Far from the seeds that have measured the plan. */
const firstSeed = 2_500_000_000;

/** Runs the bug's plan without each class that it seems to need. */
export async function testNeeds(search: NeedsSearch): Promise<void> {
  const { measured, getNeeds, budget } = search;
  const needed = Math.min(
    runsPerClass.max,
    Math.max(runsPerClass.min, countPassesNeeded(measured)),
  );
  for (const name of getNeeds()) {
    if (budget.isSpent() || !getNeeds().includes(name)) continue;
    const planFor = await createPlannerWithout(name, search);
    if (planFor === undefined) continue;
    await runUntilPassed({
      planTurn: (turn) => planFor(firstSeed + turn),
      async attempt(plan) {
        await search.run(plan, planSeeds(planFor, plan.seed + 1, firstSeed + needed - plan.seed));
        return { kind: getNeeds().includes(name) ? 'passed' : 'recurred' };
      },
      // Each failure changes what the next one means, so the results must arrive in order.
      workers: 1,
      needed,
      budget,
    });
  }
}

async function createPlannerWithout(
  name: FaultClass,
  { system, measured, earlierFaults, getNeeds, createPlanner }: NeedsSearch,
): Promise<SeedPlanner | undefined> {
  const excluded = listFaultsOfClasses(system, [name]);
  const kept = earlierFaults.filter((fault) => !excluded.includes(fault));
  const added = getNeeds().flatMap((each) => (each === name ? [] : (plainFaults[each] ?? [])));
  const withFaults = (faults: readonly string[]): PlanFlags =>
    faults.length === 0
      ? { ...omitFlags(measured.flags, ['nemesis-interval']), nemesis: 'none' }
      : { ...measured.flags, nemesis: faults.join(',') };
  return (await createPlanner(withFaults([...kept, ...added]))) ?? createPlanner(withFaults(kept));
}
