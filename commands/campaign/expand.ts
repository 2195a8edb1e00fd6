// Expands the values of a new campaign's options into combinations.
import type { TestFlags } from '../../plan/options.ts';
import { parseSetting } from '../../plan/settings.ts';
import { UsageError } from '../../core/failure.ts';
import { UnsupportedUse } from '../../core/simulation/unsupported-use.ts';
import { bundledSystems } from '../../systems/index.ts';
import { workloads } from '../../plan/registry/workloads.ts';
import type { Planner } from './combinations.ts';
import { type Choice, type PlanningProgress, planChoice } from './plan-choice.ts';

/** An option that a campaign varies, with its values. */
export interface Axis {
  /** The flag of `dtest run`, or `workload` for its positional argument. */
  readonly flag: string;
  readonly values: readonly string[];
  /** The values that only `all` selected. It is no error if no combination supports one of them. */
  readonly implied: readonly string[];
}

/** The supported combinations of a campaign, and the number of the others. */
export interface Expansion {
  readonly planners: readonly Planner[];
  readonly skipped: number;
}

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
  configured: TestFlags = {},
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
        planners.push(...(await planChoice({ choice, workload, configured }, progress)));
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
