// Runs the candidate plans of a bug in its world.
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { UsageError } from '../../core/failure.ts';
import { type FaultClass, intersectClasses } from '../../core/faults/fault-class.ts';
import type { Plan } from '../../core/run/run.ts';
import { type Attempt, mayBeTarget } from '../../diagnosis/bugs/attempts.ts';
import { type BugPattern, covers, isKnown } from '../../diagnosis/bugs/matching.ts';
import { type RunBug, type ShownBug, listEarlierFaults } from '../../diagnosis/bugs/run-bugs.ts';
import type { AttemptPool } from '../shared/attempts/pool.ts';
import { createRecordingPool } from '../shared/attempts/recording-pool.ts';
import { createSimulatingPool } from '../shared/attempts/simulating-pool.ts';
import { createBudget } from '../../plan/options/budget.ts';
import type { ProgressOptions } from '../../plan/options/progress-options.ts';
import type { Parts } from '../../plan/registry/parts.ts';
import type { SavedRun } from '../shared/runs/open-run.ts';
import type { BugFile } from '../shared/bugs/bug-file.ts';
import { listCandidatePlans } from './candidate-plans.ts';
import { testNeeds } from './find-needs.ts';
import { type Candidate, findPlan } from './find-plan.ts';
import type { MeasuredPlan } from '../shared/bugs/measured-plan.ts';
import { type RememberChoices, defaultBudgets } from '../shared/bugs/options.ts';
import { createOtherBugs } from './other-bugs.ts';
import { planSearch } from '../shared/bugs/project-bugs.ts';
import { type PlanFlags, type SeedPlanner, createSeedPlanner } from '../shared/bugs/seed-plan.ts';

/** The progress of `remember`, reported after each run. */
export interface RememberStep {
  /** Several plans are compared, and then the best one is measured, also without each class of faults. */
  readonly phase: 'comparing' | 'measuring';
  /** The runs of all plans so far. */
  readonly runs: number;
  /** The counts of the plan that ran last. */
  readonly failures: number;
  readonly times: number;
}

/** A bug of a saved run, whose plan has its secrets back. */
export interface Subject {
  readonly saved: SavedRun;
  readonly plan: Plan;
  readonly parts: Parts;
  readonly bug: RunBug;
  /** The failures that count as this bug so far. */
  readonly pattern: BugPattern;
  /** The project's other bugs. */
  readonly remembered: readonly BugFile[];
}

type Progress = ProgressOptions<RememberStep>;

/** More failures hardly lower the number of runs that confirm a fix. A real cluster is slow. */
const enoughFailures = { simulated: 10, real: 5 };

export interface Measurement {
  readonly measured: MeasuredPlan;
  /** The classes of faults that all failures had. Undefined unless the pattern has `needs`. */
  readonly needs: readonly FaultClass[] | undefined;
  /** They name the new bugs that the search met on the way. */
  readonly notes: readonly string[];
}

/** Finds the plan that shows a bug most often. */
export async function measureBug(
  subject: Subject,
  options: RememberChoices,
  progress: Progress,
): Promise<Measurement> {
  const { signal, onProgress } = progress;
  const kind = worldTraits[subject.plan.world].isDeterministic ? 'simulated' : 'real';
  const budget = createBudget(options.budget ?? defaultBudgets.remember[kind], signal);
  const candidates = await prepareCandidates(subject, progress);
  const { saved, parts, pattern, remembered } = subject;
  await using recording = createRecordingPool({
    ...progress,
    parts,
    choices: options,
    original: saved,
  });
  await using simulating = createSimulatingPool({ signal });
  const pool: AttemptPool = kind === 'simulated' ? simulating : recording;
  const otherBugs = createOtherBugs(subject, recording);
  const watch = (plan: Plan): Plan => planSearch(plan, { bug: pattern, remembered });
  const onRun = (phase: RememberStep['phase'], { failures, times }: MeasuredPlan): void =>
    onProgress?.({ phase, runs: budget.runs(), failures, times });
  let { needs } = pattern;
  const showsBug = async (plan: Plan, upcoming: Iterable<Plan>): Promise<boolean | undefined> => {
    const result = await pool.attempt(watch(plan), mapLazily(upcoming, watch));
    if (result === undefined) return undefined;
    await otherBugs.add(watch(plan), result, budget.runs() - 1);
    const failure = findOwnFailure(result, { ...subject, pattern: { ...pattern, needs } });
    if (needs && failure) needs = intersectClasses(needs, failure.faultClasses ?? []);
    return failure !== undefined;
  };
  const measured = await findPlan(candidates, {
    budget,
    savedSeed: subject.plan.seed,
    enoughFailures: enoughFailures[kind],
    showsBug,
    onRun,
  });
  await testNeeds({
    system: parts.system,
    measured,
    earlierFaults: listDistinctFaults(subject),
    getNeeds: () => needs ?? [],
    run: (plan, upcoming) => showsBug(plan, upcoming).then(() => onRun('measuring', measured)),
    createPlanner: (flags) => tryCreatePlanner(flags, subject, signal),
    budget,
  });
  return { measured, needs, notes: otherBugs.listNotes() };
}

function* mapLazily(plans: Iterable<Plan>, change: (plan: Plan) => Plan): Generator<Plan> {
  for (const plan of plans) yield change(plan);
}

/**
 * Finds the bug in a run. A failure that lacks some of its `needs` shows that it needs less, unless
 * another known bug accounts for that failure.
 */
function findOwnFailure({ bugs }: Attempt, { pattern, remembered }: Subject): ShownBug | undefined {
  const target = { bug: { ...pattern, needs: undefined }, remembered };
  return bugs.find(
    (bug) => mayBeTarget(bug, target) && (covers(pattern, bug) || !isKnown(remembered, bug)),
  );
}

/** An experiment has left out the later faults, which the failure does not need. */
function listDistinctFaults({ saved, bug }: Subject): readonly string[] {
  return (
    bug.cause?.experiment?.faults ?? [...new Set(listEarlierFaults(saved.history, bug))].sort()
  );
}

async function tryCreatePlanner(
  flags: PlanFlags,
  { parts, bug }: Subject,
  signal: AbortSignal | undefined,
): Promise<SeedPlanner | undefined> {
  try {
    return await createSeedPlanner(flags, parts, { signal, bug });
  } catch (error) {
    if (error instanceof UsageError) return undefined;
    throw error;
  }
}

/** Leaves out the variants that the system refuses, such as a fault that needs a role. */
async function prepareCandidates(
  subject: Subject,
  progress: Progress,
): Promise<[Candidate, ...Candidate[]]> {
  const { saved, plan, parts, bug } = subject;
  const { startedAt } = saved.test;
  const earlierFaults = listDistinctFaults(subject);
  const example = { plan, startedAt, cause: bug.cause, earlierFaults };
  const candidates: Candidate[] = [];
  let refusal: unknown;
  for (const each of listCandidatePlans(example, parts.system)) {
    try {
      // All variants share one build and one measurement, whose notes need no repetition.
      const onNote = candidates.length === 0 ? progress.onNote : undefined;
      const planFor = await createSeedPlanner(each.flags, parts, {
        signal: progress.signal,
        onNote,
        bug,
      });
      candidates.push({ ...each, planFor });
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      refusal ??= error;
    }
  }
  const [first, ...others] = candidates;
  if (first === undefined) throw refusal;
  return [first, ...others];
}
