// Turns one value of each option of a new campaign into its planners, and lists what they owe.
import { formatArguments, readArguments } from '../../plan/options/arguments.ts';
import { selectApplicable } from '../../plan/checker-options.ts';
import type { MeasuredProgram } from '../../plan/measure-program.ts';
import { listObligations, listWorkloadOperations } from '../../plan/obligations.ts';
import { type RunFlags, type TestFlags, runOptions } from '../../plan/options.ts';
import { type ResolvedTest, prepareTest, resolveTest } from '../../plan/resolve-test.ts';
import type { ProgressOptions } from '../../plan/options/progress-options.ts';
import { findSystem } from '../../plan/registry/find-system.ts';
import { hasUsersClient, listUnusedOperations } from '../../plan/registry/further-workloads.ts';
import { describeErasingFaults } from '../../plan/worlds/in-memory.ts';
import {
  type Obligation,
  createUntried,
  nameSize,
  oblige,
} from '../../core/verdict/obligations.ts';
import type { Workload } from '../../core/workload/workload.ts';
import { type Combination, type Planner, bindPlanner, extendPlanner } from './combinations.ts';
import { listUndeclared, planFurtherWorkloads } from './further-planners.ts';
import { nameOperation } from './run-evidence.ts';
import { getNodeKind, isWorldName, worldTraits } from '../../core/cluster/world-traits.ts';
import { computeFingerprint } from '../../plan/fingerprint.ts';

/** One value for each flag that the campaign varies. */
export type Choice = ReadonlyMap<string, string>;

export type PlanningProgress = Pick<ProgressOptions, 'signal' | 'onNote'>;

interface ChosenTest {
  readonly choice: Choice;
  /** Undefined stands for as many workloads as the system's operations need. */
  readonly workload: string | undefined;
  readonly configured: TestFlags;
}

/** Resolves with the planner of the chosen workload, or with those that share the seeds of a default campaign. */
export async function planChoice(
  { choice, workload, configured }: ChosenTest,
  progress: PlanningProgress,
): Promise<Planner[]> {
  const words = [...choice].flatMap(([flag, value]) => {
    if (flag === 'workload') return [];
    return flag.startsWith('set ') ? ['--set', `${flag.slice(4)}=${value}`] : [`--${flag}`, value];
  });
  const given = readArguments(runOptions, words);
  const resolve = (name: string | undefined, flags: RunFlags = given): Promise<ResolvedTest> =>
    resolveTest({ given: flags, configured, workload: name });
  const { parts, choices } = await resolve(workload);
  const isSimulated = !choice.has('world');
  // `kv-cas` is `register` with deletes.
  const addsDeletes =
    workload === undefined &&
    parts.workload.name === 'register' &&
    isSimulated &&
    parts.system.driver.operations.includes('delete');
  const test = await resolve(addsDeletes ? 'kv-cas' : parts.workload.name);
  const first = await createMeasuredPlanner(test, { words, given }, progress);

  const plan = first.planFor(0);
  const system = await findSystem(choices.system);
  const isMeasured = getNodeKind(plan) === 'program' && choices.swarm === 'wide';
  const hasOwnClient = hasUsersClient(plan, system);
  if (workload !== undefined || first.failedStart !== undefined || !(isMeasured || hasOwnClient)) {
    const unused = hasOwnClient ? listUnusedOperations(system, [test.parts.workload]) : [];
    const reason = 'not part of the chosen workloads';
    const open = unused.map((op) => createUntried(nameOperation(op), reason, 'operation'));
    return [addObligations(first, open)];
  }

  const { signal } = progress;
  const createPlanner = async (further: Workload): Promise<Planner> => {
    const applicable = selectApplicable(further, given);
    const own = { words: formatArguments(runOptions, applicable), given: applicable };
    const planner = await createMeasuredPlanner(await resolve(further.name, applicable), own, {
      signal,
    });
    const undeclared = listUndeclared(plan, planner.planFor(0), further);
    // Such a workload is owed only for the operations that it adds, which the first planner lists.
    return extendPlanner(planner, {
      obligations: listOwnSizes(planner, first),
      ...(undeclared.length > 0 && { undeclared }),
    });
  };
  const further = await planFurtherWorkloads(first, { system, isMeasured, createPlanner, signal });
  const all = [addObligations(first, further.obligations), ...further.planners];
  if (all.length === 1) return all;
  return all.map((each, index) => extendPlanner(each, { share: { index, of: all.length } }));
}

