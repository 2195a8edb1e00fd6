import { isKnown } from '../../api/bugs/project-bugs.ts';
import { type SeedPlanner, createSeedPlanner, withSettings } from '../../api/bugs/seed-plan.ts';
import { formatRunCommand } from '../../api/plan/command-line.ts';
import { loadParts } from '../../api/registry/parts.ts';
import { assertValuesTrusted, queueOrigin } from '../../api/saved-data/trust.ts';
import { UsageError } from '../../core/failure.ts';
import { rngOf } from '../../core/math/rng.ts';
import type { Plan } from '../../core/run/run.ts';
import { describeHidingBug, findHidingBug } from '../../diagnosis/bugs/run-bugs.ts';
import { findCommonestReason } from '../../diagnosis/failure-kind.ts';
import { type Digest, listDigestBugs } from '../digest.ts';
import type { RunPool } from '../simulator-pool.ts';
import type { Confirmation } from '../thread.ts';
import type { RegressionLine, RegressionTest } from './regressions.ts';

export interface RegressionContext {
  readonly pool: RunPool;
  /** The campaign's first seed. A nightly campaign with new seeds thus gets new ones here too. */
  readonly firstSeed: number;
  /** Where to save a run with a finding. Absent with `--save 0`. */
  readonly store: string | undefined;
  readonly trustValues: boolean;
  readonly signal: AbortSignal;
  readonly onPass: (passes: number) => void;
}

/** Some runs are inconclusive. If nearly all do, the plan no longer suits the system. */
const maxRunsPerPass = 10;

/** Runs the plan of a fixed bug. Resolves with undefined if the signal ended the test first. */
export async function runRegressionTest(
  test: RegressionTest,
  context: RegressionContext,
): Promise<RegressionLine | undefined> {
  const { key, needed, file } = test;
  const { pool, signal } = context;
  const planFor = await createPlanner(test, context);
  const base = rngOf(context.firstSeed, 'regression').int(0, 2 ** 31);
  let passes = 0;
  let started = 0;
  const inconclusive: string[] = [];
  let suspect: Promise<RegressionLine['suspect']> | undefined;
  const hasWork = (): boolean =>
    suspect === undefined &&
    passes < needed &&
    started < maxRunsPerPass * needed &&
    !signal.aborted;
  function* listJobs(count: number): Generator<{ readonly plan: Plan }> {
    // If the fix was simply reverted, the remembered seed fails at once.
    for (let job = 0; job < count && hasWork(); job++)
      yield { plan: planFor(started++ === 0 ? (file.plan.seed ?? base) : base + started) };
  }
  while (hasWork()) {
    await pool.simulateAll(listJobs(needed - passes), {
      signal,
      onResult({ plan }, digest) {
        const whyInconclusive = explainInconclusive(digest, test);
        if (isSuspect(digest, test))
          suspect ??= keepSuspect(test, { plan, digest, searchedRuns: passes }, context);
        else if (whyInconclusive === undefined) context.onPass(++passes);
        else inconclusive.push(whyInconclusive);
        return suspect;
      },
    });
  }
  const found = await suspect;
  if (found !== undefined) return { key, passes, suspect: found };
  if (passes >= needed) return { key, passes };
  return signal.aborted
    ? undefined
    : { key, passes, whyInconclusive: findCommonestReason(inconclusive) };
}

async function createPlanner(
  { file, combination }: RegressionTest,
  { trustValues, signal }: RegressionContext,
): Promise<SeedPlanner> {
  try {
    const parts = await loadParts({
      ...combination.planner.planFor(0),
      workload: file.plan.workload,
    });
    // These are the bug's settings too, but with their secrets.
    const set = [combination.plan.flags.set ?? []].flat().map(String);
    const planFor = await createSeedPlanner(withSettings(file.plan.flags, set), parts, { signal });
    assertValuesTrusted(planFor(0), parts.system, { origin: queueOrigin, trustValues, set });
    return planFor;
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    throw new UsageError(
      `the plan in ${file.path} cannot run, so correct or remove it: ${error.message}`,
    );
  }
}

/** Whether a run has a bug that is not known, or might have had one. */
function isSuspect(digest: Digest, { scope }: RegressionTest): boolean {
  return (
    digest.gap !== undefined ||
    listDigestBugs(digest).some((bug) => !isKnown(scope.remembered, bug)) ||
    digest.otherFindings?.some(({ status }) => status === 'doubt') === true
  );
}

/** Says why a run is no evidence that the bug is still fixed, or returns undefined if it is. */
function explainInconclusive(digest: Digest, { file }: RegressionTest): string | undefined {
  if (digest.outcome === 'unknown') return digest.reason ?? 'a run had no verdict';
  const isComplete = digest.isCheckedInFull === true;
  const hiding = findHidingBug(file, { bugs: listDigestBugs(digest), isComplete });
  return hiding && describeHidingBug(hiding);
}

/** A pool of clusters keeps a run only if it is asked to before `onResult` returns. */
async function keepSuspect(
  { combination, scope }: RegressionTest,
  {
    plan,
    digest,
    searchedRuns,
  }: { readonly plan: Plan; readonly digest: Digest; readonly searchedRuns: number },
  { pool, store }: RegressionContext,
): Promise<RegressionLine['suspect']> {
  const save = store === undefined ? undefined : { store, facts: { searchedRuns } };
  const needsRepetition = digest.outcome === 'invalid' && digest.firstRun !== undefined;
  const isSaved = save !== undefined && digest.gap !== 'hang';
  const kept: Confirmation =
    needsRepetition && pool.confirm !== undefined
      ? await pool.confirm(plan, digest, save)
      : { digest, saved: isSaved ? await pool.save(plan, save) : undefined };
  const { firstRun: _, ...rest } = kept.digest;
  return {
    line: { combination: combination.index, seed: plan.seed, ...rest, wallMs: 0 },
    command: formatRunCommand(plan, scope.system),
    path: kept.saved?.path ?? null,
  };
}
