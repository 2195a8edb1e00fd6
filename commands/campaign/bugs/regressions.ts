// The regression tests of a campaign. Each fixed bug has a plan that showed it at a known rate, and
// that plan runs with new seeds. One seed would not do, because any edit of the program gives it another
// run. But confirming every fix again would make each fixed bug slow down all later pull requests, so the
// tests share one budget.
import type { BugFile } from '../../shared/bugs/bug-file.ts';
import { defaultBudgets } from '../../shared/bugs/options.ts';
import { formatFileIdentity, formatScopedPattern } from '../../shared/bugs/project-bugs.ts';
import { getPlanWorld, isSimulated } from '../../shared/bugs/seed-plan.ts';
import {
  type Recurrence,
  computePValue,
  countPassesNeeded,
  countPassesToConfirm,
  estimateRate,
} from '../../../runner/verdict/rates.ts';
import type { ResultLine } from '../result-line.ts';
import type { Shard } from '../shard.ts';
import { formatPattern } from '../../../diagnosis/bugs/matching.ts';
import type { CampaignScope, ScopedCombination } from './scopes.ts';

export interface RegressionTest {
  /** See `formatTestKey`. */
  readonly key: string;
  readonly file: BugFile;
  readonly scope: CampaignScope;
  /** A combination with the world of the bug's plan. */
  readonly combination: ScopedCombination;
  /** The number of passes that confirm its fix. */
  readonly needed: number;
  /** Its part of the campaign's budget, in runs. */
  readonly share: number;
}

/** A line of `regressions.jsonl`. A test that was interrupted has none. */
export interface RegressionLine {
  readonly key: string;
  readonly passes: number;
  /** If no run has passed, the most common reason why they did not count. */
  readonly whyInconclusive?: string | undefined;
  /** The runs that failed in a way that fits both this bug and a known one. Absent if there were none. */
  readonly ambiguousRuns?: number;
  /** The run that ended the test early, with a bug or without a verdict. */
  readonly suspect?: {
    readonly line: ResultLine;
    readonly command: string;
    readonly path: string | null;
  };
}

/** The budget of all tests, as a share of the campaign's own runs. */
const budgetShare = 0.5;

/**
 * Lists the tests that a shard must run, the likeliest to fail first. Each belongs to exactly one shard.
 * `campaignRuns` counts the runs of all shards.
 */
export function listRegressionTests(
  scopes: readonly CampaignScope[],
  shard: Shard,
  campaignRuns: number,
): readonly RegressionTest[] {
  const tests = scopes.flatMap((scope) =>
    scope.remembered.flatMap((file) => {
      const combination = scope.combinations.find(
        ({ plan }) => getPlanWorld(plan) === getPlanWorld(file.plan),
      );
      if (file.status !== 'fixed' || combination === undefined) return [];
      const key = formatTestKey(scope, file);
      return {
        key,
        file,
        scope,
        combination,
        needed: countNeededPasses(file),
        rate: estimateRate(file.plan),
      };
    }),
  );
  const sorted = tests.toSorted(
    (one, other) => computeGain(other.rate, 0) - computeGain(one.rate, 0),
  );
  const shares = divideBudget(sorted, Math.floor(budgetShare * campaignRuns));
  return sorted
    .map(({ rate: _, ...test }, at) => ({ ...test, share: shares[at] ?? 1 }))
    .filter((_, at) => at % shard.of === shard.number - 1);
}

/** Returns a string that tells a test from the others of its campaign. Saved campaigns contain it. */
export function formatTestKey(scope: CampaignScope, file: BugFile): string {
  const key = formatScopedPattern(scope, file);
  const isShared = scope.remembered.some(
    (other) => other !== file && formatPattern(other) === formatPattern(file),
  );
  return isShared ? `${key} ${formatFileIdentity(file)}` : key;
}

/** Gives each test one run, and each further run to the test in which it is likeliest to find a returned bug. */
export function divideBudget(
  tests: readonly { readonly rate: Recurrence; readonly needed: number }[],
  budget: number,
): number[] {
  const shares = tests.map(() => 1);
  for (let spent = tests.length; spent < budget; spent++) {
    const gains = tests.map(({ rate, needed }, at) => {
      const share = shares[at] ?? 1;
      return share < needed ? computeGain(rate, share) : -1;
    });
    const best = Math.max(-1, ...gains);
    if (best < 0) break;
    const at = gains.indexOf(best);
    shares[at] = (shares[at] ?? 1) + 1;
  }
  return shares;
}

/** The probability that a returned bug passes this many runs, and fails the next. */
function computeGain(rate: Recurrence, passes: number): number {
  return computePValue(rate, passes) - computePValue(rate, passes + 1);
}

/** Even the longest campaign gives a very rare bug no more than the budget of a replay. */
function countNeededPasses({ plan }: BugFile): number {
  const { simulated, real } = defaultBudgets.replay;
  return isSimulated(plan)
    ? Math.min(countPassesToConfirm(plan), Number(simulated))
    : Math.min(countPassesNeeded(estimateRate(plan)), Number(real));
}
