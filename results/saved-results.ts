import type { Results } from '../core/run/run.ts';

/** Why a run has no verdict of its own. Every version of `report` has put this in `reason`. */
export const abortedReason = 'dtest itself was killed before the end';

/**
 * Whether the content of `results.json` is the verdict of a run that finished. Otherwise `report`
 * derived it from the history of an aborted run, and earlier versions may have called that valid.
 */
export function isOfFinishedRun({ isAborted, reason }: Partial<Results>): boolean {
  return isAborted !== true && !(typeof reason === 'string' && reason.includes(abortedReason));
}

/** Whether an earlier version saved a valid verdict for an aborted run. It must be disregarded. */
export function isUnfoundedVerdict(results: Partial<Results>): boolean {
  return results.valid === 'valid' && !isOfFinishedRun(results);
}
