import { parseSetting } from '../api/plan/settings.ts';
import type { Plan } from '../core/run/run.ts';
import { bundledSystems } from '../systems/index.ts';
import { workloads } from '../workloads/index.ts';
import { UsageError } from '../core/failure.ts';
import { UnsupportedUse } from '../core/simulation/unsupported-use.ts';
import { findSystem } from '../api/registry/find-system.ts';
import { type Parts, resolveParts } from '../api/registry/parts.ts';
import { createPlan } from '../api/plan/plan.ts';
import { parseArguments } from '../api/options/arguments.ts';
import { runOptions } from '../api/plan/options.ts';
import { isWorldName } from '../api/worlds/worlds.ts';
import { type KnownNeeds, chooseAvoidedClasses, planWithout } from './bugs/avoid-known.ts';
import { type Parent, chooseAncestors } from './breeding.ts';
import { planFurtherWorkloads } from './further-planners.ts';
import type { SeedShare } from './seed-shares.ts';
import { buildWithProgress } from '../api/plan/program.ts';
import type { ProgressOptions } from '../api/progress-options.ts';
import { type MeasuredProgram, measureProgram } from '../api/plan/measure-program.ts';
import type { ProgramProfile } from '../api/plan/program-profile.ts';

/** One configuration of a campaign: a `dtest run` command line without the seed. */
export interface Combination extends ProgramProfile {
  readonly workload: string;
  /** Arguments of `dtest run`. They are parsed whenever a planner is created. */
  readonly words: readonly string[];
  /** The seeds from which others are derived. Present only with `--breed`. */
  readonly parents?: readonly Parent[];
  /** The default of `--date` when the campaign began, if its system has one. */
  readonly date?: string | undefined;
  /** What the project's known bugs needed when the campaign began. Absent if no seed avoids one. */
  readonly knownNeeds?: KnownNeeds;
  /** See `Plan`. */
  readonly watchedLines?: readonly string[];
  /** See `Plan.revision`. */
  readonly revision?: number;
  /** Present if it runs only some of the seeds, and other workloads run the rest. */
  readonly share?: SeedShare;
  /** What neither it nor those workloads test, each with its reason. */
  readonly notTried?: readonly string[];
}

/** An option that a campaign varies, with its values. */
export interface Axis {
  /** The flag of `dtest run`, or `workload` for its positional argument. */
  readonly flag: string;
  readonly values: readonly string[];
  /** The values that only `all` selected. It is no error if no combination supports one of them. */
  readonly implied: readonly string[];
}

/** A parsed combination, which creates the plan for each seed. Only that of a new campaign has the fields of a measurement. */
export interface Planner extends Pick<MeasuredProgram, 'code' | 'warning' | 'isUnmeasured'> {
  readonly combination: Combination;
  readonly parts: Parts;
  planFor(seed: number): Plan;
}

/** The supported combinations of a campaign, and the number of the others. */
export interface Expansion {
  readonly planners: readonly Planner[];
  readonly skipped: number;
}

export type PlanningProgress = Pick<ProgressOptions, 'signal' | 'onNote'>;

/** More than this is probably a mistake, such as a list instead of a range. */
const maxCombinations = 1000;

/**
 * Creates a planner, which turns a seed into a run plan, for each combination of the options'
 * values, and counts the unsupported combinations that it skips, such as a workload on a system
 * without its operations. If a value that the user named occurs in no supported combination, throws
 * the first error for that value.
 */
