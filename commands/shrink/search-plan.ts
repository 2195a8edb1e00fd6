import { operationsOf } from '../../core/history/history.ts';
import type { Plan } from '../../core/run/run.ts';
import type { Checked } from '../../diagnosis/findings.ts';
import { type BugPattern, isFollowed } from '../../diagnosis/bugs/matching.ts';
import { createScene, getEndNs } from '../../diagnosis/scene.ts';
import type { Clue } from '../../runner/shrink/big-cuts.ts';
import type { RecordedRun } from '../../runner/schedule/run-faults.ts';
import { releaseTargets } from '../../runner/schedule/schedule.ts';
import { type Necessity, measureNecessity } from '../../runner/shrink/necessity.ts';
import { listPlanPasses } from '../../runner/shrink/plan-passes.ts';
import type { Rerun } from '../../runner/shrink/rerun-search.ts';
import { type Shrunk, type Test, shrink } from '../../runner/shrink/search.ts';
import { type Setup, extractSetup } from '../../runner/shrink/setup.ts';
import { defaultEnvironment } from '../../worlds/simulator/environment.ts';
import type { Parts } from '../../plan/registry/parts.ts';
import { type AttemptPool, type AttemptResult, planSeeds } from '../shared/attempts/pool.ts';
import type { Budget } from '../../plan/options/budget.ts';
import { type Symptom, hasSameSymptom } from '../../diagnosis/evidence/symptom.ts';
import { type Procedure, getProcedure } from '../../runner/procedure.ts';

export interface PlanSearch {
  /** The bug that a smaller run must show. */
  readonly bug: BugPattern;
  /** Whether it is the one that the verdict describes. Only that one has evidence to compare. */
  readonly isFirstBug: boolean;
  /** The evidence of the run's first finding suggests what to remove first. */
  readonly results: Checked;
  readonly budget: Budget;
  readonly parts: Parts;
  readonly pool: AttemptPool;
  readonly signal?: AbortSignal | undefined;
  /** Called before each attempt. */
  readonly onAttempt?: (pass: string, best: Plan) => void;
}

/**
 * Searches for the smallest plan of operations and faults that still fails in the same way as a
 * simulated run. Returns null if the run's recorded operations and faults do not reproduce the
 * failure.
 */
export async function searchPlan(
  recorded: RecordedRun,
  search: PlanSearch,
): Promise<(Shrunk<Plan> & { readonly necessity: Necessity }) | null> {
  const { bug, isFirstBug, results, budget, parts, pool, onAttempt } = search;
  const { system, workload } = parts;
  const procedure = getProcedure(workload);
  const setup = extractSetup(procedure.createExplicitPlan(recorded).plan, workload.setup ?? []);
  // The first plan that fails again sets the symptom, since only a repetition has status samples.
  let original: Symptom | undefined;
  const isSame: FailureTest = ({ bugs, symptom }) => {
    if (!bugs.some((shown) => isFollowed(bug, shown))) return false;
    if (!isFirstBug || symptom === null) return true;
    original ??= symptom;
    return hasSameSymptom(original, symptom);
  };
  const testWith = createCandidateTest({ budget, pool, setup }, isSame);
  const first = await findReproducingPlan(procedure, recorded, testWith(1));
  if (first === null) return null;
  const { best, isMinimal } = await shrink(setup.without(first), {
    passes: listPlanPasses({
      settings: system.settings,
      calm: defaultEnvironment,
      clue: findClue(recorded, results),
    }),
    tests: minSeedsPerRound.map(testWith),
    grains: [8, Infinity],
    isSpent: () => budget.isSpent(),
    ...(onAttempt === undefined ? {} : { onAttempt }),
  });
  const smallest = setup.with(best);
  // Removing a fault shifts all later random choices, so one seed cannot show that it is necessary.
  let seed = smallest.seed + firstNewSeed;
  const rerun: Rerun<object> = async (candidate) => {
    budget.spend();
    const planFor = (each: number): Plan => ({ ...candidate, seed: each });
    const result = await pool.attempt(planFor(seed), planSeeds(planFor, ++seed, replays));
    if (result?.valid === 'valid') return 'passed';
    return result !== undefined && isSame(result) ? result : 'inconclusive';
  };
  const necessity = await measureNecessity(smallest, rerun, {
    minReplays: replays,
    maxReplays: replays,
    isSpent: () => budget.isSpent(),
    signal: search.signal,
  });
  return { best: smallest, isMinimal, necessity };
}

