// The regression tests of a campaign. Each fixed bug has a plan that showed it at a known rate, and
// that plan runs with new seeds. One seed would not do, because any edit of the program gives it another
// run.
import type { BugFile } from '../../shared/bugs/bug-file.ts';
import { defaultBudgets } from '../../shared/bugs/options.ts';
import { formatFileIdentity, formatScopedPattern } from '../../shared/bugs/project-bugs.ts';
import { getPlanWorld, isSimulated } from '../../shared/bugs/seed-plan.ts';
import {
  countPassesNeeded,
  countPassesToConfirm,
  estimateRate,
} from '../../../runner/verdict/rates.ts';
import type { ResultLine } from '../result-line.ts';
import type { Shard } from '../shard.ts';
import { formatPattern } from '../../../diagnosis/bugs/matching.ts';
import { computeGain } from './regression-budget.ts';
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
}

/** A line of `regressions.jsonl`. A test that was interrupted has none. */
export interface RegressionLine {
  readonly key: string;
  readonly passes: number;
  /** If no run has passed, the most common reason why they did not count. */
  readonly whyInconclusive?: string | undefined;
  /** Present if no run could have shown the bug. It says why, as a clause. */
  readonly notTested?: string;
  /** Set if its runs had less time or a lower rate than its file says. */
  readonly isReduced?: true;
  /** The runs that failed in a way that fits both this bug and a known one. Absent if there were none. */
  readonly ambiguousRuns?: number;
  /** The run that ended the test early, with a bug or without a verdict. */
  readonly suspect?: {
    readonly line: ResultLine;
    readonly command: string;
    readonly path: string | null;
  };
}

/** Lists the tests that a shard must run, the likeliest to fail first. Each belongs to exactly one shard. */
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
      const key = formatTestKey(scope, file);
      return { key, file, scope, combination, needed: countNeededPasses(file) };
    }),
  );
  const getGain = ({ file }: RegressionTest): number => computeGain(estimateRate(file.plan), 0);
  return tests
    .toSorted((one, other) => getGain(other) - getGain(one))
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

/** Even the longest campaign gives a very rare bug no more than the budget of a replay. */
function countNeededPasses({ plan }: BugFile): number {
  const { simulated, real } = defaultBudgets.replay;
  return isSimulated(plan)
    ? Math.min(countPassesToConfirm(plan), Number(simulated))
    : Math.min(countPassesNeeded(estimateRate(plan)), Number(real));
}
