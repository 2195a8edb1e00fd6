// Every command that starts nodes gets its test from here. Commands differ in what they do with a test,
// but none can leave out a setting of the system or a part of its guarantee.
import type { WorldName } from '../core/cluster/cluster.ts';
import type { Options } from '../core/options/option.ts';
import type { Plan } from '../core/run/run.ts';
import type { SystemDefinition } from '../systems/custom/definition.ts';
import { worldTraits } from '../core/cluster/world-traits.ts';
import { toPropertyName, validateOptions } from './options/accept.ts';
import type { ProgressOptions } from './options/progress-options.ts';
import { findSystem } from './registry/find-system.ts';
import { type Parts, resolveParts } from './registry/parts.ts';
import { selectApplicable } from './checker-options.ts';
import { type FaultSchedule, findFaultSchedule } from './fault-schedule.ts';
import { type MeasureOptions, type MeasuredProgram, measureProgram } from './measure-program.ts';
import { type RunChoices, type RunFlags, runOptions } from './options.ts';
import { type Choices, createPlan } from './plan.ts';
import { buildDetectorWithProgress, buildWithProgress } from './program.ts';

export interface TestSources {
  /** The options on the command line, in the library call, or in saved data. */
  readonly given: RunFlags;
  /** The options of the project's configuration, which `given` overrides. Default: none. */
  readonly configured?: RunFlags | undefined;
  /** Takes the place of the option `system`. */
  readonly system?: string | SystemDefinition<unknown> | undefined;
  /** Default: the first workload that the system supports. */
  readonly workload?: string | undefined;
}

/** A system, a workload, and all options that apply to them. */
export interface ResolvedTest {
  readonly parts: Parts;
  /** The options without defaults. With the system and the workload, they give this test again. */
  readonly flags: RunFlags;
  readonly choices: RunChoices & { readonly schedule?: FaultSchedule | undefined };
}

/** Loads the system, and combines the options. Throws `UsageError` if they are invalid. */
export async function resolveTest(sources: TestSources): Promise<ResolvedTest> {
  const { given, configured = {} } = sources;
  const { system: name } = validateOptions(runOptions, overrideFlags(configured, given));
  const parts = resolveParts(sources.workload, await findSystem(sources.system ?? name));
  // A configured guarantee is meant for all workloads, but a given one for this workload.
  const flags = overrideFlags(selectApplicable(parts.workload, configured), given);
  return resolveWithParts(parts, flags);
}

/** Like `resolveTest`, for a saved plan whose system has been admitted and loaded. */
export async function resolveWithParts(parts: Parts, flags: RunFlags): Promise<ResolvedTest> {
  const accepted = validateOptions(runOptions, flags);
  return { parts, flags, choices: { ...accepted, schedule: await findFaultSchedule(accepted) } };
}

/** A given option replaces the configured one of its name, and those that cannot be combined with it. */
export function overrideFlags(configured: RunFlags, given: RunFlags): RunFlags {
  const table: Options = runOptions;
  const specified = Object.entries(given).flatMap(([spelling, value]) =>
    value === undefined ? [] : [[toPropertyName(spelling), value] as const],
  );
  const excludes = (one: string, other: string): boolean =>
    table[one]?.excludes?.includes(other) === true;
  const kept = Object.entries(configured).filter(
    ([name]) => !specified.some(([other]) => excludes(name, other) || excludes(other, name)),
  );
  return Object.fromEntries([...kept, ...specified]);
}

/** A test whose program has been built and measured. */
export interface PreparedTest {
  readonly measurement: MeasuredProgram;
  /** Creates the plan of a run. Without a seed among the changes or the options, it draws one. */
  createPlan(changes?: Partial<Choices>): Plan;
}

/** Builds the program and, in the simulator, measures it. Throws `UsageError` if no plan has these options. */
export async function prepareTest(
  { parts, choices }: ResolvedTest,
  world: WorldName,
  options: ProgressOptions & Pick<MeasureOptions, 'needsCode'>,
): Promise<PreparedTest> {
  await buildWithProgress(parts.system, world, options.onNote, options.signal);
  if (worldTraits[world].hasVirtualTime)
    await buildDetectorWithProgress(parts.system, options.onNote, options.signal);
  const draft = createPlan(parts, world, choices);
  const isWideSwarm = choices.swarm === 'wide';
  const measurement = await measureProgram(draft, parts, { ...options, isWideSwarm });
  return {
    measurement,
    createPlan: (changes) => createPlan(parts, world, { ...choices, ...measurement, ...changes }),
  };
}