/** Whether a run fails as the saved one did. */
type FailureTest = (run: AttemptResult) => boolean;

/** Beyond the seeds that the search has tried, and those that `replay --times` will. */
const firstNewSeed = 10_000;
/** The runs that measure how often the result fails. */
const replays = 20;

function findClue({ history, plan }: RecordedRun, results: Checked): Clue {
  const scene = createScene({ history, results });
  if (scene === null) return { atNs: Infinity, keys: [], named: [] };
  const { violation, members, witness, focus } = scene;
  const atNs = Math.max(0, witness.atNs ?? Infinity);
  // An invariant violation names no operation. The requests in flight on its node are the best
  // guess.
  const suspects =
    violation.kind !== 'invariant'
      ? members.map(({ record }) => record)
      : operationsOf(history)
          .filter(({ invoke }) => invoke.node === witness.node && invoke.timeNs <= atNs)
          .filter((operation) => getEndNs(operation) >= atNs)
          .slice(-2);
  const named = suspects.map(({ invoke }) => ({
    ...invoke,
    worker: invoke.process % plan.concurrency,
  }));
  const suspectKeys = named.flatMap(({ key }) => key ?? []).map(String);
  return { atNs, keys: [...new Set([...suspectKeys, ...focus.keys])], named };
}

/**
 * The minimum number of seeds per candidate, in each round. Removing something shifts all later
 * random choices, so a timing-dependent failure may need another seed to reappear.
 */
const minSeedsPerRound = [1, 6];

/**
 * The number of seeds for a candidate that removes this fraction: one large cut is worth more than
 * many small ones.
 */
const seedsFor = (share: number): number => Math.ceil(40 * share ** 4);

function createCandidateTest(
  { budget, pool, setup }: Pick<PlanSearch, 'budget' | 'pool'> & { readonly setup: Setup },
  isSame: FailureTest,
): (seeds: number) => Test<Plan> {
  return (minSeeds) => async (plan, best) => {
    const seeds = Math.max(minSeeds, seedsFor(fractionRemoved(plan, best)));
    const planFor = (seed: number): Plan => setup.with({ ...plan, seed });
    for (let turn = 0; turn < seeds && !(turn > 0 && budget.isSpent()); turn++) {
      const seed = plan.seed + turn;
      budget.spend();
      const upcoming = planSeeds(planFor, seed + 1, seeds - turn - 1);
      const result = await pool.attempt(planFor(seed), upcoming);
      // A run that was aborted has no bug.
      if (result !== undefined && !result.isMisused && isSame(result)) return { ...plan, seed };
    }
    return null;
  };
}

/** The fraction of operations or of faults that a candidate removes, whichever is larger. */
function fractionRemoved(plan: Plan, best: Plan): number {
  const share = (after: number, before: number): number => (before === 0 ? 0 : 1 - after / before);
  return Math.max(
    share(plan.operations?.length ?? 0, best.operations?.length ?? 0),
    share(plan.faults.length, best.faults.length),
  );
}

/**
 * A leader fault should target the current leader, whichever node that is. If that does not
 * reproduce the failure, faults are pinned to their recorded nodes, and finally all targets are
 * chosen again.
 */
async function findReproducingPlan(
  procedure: Procedure,
  recorded: RecordedRun,
  test: Test<Plan>,
): Promise<Plan | null> {
  const explicit = procedure.createExplicitPlan(recorded).plan;
  const live = explicit.faults.map(releaseTargets);
  const pinned = procedure.createExplicitPlan(recorded, 'none').plan;
  for (const plan of [explicit, pinned, { ...explicit, faults: live }]) {
    const failed = await test(plan, plan);
    if (failed !== null) return failed;
  }
  return null;
}
