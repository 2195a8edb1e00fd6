// Runs the candidate plans of a bug in its world.
import { rm } from 'node:fs/promises';
import { setImmediate } from 'node:timers/promises';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { UsageError } from '../../core/failure.ts';
import { type FaultClass, intersectClasses } from '../../core/faults/fault-class.ts';
import type { Plan, Results } from '../../core/run/run.ts';
import { mayBeTarget } from '../../diagnosis/bugs/attempts.ts';
import { formatIdentity, isSameBug } from '../../diagnosis/bugs/identity.ts';
import { type BugPattern, covers, isFollowed, isKnown } from '../../diagnosis/bugs/matching.ts';
import {
  type RunBug,
  listBugs,
  listBugsAndDoubts,
  listEarlierFaults,
} from '../../diagnosis/bugs/run-bugs.ts';
import { pointLatestAt } from '../../results/latest.ts';
import { createBudget } from '../budget.ts';
import { simulate } from '../plan/simulate.ts';
import type { ProgressOptions } from '../progress-options.ts';
import type { Parts } from '../registry/parts.ts';
import type { SavedRun } from '../run/open-run.ts';
import { addReports, recordRun } from '../run/saved-run.ts';
import { removeLeftovers } from '../worlds/clean-worlds.ts';
import { chooseWorld } from '../worlds/worlds.ts';
import type { BugFile } from './bug-file.ts';
import { listCandidatePlans } from './candidate-plans.ts';
import { testNeeds } from './find-needs.ts';
import { type Candidate, findPlan } from './find-plan.ts';
import type { MeasuredPlan } from './measured-plan.ts';
import { type RememberChoices, defaultBudgets } from './options.ts';
import { watchLogLines } from './project-bugs.ts';
import { type PlanFlags, type SeedPlanner, createSeedPlanner } from './seed-plan.ts';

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
  const runner = new AttemptRunner(subject, options, progress);
  const onRun = (phase: RememberStep['phase'], { failures, times }: MeasuredPlan): void =>
    onProgress?.({ phase, runs: budget.runs(), failures, times });
  let { needs } = subject.pattern;
  const showsBug = async (plan: Plan): Promise<boolean | undefined> => {
    const results = await runner.run(plan);
    if (signal?.aborted === true) return undefined;
    const failure = findOwnFailure(results, { ...subject, pattern: { ...subject.pattern, needs } });
    if (needs && failure) needs = intersectClasses(needs, failure.faultClasses ?? []);
    return failure !== undefined;
  };
  try {
    const measured = await findPlan(candidates, {
      budget,
      enoughFailures: enoughFailures[kind],
      showsBug,
      onRun,
    });
    await testNeeds({
      system: subject.parts.system,
      measured,
      earlierFaults: listDistinctFaults(subject),
      getNeeds: () => needs ?? [],
      run: (plan) => showsBug(plan).then(() => onRun('measuring', measured)),
      createPlanner: (flags) => tryCreatePlanner(flags, subject.parts, signal),
      budget,
    });
    return { measured, needs, notes: runner.notes };
  } finally {
    await runner.restoreLatest();
  }
}

/**
 * Finds the bug in a run. A failure that lacks some of its `needs` shows that it needs less, unless
 * another known bug accounts for that failure.
 */
function findOwnFailure(results: Results, { pattern, remembered }: Subject): RunBug | undefined {
  const target = { bug: { ...pattern, needs: undefined }, remembered };
  return listBugsAndDoubts(results).find(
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
  parts: Parts,
  signal: AbortSignal | undefined,
): Promise<SeedPlanner | undefined> {
  try {
    return await createSeedPlanner(flags, parts, { signal });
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

/** Executes plans, and saves only the first run of each new bug. */
class AttemptRunner {
  readonly notes: string[] = [];
  readonly #subject: Subject;
  readonly #options: RememberChoices;
  readonly #progress: Progress;
  readonly #parts: Parts;
  readonly #reported = new Set<string>();
  #hasUsedStore = false;
  #runs = 0;

  constructor(subject: Subject, options: RememberChoices, progress: Progress) {
    this.#subject = subject;
    this.#options = options;
    this.#progress = progress;
    this.#parts = subject.parts;
  }

  async run(unwatched: Plan): Promise<Results> {
    const { pattern, remembered } = this.#subject;
    const plan = watchLogLines(unwatched, [pattern, ...remembered]);
    this.#runs++;
    if (worldTraits[plan.world].isDeterministic) {
      // A simulation may never give the event loop a turn, in which a signal arrives.
      await setImmediate();
      const { results } = await simulate(plan, { parts: this.#parts });
      if (this.#listUnseen(results).length === 0) return results;
    }
    return this.#record(plan);
  }

  /** The next command of the user will be about the same run. */
  async restoreLatest(): Promise<void> {
    if (this.#hasUsedStore)
      await pointLatestAt(this.#options.store, this.#subject.saved.directory.path);
  }

  async #record(plan: Plan): Promise<Results> {
    const { store } = this.#options;
    const { signal, onNote } = this.#progress;
    const { world } = await chooseWorld(plan.world, this.#parts.system, this.#options);
    if (!this.#hasUsedStore) for (const line of await removeLeftovers(world)) onNote?.(line);
    this.#hasUsedStore = true;
    const request = {
      plan,
      parts: this.#parts,
      world,
      store,
      keep: false,
      facts: { searchedRuns: this.#runs - 1 },
    };
    const recorded = await recordRun(request, { signal });
    const { results, path } = recorded.run;
    const unseen = this.#listUnseen(results);
    if (unseen.length === 0) await rm(path, { recursive: true, force: true });
    else await addReports(recorded);
    for (const { identity, title } of unseen) {
      this.#reported.add(formatIdentity(identity));
      this.notes.push(`a run of the search showed another bug (${title}), and is saved in ${path}`);
    }
    return results;
  }

  #listUnseen(results: Results): RunBug[] {
    const { saved, remembered } = this.#subject;
    const own = saved.results === undefined ? [] : listBugs(saved.results);
    return listBugs(results).filter(
      (bug) =>
        !own.some((each) => isSameBug(each, bug) || isFollowed(each, bug)) &&
        !isKnown(remembered, bug) &&
        !this.#reported.has(formatIdentity(bug.identity)),
    );
  }
}