/** A workload such as `kv-scan` can fail with texts that the first one has stored and read. */
function listOwnSizes({ combination }: Planner, first: Planner): Obligation[] {
  const known = new Set(first.combination.obligations?.map(({ name }) => name));
  return (combination.obligations ?? []).filter(
    ({ kind, name }) => kind === 'size' && !known.has(name),
  );
}

function addObligations(planner: Planner, added: readonly Obligation[]): Planner {
  const { obligations = [] } = planner.combination;
  return extendPlanner(planner, { obligations: [...obligations, ...added] });
}

/** The campaign's own options for one combination, as arguments and parsed. */
interface OwnOptions {
  readonly words: readonly string[];
  readonly given: RunFlags;
}

/** Runs a simulated program to measure it, which a saved combination must not cause. */
async function createMeasuredPlanner(
  test: ResolvedTest,
  { words, given }: OwnOptions,
  { signal, onNote }: PlanningProgress,
): Promise<Planner> {
  const { parts, flags, choices } = test;
  const world = isWorldName(choices.world) ? choices.world : 'sim';
  // The runs of a simulated program follow its own time scale.
  const { go, isUserProgram } = parts.system.launch;
  const hasOwnScale = go !== undefined || (isUserProgram && worldTraits[world].hasVirtualTime);
  const time = choices.time === undefined && !hasOwnScale ? { time: '10s' } : {};
  // The saved words must give the same test without the configuration, also on another machine.
  const inherited = Object.entries(flags).filter(([name]) => !(name in given));
  const added = formatArguments(runOptions, { ...Object.fromEntries(inherited), ...time });
  const seeded = { ...test, choices: { ...choices, ...time, seed: 0 } };
  const prepared = await prepareTest(seeded, world, { needsCode: true, signal, onNote });
  const { code, warning, failedStart, hasCostlyStarts, ...profile } = prepared.measurement;
  const plan = prepared.createPlan();
  const date = plan.conditions?.clocks.date;
  const combination: Combination = {
    workload: parts.workload.name,
    words: [...words, ...added],
    fingerprint: computeFingerprint(parts.system, plan),
    ...profile,
    ...(hasCostlyStarts === true && { hasCostlyStarts }),
    ...(date !== undefined && { date }),
    obligations: [
      ...listWorkloadOperations(test).map((op) =>
        oblige('operation', nameOperation(op), 'no conclusive run sent it; use more seeds'),
      ),
      ...listObligations(test, plan),
      ...listMeasuredSizes(profile, parts.workload.name),
      ...describeErasingFaults(parts.system, world),
    ],
  };
  return {
    ...bindPlanner(combination, parts),
    code,
    ...(warning !== undefined && { warning }),
    ...(failedStart !== undefined && { failedStart }),
  };
}

/** These sizes are optional, except one that came back damaged when dtest measured the program. */
function listMeasuredSizes(profile: MeasuredProgram, workload: string): Obligation[] {
  const { acceptedSizes = [], damagedSize, refusedSize } = profile;
  const accepted = acceptedSizes.map((size) =>
    size === damagedSize
      ? oblige('size', nameSize(size), 'one came back wrong before the first seed')
      : createUntried(nameSize(size), 'no run wrote one', 'size'),
  );
  if (refusedSize === undefined) return accepted;
  const name = accepted.length === 0 ? 'texts as values' : `${nameSize(refusedSize)} or more`;
  const reason = `the program or its client failed with one; dtest run ${workload} --value-sizes ${refusedSize} shows how`;
  return [...accepted, createUntried(name, reason, 'size')];
}
