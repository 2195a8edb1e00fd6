// The one loop that confirms a fix, runs a regression test, and tests what a bug needs.
import type { Plan } from '../../../core/run/run.ts';
import type { AttemptOutcome } from '../../../diagnosis/bugs/attempts.ts';
import type { Budget } from '../../../plan/options/budget.ts';

export interface Search {
  /** Plans a run. Turns count from 1. */
  readonly planTurn: (turn: number) => Plan;
  /** Resolves with undefined if the run was interrupted. */
  readonly attempt: (plan: Plan) => Promise<AttemptOutcome | undefined>;
  /** How many runs `attempt` can execute at once. */
  readonly workers: number;
  readonly needed: number;
  /** Default: 0. */
  readonly passesSoFar?: number;
  readonly budget: Budget;
  /** Called about twice a minute. */
  readonly onProgress?: (passes: number) => void;
}

export interface SearchResult {
  readonly passes: number;
  /** The runs of the search, including the inconclusive ones, which count neither way. */
  readonly runs: number;
  /** The reason for each inconclusive run. */
  readonly inconclusive: readonly string[];
  /** The first plan with a violation or a doubt. */
  readonly suspect?: Plan;
}

interface Started {
  readonly plan: Plan;
  readonly outcome: Promise<AttemptOutcome | undefined>;
}

const progressIntervalMs = 30_000;
/** Runs differ in length, so a worker needs further plans while the oldest run is not over. */
const plansPerWorker = 3;

/**
 * Runs plans until one has a finding, enough have passed, or the budget is spent. It counts the runs in the
 * order of their turns, so the result does not depend on the number of workers.
 */
export async function runUntilPassed(search: Search): Promise<SearchResult> {
  const { planTurn, attempt, workers, needed, budget, onProgress } = search;
  const maxStarted = workers === 1 ? 1 : plansPerWorker * workers;
  const started: Started[] = [];
  const inconclusive: string[] = [];
  let passes = search.passesSoFar ?? 0;
  let runs = 0;
  let notedMs = performance.now();
  try {
    while (passes < needed) {
      while (started.length < Math.min(maxStarted, needed - passes) && !budget.isSpent()) {
        budget.spend();
        const plan = planTurn(runs + started.length + 1);
        const outcome = attempt(plan);
        // Its error is thrown when its turn comes.
        outcome.catch(() => undefined);
        started.push({ plan, outcome });
      }
      const oldest = started.shift();
      const outcome = await oldest?.outcome;
      if (oldest === undefined || outcome === undefined) break;
      runs++;
      if (outcome.kind === 'passed') passes++;
      else if (outcome.kind === 'inconclusive') inconclusive.push(outcome.reason);
      else return { passes, runs, inconclusive, suspect: oldest.plan };
      if (performance.now() - notedMs < progressIntervalMs) continue;
      notedMs = performance.now();
      onProgress?.(passes);
    }
    return { passes, runs, inconclusive };
  } finally {
    await Promise.allSettled(started.map(({ outcome }) => outcome));
  }
}
