// Finds the plan that shows a bug most often, because the cost of confirming a fix is inversely
// proportional to that rate. The candidates first compete on a few seeds. The winner is then measured
// on new seeds, since the counts that made it the winner are biased in its favor.
import type { Plan } from '../../core/run/run.ts';
import { hasKnownRate } from '../../runner/verdict/rates.ts';
import { planSeeds } from '../shared/attempts/pool.ts';
import type { Budget } from '../../plan/options/budget.ts';
import type { MeasuredPlan } from '../shared/bugs/measured-plan.ts';
import type { SeedPlan, SeedPlanner } from '../shared/bugs/seed-plan.ts';

export interface Candidate extends SeedPlan {
  readonly planFor: SeedPlanner;
}

export interface PlanSearch {
  /** Resolves with whether a run shows the bug, or with undefined if it was interrupted. See `AttemptPool`. */
  readonly showsBug: (plan: Plan, upcoming: Iterable<Plan>) => Promise<boolean | undefined>;
  readonly budget: Budget;
  /** The seed of the saved run, whose plan is the last candidate. */
  readonly savedSeed?: number;
  /** The measurement ends at this many failures. */
  readonly enoughFailures: number;
  readonly onRun?: (stage: 'comparing' | 'measuring', counts: MeasuredPlan) => void;
}

/** The first candidate with this many failures wins. With fewer, luck would decide. */
const failuresToWin = 4;
/** The share of the budget after which the best candidate so far wins. */
const comparingShare = 0.5;
/** Far from the seeds of usual campaigns, which may have been chosen for failing. */
const firstSeeds = { comparing: 1_000_000_000, measuring: 2_000_000_000 };

/**
 * Returns the counts against which a fix is confirmed. A bug that did not recur has only the failure that
 * was saved. The fallback, such as its campaign, then knows more if it saw the bug again or ran more seeds.
 * The runs that missed the bug still count, since that campaign may have been lucky.
 */
export function chooseRate(measured: MeasuredPlan, fallback: MeasuredPlan): MeasuredPlan {
  if (measured.failures > 0) return measured;
  const own = countSavedFailure(measured);
  const knowsMore = hasKnownRate(fallback) || fallback.times > own.times;
  if (!knowsMore || fallback.isBred === true) return own;
  return { ...fallback, times: fallback.times + measured.times };
}

/** Adds the saved run to counts that have no failure. */
export function countSavedFailure(measured: MeasuredPlan): MeasuredPlan {
  return { ...measured, failures: 1, times: measured.times + 1, isSelected: true };
}

/**
 * Measures the best candidate. Its `failures` are 0 if the bug did not recur. It then keeps the seed of
 * an earlier failure, which is the best chance of a regression test to catch a reverted fix.
 */
export async function findPlan(
  candidates: readonly [Candidate, ...Candidate[]],
  search: PlanSearch,
): Promise<MeasuredPlan> {
  const best = candidates.length === 1 ? undefined : await compare(candidates, search);
  // Only the last candidate, which is the plan of the saved run, is known to show the bug at all.
  const winner = best?.candidate ?? candidates.at(-1) ?? candidates[0];
  let counts = createCounts(winner);
  while (counts.failures < search.enoughFailures && !search.budget.isSpent()) {
    const upcoming = planSeeds(winner.planFor, firstSeeds.measuring + counts.times + 1);
    counts = await runOnce(winner, counts, { stage: 'measuring', upcoming }, search);
  }
  const seed = counts.seed ?? best?.seed ?? search.savedSeed;
  return { ...counts, ...(seed !== undefined && { seed }) };
}

/** Resolves with the candidate that failed most often and one of its failing seeds, or with undefined if none failed. */
async function compare(
  candidates: readonly [Candidate, ...Candidate[]],
  search: PlanSearch,
): Promise<{ readonly candidate: Candidate; readonly seed: number } | undefined> {
  const scores = new Map(candidates.map((each) => [each, createCounts(each)]));
  const getFailures = (candidate: Candidate): number => scores.get(candidate)?.failures ?? 0;
  const createWinner = (candidate: Candidate) => {
    const seed = scores.get(candidate)?.seed;
    return seed === undefined ? undefined : { candidate, seed };
  };
  while (!search.budget.isSpent(comparingShare)) {
    for (const [candidate, earlier] of scores) {
      let counts = earlier;
      let hasFailed = true;
      // A candidate keeps its turn while it fails, so that a common bug needs few runs.
      while (
        hasFailed &&
        counts.failures < failuresToWin &&
        !search.budget.isSpent(comparingShare)
      ) {
        const upcoming = planLaterTurns(scores, candidate);
        const next = await runOnce(candidate, counts, { stage: 'comparing', upcoming }, search);
        hasFailed = next.failures > counts.failures;
        counts = next;
      }
      scores.set(candidate, counts);
      if (counts.failures >= failuresToWin) return createWinner(candidate);
    }
  }
  const best = candidates.reduce((one, each) =>
    getFailures(each) > getFailures(one) ? each : one,
  );
  return createWinner(best);
}

/** Yields the runs that follow one of this candidate, as long as none of them fails. */
function* planLaterTurns(
  scores: ReadonlyMap<Candidate, MeasuredPlan>,
  current: Candidate,
): Generator<Plan> {
  const all = [...scores];
  const own = all.findIndex(([candidate]) => candidate === current);
  const order = [...all.slice(own + 1), ...all.slice(0, own)];
  for (const [{ planFor }, { times }] of order) yield planFor(firstSeeds.comparing + times);
}

interface Turn {
  readonly stage: keyof typeof firstSeeds;
  readonly upcoming: Iterable<Plan>;
}

function createCounts({ workload, flags }: SeedPlan): MeasuredPlan {
  return { workload, flags, failures: 0, times: 0 };
}

async function runOnce(
  { planFor }: Candidate,
  counts: MeasuredPlan,
  { stage, upcoming }: Turn,
  { showsBug, budget, onRun }: PlanSearch,
): Promise<MeasuredPlan> {
  const seed = firstSeeds[stage] + counts.times;
  budget.spend();
  const hasFailed = await showsBug(planFor(seed), upcoming);
  if (hasFailed === undefined) return counts;
  const next = {
    ...counts,
    failures: counts.failures + Number(hasFailed),
    times: counts.times + 1,
    ...(hasFailed && { seed: counts.seed ?? seed }),
  };
  onRun?.(stage, next);
  return next;
}
