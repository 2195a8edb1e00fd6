// Plans the runs of a campaign's regression tests. Every shard plans all tests, and so gives each the same share.
import { takeFirst } from '../../../core/collections/first-of.ts';
import { UsageError } from '../../../core/failure.ts';
import { rngOf } from '../../../core/math/rng.ts';
import type { Plan } from '../../../core/run/run.ts';
import { loadParts } from '../../../plan/registry/parts.ts';
import { estimateRate } from '../../../runner/verdict/rates.ts';
import { planSearch } from '../../shared/bugs/project-bugs.ts';
import { type PlanFlags, createSeedPlanner, withSettings } from '../../shared/bugs/seed-plan.ts';
import { assertValuesTrusted, queueOrigin } from '../../shared/saved-data/trust.ts';
import { type CampaignRequest, countRuns, iterateJobs } from '../request.ts';
import { parseShard } from '../shard.ts';
import { type AverageRun, estimateCost, findAverageRun } from './plan-cost.ts';
import { reduceFlags } from './reduce-plan.ts';
import { divideBudget, findCostLimit, roundingMargin } from './regression-budget.ts';
import { type RegressionTest, listRegressionTests } from './regressions.ts';

export interface PlannedTest extends RegressionTest {
  /** Its part of the budget, in runs. */
  readonly share: number;
  /** Turns count from 1. */
  readonly planTurn: (turn: number) => Plan;
  /** Whether its runs have less time or a lower rate than its file says. */
  readonly isReduced: boolean;
}

type Campaign = Pick<CampaignRequest, 'planners' | 'seeds' | 'earlier' | 'trustValues'>;
type Runs = Pick<PlannedTest, 'planTurn' | 'isReduced'>;
type RunPlanner = (flags: PlanFlags) => Promise<PlannedTest['planTurn']>;

/** The budget of all tests, as a share of the cost of the campaign's own runs. */
const budgetShare = 0.5;
/** The first runs of a larger campaign stand for all of them. */
const maxSampledRuns = 200;

/** Plans the tests of all shards. Throws `UsageError` if the plan of one cannot run. */
export async function planRegressionTests(
  request: Campaign,
  signal: AbortSignal,
): Promise<readonly PlannedTest[]> {
  const whole = { ...request, shard: parseShard(undefined) };
  const sample = takeFirst(iterateJobs(whole), maxSampledRuns);
  const average = findAverageRun(sample.map(({ plan }) => plan));
  const budget = budgetShare * countRuns(whole);
  const drafts = [];
  for (const test of listRegressionTests(request.earlier.bugs.scopes, whole.shard)) {
    const planRuns = await createRunPlanner(test, request, signal);
    const planTurn = await planRuns(test.file.plan.flags);
    drafts.push({ test, planRuns, firstCost: estimateCost(planTurn(1), average) });
  }
  const limit = findCostLimit(
    drafts.map(({ firstCost }) => firstCost),
    budget,
  );
  const fitted = [];
  for (const { test, planRuns } of drafts)
    fitted.push({ ...test, ...(await fitRuns(test.file.plan.flags, planRuns, average, limit)) });
  const claims = fitted.map(({ file, needed, planTurn, isReduced }) => ({
    rate: estimateRate(file.plan),
    // The rate of the file does not hold for a reduced plan.
    needed: isReduced ? 1 : needed,
    getCost: (turn: number) => estimateCost(planTurn(turn), average),
  }));
  const shares = divideBudget(claims, budget);
  return fitted.map((test, at) => ({ ...test, share: shares[at] ?? 1 }));
}

/** Reduces a plan until its first run costs no more than the limit, or as far as that is possible. */
async function fitRuns(
  flags: PlanFlags,
  planRuns: RunPlanner,
  average: AverageRun,
  limit: number,
): Promise<Runs> {
  const planTurn = await planRuns(flags);
  const first = planTurn(1);
  const isTooCostly = estimateCost(first, average) > limit + roundingMargin;
  const reduced = isTooCostly ? reduceFlags(flags, first, average) : undefined;
  if (reduced === undefined) return { planTurn, isReduced: false };
  try {
    return { ...(await fitRuns(reduced, planRuns, average, limit)), isReduced: true };
  } catch (error) {
    // Some faults need a minimum of time.
    if (error instanceof UsageError) return { planTurn, isReduced: false };
    throw error;
  }
}

async function createRunPlanner(
  { file, combination, scope }: RegressionTest,
  { seeds, trustValues }: Campaign,
  signal: AbortSignal,
): Promise<RunPlanner> {
  const blameFile = (error: unknown): never => {
    if (!(error instanceof UsageError)) throw error;
    throw new UsageError(
      `the plan in ${file.path} cannot run, so correct or remove it: ${error.message}`,
    );
  };
  const { workload } = file.plan;
  const parts = await loadParts({ ...combination.planner.planFor(0), workload }).catch(blameFile);
  // These are the bug's settings too, but with their secrets.
  const set = [combination.plan.flags.set ?? []].flat().map(String);
  // A nightly campaign with new seeds gets new ones here too.
  const base = rngOf(seeds[0]?.first ?? 0, 'regression').int(0, 2 ** 31);
  const target = { bug: file, remembered: scope.remembered };
  const planRuns: RunPlanner = async (flags) => {
    const planFor = await createSeedPlanner(withSettings(flags, set), parts, { signal, bug: file });
    assertValuesTrusted(planFor(0), parts.system, { origin: queueOrigin, trustValues, set });
    // If the fix was simply reverted, the remembered seed fails at once.
    return (turn) =>
      planSearch(planFor(turn === 1 ? (file.plan.seed ?? base) : base + turn), target);
  };
  return (flags) => planRuns(flags).catch(blameFile);
}
