import { UsageError } from '../../core/failure.ts';
import { BugTally } from './bugs/bug-tally.ts';
import type { RegressionLine } from './bugs/regressions.ts';
import type { CampaignScope } from './bugs/scopes.ts';
import type { Planner } from './combinations.ts';
import type { Digest } from './digest.ts';
import { type FailureGroups, createFailureGroups } from './failure-groups.ts';
import { type RunOrder, type RunId, createRunOrder } from './run-order.ts';
import type { ResultLine } from './result-line.ts';
import type { RunPool } from './pool.ts';
import type { SavedCampaign, SavedLine } from './campaign-directory.ts';
import type { SeedRange } from './seeds.ts';
import { Tally } from './tally.ts';
import { UnconfirmedFailures } from './unconfirmed.ts';

/** The set of completed runs. */
export interface CompletedRuns {
  has(run: RunId): boolean;
  add(run: RunId): void;
}

/** The accumulated results of a campaign. Empty for a new one. */
export interface SavedProgress {
  readonly tally: Tally;
  readonly groups: FailureGroups;
  readonly bugs: BugTally;
  readonly unconfirmed: UnconfirmedFailures;
  /** The regression tests that have finished, by key. */
  readonly regressions: Map<string, RegressionLine>;
  readonly done: CompletedRuns;
  /** The sum of the wall-clock durations of all runs. */
  readonly wallMs: number;
  /** The first repeatable run of every combination. */
  readonly firsts: readonly ResultLine[];
}

/** Rebuilds the progress of a campaign from its saved results, counting each run once. */
export function restoreProgress(
  { lines, saved, regressions, unconfirmed: seen }: Omit<SavedCampaign, 'path' | 'plan'>,
  seeds: readonly SeedRange[],
  scopes: readonly CampaignScope[],
): SavedProgress {
  const combinations = scopes.flatMap((scope) => scope.combinations).length;
  const done = createCompletedRuns(createRunOrder(seeds, combinations));
  const bugs = new BugTally(scopes);
  const tally = new Tally();
  const groups = createFailureGroups();
  const firsts = new Map<number, ResultLine>();
  const savedRuns = new Map<string, SavedLine>();
  const shortenedReasons = new Map<string, string | undefined>();
  for (const each of saved) {
    if (each.shortened !== undefined) shortenedReasons.set(each.path, each.shortened.reason);
    if (each.replacesWhole === true) bugs.markWholeRemoved(each);
    if (each.shortened === undefined) savedRuns.set(runKey(each), each);
    else bugs.markShortened(each, each.shortened, each.path);
  }
  const unconfirmed = new UnconfirmedFailures();
  for (const line of seen) unconfirmed.add(line);
  const shortenedLines = new Map<string, ResultLine>();
  let wallMs = 0;
  for (const line of lines) {
    const { combination } = line;
    if (done.has(line)) continue;
    done.add(line);
    unconfirmed.settleRun(line);
    tally.add(line, bugs.isConclusive(line));
    groups.add(line);
    bugs.add(line);
    const { path, hasDiffered } = savedRuns.get(runKey(line)) ?? {};
    if (hasDiffered === true) tally.addUnrepeatedRun();
    else if (path !== undefined) {
      if (shortenedReasons.has(path)) shortenedLines.set(path, line);
      else groups.saved(line, path);
      bugs.markSaved(line, path);
    }
    if (line.gap === undefined && !firsts.has(combination)) firsts.set(combination, line);
    wallMs += line.wallMs;
  }
  // Each shard has shortened a run of its own, but one machine would have kept only the example of each bug.
  for (const [, path] of bugs.listGroups().flatMap((group) => group.saved.slice(0, 1))) {
    const line = shortenedLines.get(path);
    if (line !== undefined) groups.saved(line, path, shortenedReasons.get(path));
  }
  const progress = {
    tally,
    groups,
    bugs,
    unconfirmed,
    regressions: new Map<string, RegressionLine>(),
  };
  for (const line of regressions) addRegression(progress, line);
  return { ...progress, done, wallMs, firsts: [...firsts.values()] };
}

/** Records the result of a regression test, and the bugs that it met. */
export function addRegression(
  { bugs, regressions, unconfirmed }: Pick<SavedProgress, 'bugs' | 'regressions' | 'unconfirmed'>,
  line: RegressionLine,
): void {
  regressions.set(line.key, line);
  unconfirmed.settleTest(line.key);
  const { suspect } = line;
  if (suspect !== undefined) bugs.addRegressionRun(line.key, suspect);
}

function runKey({ combination, seed }: RunId) {
  return `${combination} ${seed}`;
}

function createCompletedRuns({ count, positionOf }: RunOrder): CompletedRuns {
  const isDone = new Uint8Array(count);
  return {
    has: (run) => isDone[positionOf(run)] === 1,
    add(run) {
      isDone[positionOf(run)] = 1;
    },
  };
}

/** Number of combinations that are rerun before a campaign resumes. */
const maxReruns = 8;

/**
 * Reruns the first seed of some combinations, and throws if a result differs. The version number
 * does not prove that the code is unchanged, and results of different code must not be mixed.
 */
export async function assertReproducible(
  { firsts }: SavedProgress,
  planners: readonly Planner[],
  pool: RunPool,
): Promise<void> {
  const jobs = firsts.slice(0, maxReruns).flatMap((line) => {
    const plan = planners[line.combination]?.planFor(line.seed);
    return plan === undefined ? [] : [{ line, plan }];
  });
  await pool.simulateAll(jobs, {
    onResult({ line, plan }, digest) {
      const was = formatFingerprint(line);
      const is = formatFingerprint(digest);
      if (was === is) return;
      throw new UsageError(
        `expected seed ${line.seed} of ${plan.workload} on ${plan.system} to have the same result as before (${was}), got ${is}; dtest or its systems have changed since, so start a new campaign`,
      );
    },
  });
}

/** Formats a run's outcome and counts, to compare two executions of the same seed. */
export function formatFingerprint({ outcome, ok, fail, info, events, checksum }: Digest): string {
  const counts = `${outcome}, ${ok} ok, ${fail} fail, ${info} info, ${events} events`;
  return checksum === undefined ? counts : `${counts}, checksum ${checksum}`;
}
