// The regression tests of a campaign. Each fixed bug has a plan that showed it at a known rate, and
// that plan runs with new seeds until the bug would have shown. One seed would not do, because any
// edit of the program gives it another run.
import type { BugFile } from '../../shared/bugs/bug-file.ts';
import { defaultBudgets } from '../../shared/bugs/options.ts';
import { formatScopedPattern } from '../../shared/bugs/project-bugs.ts';
import { getPlanWorld, isSimulated } from '../../shared/bugs/seed-plan.ts';
import {
  countPassesNeeded,
  countPassesToConfirm,
  estimateRate,
} from '../../../runner/verdict/rates.ts';
import type { ResultLine } from '../result-line.ts';
import type { Shard } from '../shard.ts';
import type { CampaignScope, ScopedCombination } from './scopes.ts';

export interface RegressionTest {
  /** See `formatScopedPattern`. */
  readonly key: string;
  readonly file: BugFile;
  readonly scope: CampaignScope;
  /** A combination with the world of the bug's plan. */
  readonly combination: ScopedCombination;
  /** The number of runs that must pass. */
  readonly needed: number;
}

/** A line of `regressions.jsonl`. A test that was interrupted has none. */
export interface RegressionLine {
  readonly key: string;
  readonly passes: number;
  /** If too few runs have passed, the most common reason why the others did not count. */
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

/** Lists the tests that a shard must run. Each belongs to exactly one shard of a campaign. */
export function listRegressionTests(
  scopes: readonly CampaignScope[],
  shard: Shard,
): readonly RegressionTest[] {
  const tests = scopes.flatMap((scope) =>
    scope.remembered.flatMap((file) => {
      const combination = scope.combinations.find(
        ({ plan }) => getPlanWorld(plan) === getPlanWorld(file.plan),
      );
      if (file.status !== 'fixed' || combination === undefined) return [];
      const key = formatScopedPattern(scope, file);
      return { key, file, scope, combination, needed: countNeededPasses(file) };
    }),
  );
  return tests.filter((_, at) => at % shard.of === shard.number - 1);
}

/** A very rare bug gets the budget of a replay, and the summary says how likely those runs are to miss it. */
function countNeededPasses({ plan }: BugFile): number {
  const { simulated, real } = defaultBudgets.replay;
  return isSimulated(plan)
    ? Math.min(countPassesToConfirm(plan), Number(simulated))
    : Math.min(countPassesNeeded(estimateRate(plan)), Number(real));
}
