import { createBudget } from '../../../plan/options/budget.ts';
import { runUntilPassed } from '../../shared/bugs/run-until-passed.ts';
import { formatRunCommand } from '../../../plan/command-line.ts';
import type { Plan } from '../../../core/run/run.ts';
import {
  type Attempt,
  type AttemptOutcome,
  describeHiding,
  judgeAttempt,
} from '../../../diagnosis/bugs/attempts.ts';
import { getObligationId, raceDetection } from '../../../core/verdict/obligations.ts';
import { isKnown } from '../../../diagnosis/bugs/matching.ts';
import { findCommonestReason } from '../../../diagnosis/failure-kind.ts';
import { type Digest, listDigestBugsAndDoubts } from '../digest.ts';
import type { RunPool } from '../pool.ts';
import type { UnconfirmedLine } from '../unconfirmed.ts';
import { needsRepetition } from '../confirmation.ts';
import { createResultLine } from '../result-line.ts';
import { listDoubtKinds } from './known-runs.ts';
import type { PlannedTest } from './plan-regressions.ts';
import type { RegressionLine, RegressionTest } from './regressions.ts';

export interface RegressionContext {
  readonly pool: RunPool;
  /** How many runs the pool executes at once. */
  readonly workers: number;
  /** Where to save a run with a finding. Absent with `--save 0`. */
  readonly store: string | undefined;
  readonly signal: AbortSignal;
  /** Whether the time limit has room for more than the first pass of a test. */
  readonly hasTime: () => boolean;
  readonly onProgress: (passes: number) => void;
  /** Called with a failure before it is repeated. */
  readonly onUnconfirmed: (line: UnconfirmedLine) => void;
}

/** Some runs are inconclusive. If this many are, the plan no longer suits the system. */
const maxRunsPerPass = 10;

/** Runs the plan of a fixed bug. Resolves with undefined if the signal ended the test first. */
export async function runRegressionTest(
  test: PlannedTest,
  context: RegressionContext,
): Promise<RegressionLine | undefined> {
  const { key, share, planTurn, isReduced, file, scope } = test;
  const { pool, workers, signal, hasTime, onProgress } = context;
  let kept: Promise<RegressionLine['suspect']> | undefined;
  let notTested: string | undefined;
  let searchedRuns = 0;
  let ambiguousRuns = 0;
  const attempt = async (plan: Plan): Promise<AttemptOutcome | undefined> => {
    let outcome: AttemptOutcome | undefined;
    await pool.simulateAll([{ plan }], {
      signal,
      onResult(_, digest) {
        const run = toAttempt(digest);
        outcome = judgeAttempt(run, { bug: file, remembered: scope.remembered });
        const [known] = run.bugs.every((bug) => isKnown(scope.remembered, bug)) ? run.bugs : [];
        // A campaign puts such a failure down to the known bug, and so must its test.
        if (outcome.kind === 'recurred' && known !== undefined && !run.hasGap) {
          outcome = describeHiding(known);
          ambiguousRuns++;
        }
        if (outcome.kind === 'passed') searchedRuns++;
        else if (outcome.kind === 'undetectable') notTested ??= outcome.reason;
        else if (outcome.kind !== 'inconclusive')
          kept ??= keepSuspect(test, { plan, digest, searchedRuns }, context);
      },
    });
    return outcome;
  };
  const budget = createBudget(String(share), signal);
  const shared = await runUntilPassed({
    planTurn,
    attempt,
    workers,
    needed: share,
    budget: { ...budget, isSpent: () => budget.isSpent() || !hasTime() },
    onProgress,
  });
  // A test without a conclusive run would leave the campaign unknown, so it may exceed its share for one.
  const { passes, inconclusive } =
    shared.passes > 0 || shared.suspect !== undefined
      ? shared
      : await runUntilPassed({
          planTurn: (turn) => planTurn(shared.runs + turn),
          attempt,
          workers,
          needed: 1,
          budget: createBudget(String(maxRunsPerPass), signal),
        });
  const line = {
    key,
    passes,
    ...(isReduced && { isReduced }),
    ...(ambiguousRuns > 0 && { ambiguousRuns }),
  };
  const suspect = await kept;
  if (kept !== undefined) return suspect && { ...line, suspect };
  if (notTested !== undefined) return { key, passes: 0, notTested };
  if (signal.aborted && passes < share) return undefined;
  return passes > 0 ? line : { ...line, whyInconclusive: findCommonestReason(inconclusive) };
}

function toAttempt(digest: Digest): Attempt {
  const { outcome, gap, doubts = [] } = digest;
  const hasOtherDoubt = listDoubtKinds(digest).some((kind) =>
    doubts.every(({ identity }) => identity.failure !== kind),
  );
  return {
    valid: outcome === 'crashed' ? 'invalid' : outcome,
    reason: digest.reason ?? 'a run had no verdict',
    bugs: listDigestBugsAndDoubts(digest),
    isComplete: digest.isCheckedInFull === true,
    missedRaces: digest.untried?.[getObligationId(raceDetection)],
    hasGap: hasOtherDoubt || (gap !== undefined && gap !== 'incomplete-run'),
  };
}

/**
 * A pool of clusters keeps a run only if it is asked to before `onResult` returns. Resolves with undefined if
 * the campaign ends before the failure has been repeated.
 */
async function keepSuspect(
  { key, combination, scope }: RegressionTest,
  {
    plan,
    digest,
    searchedRuns,
  }: { readonly plan: Plan; readonly digest: Digest; readonly searchedRuns: number },
  { pool, store, onUnconfirmed }: RegressionContext,
): Promise<RegressionLine['suspect']> {
  const save = store === undefined ? undefined : { store, facts: { searchedRuns } };
  const run = { combination: combination.index, seed: plan.seed, wallMs: 0 };
  const command = formatRunCommand(plan, scope.system);
  const isSaved = save !== undefined && digest.gap !== 'hang';
  if (needsRepetition(digest))
    onUnconfirmed({ ...createResultLine(run, digest), test: { key, command } });
  const kept =
    needsRepetition(digest) && pool.confirm !== undefined
      ? await pool.confirm(plan, digest, save)
      : { digest, saved: isSaved ? await pool.save(plan, save) : undefined };
  return (
    kept && { line: createResultLine(run, kept.digest), command, path: kept.saved?.path ?? null }
  );
}
