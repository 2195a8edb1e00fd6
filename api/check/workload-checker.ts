import { existsSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import type { Results } from '../../core/run/run.ts';
import { type Verdict, mergeValidity } from '../../core/verdict/verdict.ts';
import { historyFile, planFile, readJson, resultsFile } from '../../results/run-directory.ts';
import { isOfFinishedRun, isUnfoundedVerdict } from '../../results/saved-results.ts';
import type { PortablePlan } from '../saved-data/saved-paths.ts';
import type { CheckerSelection } from '../../histories/check/choose-checker.ts';

/** The verdict of the run that recorded a history. It also depends on logs, crashes and the effect of faults. */
export type RunOutcome = Pick<Results, 'valid' | 'reason'>;

/** Adds the checker of the saved run to which a history belongs, unless the user chose a checker or a model. */
export async function withSavedRunChecker(
  historyPath: string,
  selection: CheckerSelection,
  system?: string,
): Promise<CheckerSelection> {
  if (selection.checkers.length > 0 || selection.model !== undefined) return selection;
  const isOfRun = [historyFile, 'shrunk.jsonl'].includes(getUncompressedName(historyPath));
  const saved = isOfRun ? await readPlanBeside(historyPath) : null;
  if (saved === null) return selection;
  // Loading every workload and system would slow down the check of other files.
  const { createPlannedChecker } = await import('./planned-checker.ts');
  const directory = resolve(dirname(historyPath));
  const savedRun = await createPlannedChecker(saved, {
    directory,
    system,
    options: selection.options,
  });
  return savedRun === null ? selection : { ...selection, savedRun };
}

/**
 * Adds the verdict of the run that recorded a history. If it is worse than the history's own, the summary says so,
 * which every output shows. The history of an aborted run is incomplete, so it is never valid.
 */
export async function withRunOutcome<
  File extends { readonly file: string; readonly verdict: Verdict },
>(checked: File): Promise<File & { readonly run?: RunOutcome }> {
  const { file, verdict } = checked;
  if (getUncompressedName(file) !== historyFile) return checked;
  if ((await readPlanBeside(file)) === null) return checked;
  const results = await readBeside<Results>(file, resultsFile);
  const savedOutcome = toRunOutcome(results);
  const run = savedOutcome ?? noOutcome;
  if (mergeValidity([verdict.valid, run.valid]) === verdict.valid) return { ...checked, run };
  const summary = `${verdict.summary}; but the run itself was ${run.valid.toUpperCase()}: ${run.reason}`;
  const isFinished = savedOutcome !== null && isOfFinishedRun(results);
  const valid = isFinished ? verdict.valid : 'unknown';
  return { ...checked, run, verdict: { ...verdict, valid, summary } };
}

const noOutcome: RunOutcome = {
  valid: 'unknown',
  reason: `it ended without a verdict, or its ${resultsFile} is unreadable`,
};

function toRunOutcome(results: Partial<Results>): RunOutcome | null {
  const { valid, reason } = results;
  if (valid === undefined || reason === undefined || isUnfoundedVerdict(results)) return null;
  return { valid, reason };
}

async function readPlanBeside(historyPath: string): Promise<PortablePlan | null> {
  const saved = await readBeside<PortablePlan>(historyPath, planFile);
  return typeof saved.plan?.workload === 'string' ? (saved as PortablePlan) : null;
}

/** A file that is missing or damaged reads as an empty object. */
async function readBeside<Content>(historyPath: string, name: string): Promise<Partial<Content>> {
  const path = join(dirname(historyPath), name);
  return (existsSync(path) ? await readJson(path).catch(() => null) : null) ?? {};
}

function getUncompressedName(path: string): string {
  return basename(path, '.gz');
}
