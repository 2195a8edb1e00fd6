import { operationsOf } from '../../core/history/history.ts';
import { type ShownBug, listBugs } from '../../diagnosis/bugs/run-bugs.ts';
import type { Plan, Results } from '../../core/run/run.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { type BugPattern, showsBug } from '../../diagnosis/bugs/matching.ts';
import { createScene, getEndNs } from '../../diagnosis/scene.ts';
import type { Clue } from '../../runner/shrink/big-cuts.ts';
import { createExplicitPlan } from '../../runner/schedule/explicit-plan.ts';
import type { RecordedRun } from '../../runner/schedule/run-faults.ts';
import { releaseTargets } from '../../runner/schedule/schedule.ts';
import { type Necessity, measureNecessity } from '../../runner/shrink/necessity.ts';
import { listPlanPasses } from '../../runner/shrink/plan-passes.ts';
import type { Rerun } from '../../runner/shrink/rerun-search.ts';
import { type Shrunk, type Test, shrink } from '../../runner/shrink/search.ts';
import { type Setup, extractSetup } from '../../runner/shrink/setup.ts';
import { defaultEnvironment } from '../../worlds/simulator/environment.ts';
import { type Parts, loadParts } from '../registry/parts.ts';
import { type SimulationResult, simulate } from '../plan/simulate.ts';
import type { Budget } from '../budget.ts';
import { type Symptom, findSymptom, hasSameSymptom } from './symptom.ts';

export interface PlanSearch {
  /** The bug that a smaller run must show. */
  readonly bug: BugPattern;
  /** Whether it is the one that the verdict describes. Only that one has evidence to compare. */
  readonly isFirstBug: boolean;
  /** The run's verdict. Its evidence suggests what to remove first. */
  readonly verdict: Verdict;
  readonly budget: Budget;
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
  { bug, isFirstBug, verdict, budget, onAttempt }: PlanSearch,
): Promise<(Shrunk<Plan> & { readonly necessity: Necessity }) | null> {
  // Once for all attempts, because loading a system builds its Go program.
  const parts = await loadParts(recorded.plan);
  const { system, workload } = parts;
  const setup = extractSetup(createExplicitPlan(recorded).plan, workload.setup ?? []);
  const rules = { setup, parts };
  // The first plan that fails again sets the symptom, since only a repetition has status samples.
  let original: Symptom | undefined;
  const isSame: FailureTest = ({ execution, results }) => {
    if (!showsRelatedBug(results, bug)) return false;
    const symptom = findSymptom(execution.history, results.verdict, execution.statusSamples);
    if (!isFirstBug || symptom === null) return true;
    original ??= symptom;
    return hasSameSymptom(original, symptom);
  };
  const testWith = createCandidateTest(budget, rules, isSame);
  const first = await findReproducingPlan(recorded, testWith(1));
  if (first === null) return null;
  const { best, isMinimal } = await shrink(setup.without(first), {
    passes: listPlanPasses({
      settings: system.settings,
      calm: defaultEnvironment,
      clue: findClue(recorded, verdict),
    }),
    tests: minSeedsPerRound.map(testWith),
    grains: [8, Infinity],
    isSpent: () => budget.isSpent(),
    ...(onAttempt === undefined ? {} : { onAttempt }),
  });
  const smallest = setup.with(best);
  return {
    best: smallest,
    isMinimal,
    necessity: await measureOnNewSeeds(smallest, parts, budget, isSame),
  };
}

/** Whether a run fails as the saved one did. */
type FailureTest = (run: SimulationResult) => boolean;

/** In an identity of 0.4.0 without a link, a run with fewer faults may show the link, or need no fault at all. */
function showsRelatedBug(results: Results, bug: BugPattern): boolean {
  const { failure, anomaly, after } = bug.identity;
  const isAlike = ({ identity, formerIdentity: former = identity }: ShownBug): boolean =>
    former.failure === failure && former.anomaly === anomaly;
  return showsBug(results, bug) || (after === 'unlinked' && listBugs(results).some(isAlike));
}

/** Beyond the seeds that the search has tried, and those that `replay --times` will. */
const firstNewSeed = 10_000;

/** Removing a fault shifts all later random choices, so one seed cannot show that it is necessary. */
function measureOnNewSeeds(
  plan: Plan,
  parts: Parts,
  budget: Budget,
  isSame: FailureTest,
): Promise<Necessity> {
  let seed = plan.seed + firstNewSeed;
  const rerun: Rerun<object> = async (candidate) => {
    budget.spend();
    const simulated = await simulate({ ...candidate, seed: seed++ }, { parts }).catch(() => null);
    if (simulated === null) return 'inconclusive';
    if (simulated.results.valid === 'valid') return 'passed';
    return isSame(simulated) ? simulated : 'inconclusive';
  };
  return measureNecessity(plan, rerun, {
    minReplays: 20,
    maxReplays: 20,
    isSpent: () => budget.isSpent(),
  });
}

function findClue({ history, plan }: RecordedRun, verdict: Verdict): Clue {
  const scene = createScene({ history, results: { verdict } });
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

/** The conditions that a candidate must meet for its failure to be the system's fault. */
interface Rules {
  readonly setup: Setup;
  readonly parts: Parts;
}

function createCandidateTest(
  budget: Budget,
  rules: Rules,
  isSame: FailureTest,
): (seeds: number) => Test<Plan> {
  return (minSeeds) => async (plan, best) => {
    const seeds = Math.max(minSeeds, seedsFor(fractionRemoved(plan, best)));
    for (let turn = 0; turn < seeds && !(turn > 0 && budget.isSpent()); turn++) {
      const candidate = { ...plan, seed: plan.seed + turn };
      budget.spend();
      const simulated = await simulateCandidate(candidate, rules);
      if (simulated !== null && isSame(simulated)) return candidate;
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
 * Resolves with null if a candidate breaks the rules, or if the harness itself fails, for example
 * because no leader is elected.
 */
async function simulateCandidate(
  plan: Plan,
  { setup, parts }: Rules,
): Promise<SimulationResult | null> {
  const simulated = await simulate(setup.with(plan), { parts }).catch(() => null);
  if (simulated === null || !setup.wasDone(simulated.execution.history)) return null;
  if (parts.workload.isMisused?.(plan, simulated.execution.history) === true) return null;
  return simulated;
}

/**
 * A leader fault should target the current leader, whichever node that is. If that does not
 * reproduce the failure, faults are pinned to their recorded nodes, and finally all targets are
 * chosen again.
 */
async function findReproducingPlan(recorded: RecordedRun, test: Test<Plan>): Promise<Plan | null> {
  const explicit = createExplicitPlan(recorded).plan;
  const live = explicit.faults.map(releaseTargets);
  const pinned = createExplicitPlan(recorded, 'none').plan;
  for (const plan of [explicit, pinned, { ...explicit, faults: live }]) {
    const failed = await test(plan, plan);
    if (failed !== null) return failed;
  }
  return null;
}