export async function expandCombinations(
  axes: readonly Axis[],
  progress: PlanningProgress = {},
): Promise<Expansion> {
  const size = axes.reduce((product, { values }) => product * values.length, 1);
  if (size > maxCombinations) {
    throw new UsageError(
      `expected at most ${maxCombinations} combinations of values, got ${size}; run several campaigns`,
    );
  }
  const planners: Planner[] = [];
  const errors = new Map<string, Error>();
  const supported = new Set<string>();
  let skipped = 0;
  for (const choice of cartesianProduct(axes)) {
    const keys = [...choice].map(choiceKey);
    for (const workload of listWorkloads(choice)) {
      try {
        const first = await createMeasuredPlanner(await toCombination(choice, workload), progress);
        planners.push(...(workload === undefined ? await shareSeeds(first, progress) : [first]));
        for (const key of keys) supported.add(key);
      } catch (error) {
        // A program that cannot be simulated with these values is untested, not inapplicable.
        if (!(error instanceof Error) || error instanceof UnsupportedUse) throw error;
        if (progress.signal?.aborted === true) throw error;
        skipped++;
        for (const key of keys) if (!errors.has(key)) errors.set(key, error);
      }
    }
  }
  const optional = new Set(
    axes.flatMap(({ flag, implied }) => implied.map((value) => choiceKey([flag, value]))),
  );
  for (const [key, error] of errors) {
    if (!supported.has(key) && !optional.has(key)) throw error;
  }
  const [firstError] = errors.values();
  if (planners.length === 0 && firstError !== undefined) throw firstError;
  return { planners, skipped };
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

function bindPlanner(combination: Combination, parts: Parts): Planner {
  const { words, parents = [], date, knownNeeds = [], watchedLines } = combination;
  const { electionMs, measuredFailover, hasUnusedKeys } = combination;
  const { hasCostlyStarts, hasNoDataFiles, acceptedSizes } = combination;
  const options = parseArguments(runOptions, words);
  const world = isWorldName(options.world) ? options.world : 'sim';
  const planWith = (seed: number, nemesis: string | undefined): Plan =>
    createPlan(parts, world, {
      ...options,
      nemesis,
      date: options.date ?? date,
      seed,
      electionMs,
      measuredFailover,
      hasUnusedKeys,
      hasCostlyStarts,
      hasNoDataFiles,
      acceptedSizes,
      ancestors: chooseAncestors(seed, parents),
    });
  const planFor = (seed: number): Plan => {
    const avoided = chooseAvoidedClasses(knownNeeds, seed);
    const plan =
      avoided.length === 0
        ? planWith(seed, options.nemesis)
        : planWithout(avoided, { ...options, ...parts }, (nemesis) => planWith(seed, nemesis));
    return watchedLines === undefined ? plan : { ...plan, watchedLines };
  };
  planFor(0);
  return { combination, parts, planFor };
}

/** Runs a simulated program to measure it, which a saved combination must not cause. */
async function createMeasuredPlanner(
  combination: Combination,
  { signal, onNote }: PlanningProgress,
): Promise<Planner> {
  const parts = await loadCombination(combination);
  const { world, swarm } = parseArguments(runOptions, combination.words);
  await buildWithProgress(parts.system, isWorldName(world) ? world : 'sim', onNote);
  const draft = bindPlanner(combination, parts).planFor(0);
  const options = { isWideSwarm: swarm === 'wide', needsCode: true, signal, onNote };
  const measurement = await measureProgram(draft, parts, options);
  const { electionMs, hasUnusedKeys, hasCostlyStarts, hasNoDataFiles, code, warning } = measurement;
  const { acceptedSizes, isUnmeasured } = measurement;
  const date = draft.conditions?.clocks.date;
  const measured = {
    ...combination,
    ...(electionMs !== undefined && { electionMs }),
    ...(measurement.measuredFailover && { measuredFailover: measurement.measuredFailover }),
    ...(hasUnusedKeys && { hasUnusedKeys }),
    ...(hasCostlyStarts === true && { hasCostlyStarts }),
    ...(hasNoDataFiles && { hasNoDataFiles }),
    ...(acceptedSizes && { acceptedSizes }),
    ...(date !== undefined && { date }),
  };
  return {
    ...bindPlanner(measured, parts),
    code,
    ...(warning !== undefined && { warning }),
    ...(isUnmeasured && { isUnmeasured }),
  };
}

/** Lets the seeds of a simulated program choose among the workloads for all operations of its client. */
async function shareSeeds(first: Planner, { signal }: PlanningProgress): Promise<Planner[]> {
  const { words, revision } = first.combination;
  const { swarm, system } = parseArguments(runOptions, words);
  const isProgram = first.planFor(0).hasOpaqueNodes === true;
  if (!isProgram || swarm !== 'wide' || first.isUnmeasured === true) return [first];
  const { planners, notTried } = await planFurtherWorkloads(
    first,
    await findSystem(system),
    ({ workload, words: own }) =>
      createMeasuredPlanner(
        { workload: workload.name, words: [...words, ...own], ...(revision && { revision }) },
        { signal },
      ),
    signal,
  );
  const all = [first, ...planners];
  return all.map((planner, index) => ({
    ...planner,
    combination: {
      ...planner.combination,
      ...(all.length > 1 && { share: { index, of: all.length } }),
      ...(index === 0 && notTried.length > 0 && { notTried }),
    },
  }));
}

type Choice = ReadonlyMap<string, string>;

/** Returns the Cartesian product, with the last axis varying fastest. */
function cartesianProduct(axes: readonly Axis[]): readonly Choice[] {
  return axes.reduce<readonly Choice[]>(
    (found, { flag, values }) =>
      found.flatMap((choice) => values.map((value) => new Map([...choice, [flag, value]]))),
    [new Map()],
  );
}

function choiceKey([flag, value]: readonly [string, string]): string {
  return `${flag} ${value}`;
}

/**
 * Lists the chosen workload or, in the simulator, the default ones of a bundled system. Undefined
 * stands for the first workload that the system supports.
 */
function listWorkloads(choice: Choice): readonly (string | undefined)[] {
  if (choice.has('workload') || choice.has('world')) return [choice.get('workload')];
  const system = bundledSystems[choice.get('system') ?? 'raft'];
  return system?.simulation?.campaign?.workloads ?? [undefined];
}

async function toCombination(choice: Choice, name: string | undefined): Promise<Combination> {
  const words = [...choice].flatMap(([flag, value]) => {
    if (flag === 'workload') return [];
    return flag.startsWith('set ') ? ['--set', `${flag.slice(4)}=${value}`] : [`--${flag}`, value];
  });
  const system = await findSystem(choice.get('system') ?? 'raft');
  const workload = resolveParts(name, system).workload.name;
  // The runs of a simulated program follow its own time scale.
  const { go, isUserProgram } = system.launch;
  const hasOwnScale = go !== undefined || (isUserProgram === true && !choice.has('world'));
  if (!choice.has('time') && !hasOwnScale) words.push('--time', '10s');
  // `kv-cas` is `register` with deletes.
  const addsDeletes =
    name === undefined &&
    workload === 'register' &&
    !choice.has('world') &&
    system.driver.operations.includes('delete');
  return { workload: addsDeletes ? 'kv-cas' : workload, words, revision: 4 };
}

/**
 * Creates the list of distinct values that a campaign tries for one option. `all` expands to every
 * system or workload.
 */
export function createAxis(flag: string, values: readonly string[], separator = ','): Axis {
  if (values.length === 0 || values.includes('')) {
    throw new UsageError(
      `expected --${flag} to be values between "${separator}", got ${JSON.stringify(values.join(separator))}`,
    );
  }
  const expanded = [...new Set(values.flatMap((value) => expandAll(flag, value)))];
  return { flag, values: expanded, implied: expanded.filter((value) => !values.includes(value)) };
}

function expandAll(flag: string, value: string): readonly string[] {
  if (value !== 'all') return [value];
  if (flag === 'system') return Object.keys(bundledSystems);
  if (flag !== 'workload') return [value];
  // Maelstrom programs cannot be simulated.
  return Object.values(workloads).flatMap(({ name, dialect }) =>
    dialect === 'maelstrom' ? [] : name,
  );
}

/**
 * Parses an option such as `--set reads=index,lease` into the list of values that a campaign tries
 * for that setting.
 */
export function createSettingAxis(text: string): Axis {
  const [name, list] = parseSetting(text);
  const values = list.split(',').map((value) => value.trim());
  return createAxis(`set ${name}`, values);
}
