import { getLeadingFinding } from '../../diagnosis/findings.ts';
import { UsageError } from '../../core/failure.ts';
import { validateOptions } from '../../plan/options/accept.ts';
import type { Given } from '../../core/options/option.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { type HistoryFileOptions, rejectHistoryFileOptions } from '../check/settings.ts';
import { getLeadingBugNumber, parseBugAddress, selectBug } from '../shared/bugs/saved-bug.ts';
import { isHistoryFile } from '../shared/runs/history-file.ts';
import { openRun } from '../shared/runs/open-run.ts';
import type { ProgressOptions } from '../../plan/options/progress-options.ts';
import type { FailedRun, ShrinkStep } from './failed-run.ts';
import { shrinkOptions } from './options.ts';
import { shrinkFile } from './shrink-file.ts';
import { type ShrunkHistory, shrinkHistory } from './shrink-history.ts';
import { type ShrunkRun, shrinkPlan } from './shrink-plan.ts';

/** The options of `shrink`: the flags of `dtest shrink` in camel case, and progress callbacks. */
export interface ShrinkOptions
  extends Given<typeof shrinkOptions>, HistoryFileOptions, ProgressOptions<ShrinkStep> {
  /**
   * A failed run (its directory, its name or `latest`), or a history file in any format that
   * `check` reads. Add `#2` for the second bug of a simulated run. Default: `latest`.
   */
  readonly run?: string;
}

/**
 * Shrinks a failed run to a smaller one that fails in the same way. A simulated run is rerun with
 * fewer operations and faults. Of other runs only the history is shrunk, unless `rerun` is set.
 */
export async function shrink(call: ShrinkOptions = {}): Promise<ShrunkRun | ShrunkHistory> {
  const { run = 'latest', signal, onProgress, onNote, ...given } = call;
  const { rerun, budget, system, set, context, helperImage, trustValues, store, ...ofFile } = given;
  const own = { rerun, budget, system, set, context, helperImage, trustValues, store };
  const options = validateOptions(shrinkOptions, own);
  const work = { ...options, signal, onProgress, onNote };
  if (options.rerun && isHistoryFile(run)) {
    throw new UsageError(
      `expected a saved run for --rerun, got the history ${run}; dtest replay makes a run of it`,
    );
  }
  if (isHistoryFile(run)) return shrinkFile(run, ofFile, work);
  rejectHistoryFileOptions(ofFile, run);
  const failed = await openFailed(run, options.store);
  const { world } = failed.test.plan;
  if (options.rerun && !worldTraits[world].startsNodes && system === undefined) {
    throw new UsageError(
      'expected --system FILE, because --rerun would write to an existing cluster and inject faults many times; name its file as for dtest run',
    );
  }
  return options.rerun || worldTraits[world].isDeterministic || failed.bug.cause?.reproduction
    ? shrinkPlan(failed, work)
    : shrinkHistory(failed, work);
}

async function openFailed(run: string, store: string): Promise<FailedRun> {
  const { run: name, bugNumber } = parseBugAddress(store, run);
  const saved = await openRun(store, name);
  const { results, directory } = saved;
  if (results === undefined) {
    throw new UsageError(
      `expected a run with a verdict in ${directory.path}, got one that was aborted; dtest report checks it`,
    );
  }
  const bug = selectBug(saved, bugNumber);
  if (bug === undefined) {
    throw new UsageError(
      `expected a run that failed, got one that is ${results.valid}: there is nothing to shrink in ${directory.path}`,
    );
  }
  const leadingNumber = getLeadingBugNumber(saved);
  if ((bugNumber ?? leadingNumber) === leadingNumber) {
    const signature = getLeadingFinding(results)?.signature ?? bug.identity.failure;
    return { ...saved, results, bug, bugNumber: leadingNumber, signature };
  }
  if (!worldTraits[saved.test.plan.world].isDeterministic) {
    throw new UsageError(
      `expected a simulated run for #${String(bugNumber)}, because on a real cluster only the failure in the verdict can be shrunk; leave out the number`,
    );
  }
  const signature = bug.cause?.violation.signature ?? bug.identity.failure;
  return { ...saved, results, bug, bugNumber: Number(bugNumber), signature };
}
