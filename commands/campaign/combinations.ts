import { parseArguments } from '../../plan/options/arguments.ts';
import { isWorldName } from '../../core/cluster/world-traits.ts';
import type { MeasuredProgram } from '../../plan/measure-program.ts';
import { runOptions } from '../../plan/options.ts';
import { createPlan } from '../../plan/plan.ts';
import type { ProgramProfile } from '../../plan/program-profile.ts';
import { findSystem } from '../../plan/registry/find-system.ts';
import { type Parts, resolveParts } from '../../plan/registry/parts.ts';
import type { Plan } from '../../core/run/run.ts';
import type { Obligation } from '../../core/verdict/obligations.ts';
import { planFullSimulation } from '../shared/bugs/project-bugs.ts';
import { type Parent, chooseAncestors } from './breeding.ts';
import { type KnownNeeds, chooseAvoidedClasses, planWithout } from './bugs/avoid-known.ts';
import type { SeedShare } from './seed-shares.ts';

/** One configuration of a campaign: a `dtest run` command line without the seed. */
export interface Combination extends ProgramProfile {
  readonly workload: string;
  /** Arguments of `dtest run`. They are parsed whenever a planner is created. */
  readonly words: readonly string[];
  /** Identifies the program and its system file. Absent for a bundled system. */
  readonly fingerprint?: string | undefined;
  /** The seeds from which others are derived. Present only with `--breed`. */
  readonly parents?: readonly Parent[];
  /** The default of `--date` when the campaign began, if its system has one. */
  readonly date?: string | undefined;
  /** Set if the campaign, and not the user, chose the `--time` of `words`. A run may then stop at a violation. */
  readonly hasDefaultTime?: true;
  /** What the project's known bugs needed when the campaign began. Absent if no seed avoids one. */
  readonly knownNeeds?: KnownNeeds;
  /** Set if the project had known bugs. A simulated run must then go on, because it may still show a new one. */
  readonly hasKnownBugs?: true;
  /** See `Plan`. */
  readonly watchedLines?: readonly string[];
  /** Present if it runs only some of the seeds, and other workloads run the rest. */
  readonly share?: SeedShare;
  /** See `Plan`. */
  readonly undeclared?: readonly string[];
  /** What it and those workloads owe together. Absent until the campaign is planned. */
  readonly obligations?: readonly Obligation[];
}

/** A parsed combination, which creates the plan for each seed. Only that of a new campaign has the fields of a measurement. */
export interface Planner extends Pick<MeasuredProgram, 'code' | 'warning' | 'failedStart'> {
  readonly combination: Combination;
  readonly parts: Parts;
  planFor(seed: number): Plan;
}

/**
 * Parses one combination of a campaign's options, and returns a planner that creates its run plan
 * for any seed. Throws the same errors as `dtest run`. It loads the combination's system, or `system`
 * instead, so a combination that the user did not type needs `createSavedPlanner`.
 */
export async function createPlanner(combination: Combination, system?: string): Promise<Planner> {
  return bindPlanner(combination, await loadCombination(combination, system));
}

/** Returns a planner whose combination also has these fields. */
export function extendPlanner(planner: Planner, fields: Partial<Combination>): Planner {
  return { ...planner, ...bindPlanner({ ...planner.combination, ...fields }, planner.parts) };
}

async function loadCombination({ workload, words }: Combination, system?: string): Promise<Parts> {
  return resolveParts(
    workload,
    await findSystem(system ?? parseArguments(runOptions, words).system),
  );
}

/** Like `createPlanner`, for a system that has been loaded. */
export function bindPlanner(combination: Combination, parts: Parts): Planner {
  const { words, parents = [], date, knownNeeds = [], watchedLines, undeclared } = combination;
  const { electionMs, measuredFailover, hasUnusedKeys, hasDefaultTime } = combination;
  const { hasCostlyStarts, hasNoDataFiles, acceptedSizes, damagedSize } = combination;
  const options = parseArguments(runOptions, words);
  const world = isWorldName(options.world) ? options.world : 'sim';
  const planWith = (seed: number, nemesis: string | undefined): Plan =>
    createPlan(parts, world, {
      ...options,
      nemesis,
      date: options.date ?? date,
      hasDefaultTime,
      seed,
      electionMs,
      measuredFailover,
      hasUnusedKeys,
      hasCostlyStarts,
      hasNoDataFiles,
      acceptedSizes,
      damagedSize,
      ancestors: chooseAncestors(seed, parents),
    });
  const planFor = (seed: number): Plan => {
    const avoided = chooseAvoidedClasses(knownNeeds, seed);
    const plan =
      avoided.length === 0
        ? planWith(seed, options.nemesis)
        : planWithout(avoided, { ...options, ...parts }, (nemesis) => planWith(seed, nemesis));
    const whole = combination.hasKnownBugs === true ? planFullSimulation(plan) : plan;
    return { ...whole, ...(watchedLines && { watchedLines }), ...(undeclared && { undeclared }) };
  };
  planFor(0);
  return { combination, parts, planFor };
}
