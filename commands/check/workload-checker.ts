import { basename, dirname, resolve } from 'node:path';
import { UsageError } from '../../core/failure.ts';
import type { Results } from '../../core/run/run.ts';
import { type Verdict, mergeValidity } from '../../core/verdict/verdict.ts';
import { historyFile, resultsFile } from '../../results/run-directory.ts';
import type { PortablePlan } from '../shared/saved-data/saved-paths.ts';
import type { CheckerSelection } from '../../histories/check/choose-checker.ts';
import type { PlainSource } from '../../histories/check/history-source.ts';
import { readTestRecord } from '../../histories/formats/test-record.ts';
import { readResults } from '../shared/readers/read-results.ts';
import { readTest } from '../shared/readers/read-test.ts';

/** The verdict of the run that recorded a history. It also depends on logs, crashes and the effect of faults. */
export type RunOutcome = Pick<Results, 'valid' | 'reason'>;

/** Adds the checker of the run that recorded a history, unless the user chose a checker or a model. */
export async function withSavedRunChecker(
  source: PlainSource,
  selection: CheckerSelection,
  system?: string,
): Promise<CheckerSelection> {
  if (selection.checkers.length > 0 || selection.model !== undefined) return selection;
  const isOfRun = [historyFile, 'shrunk.jsonl'].includes(getUncompressedName(source.name));
  const beside = isOfRun ? await readPlanBeside(source.name) : null;
  const saved = beside ?? readTestRecord(source);
  if (saved === null) return selection;
  // Loading every system would slow down the check of other files.
  const { createPlannedChecker } = await import('./planned-checker.ts');
  const savedRun = await createPlannedChecker(saved, {
    directory: beside === null ? undefined : resolve(dirname(source.name)),
    file: source.path,
    system,
    options: selection.options,
  });
  return savedRun === null ? selection : { ...selection, savedRun };
}

/**
 * Adds the verdict of the run that recorded a history. If it is worse than the history's own, it becomes
 * the verdict. Flags that choose another checker or guarantee replace only the run's check of its history.
 */
export async function withRunOutcome<
  File extends { readonly file: string; readonly verdict: Verdict },
>(checked: File, flags: CheckerFlags): Promise<File & { readonly run?: RunOutcome }> {
  const { file, verdict } = checked;
  if (getUncompressedName(file) !== historyFile) return checked;
  const saved = await readPlanBeside(file);
  if (saved === null) return checked;
  const results = await readResults(dirname(file)).catch(() => undefined);
  const run = results === undefined ? noOutcome : { valid: results.valid, reason: results.reason };
  const replaced = results && (await nameReplacedChecker(file, saved, flags));
  const binding = results && replaced !== undefined ? judgeWithout(replaced, results) : run;
  const valid = mergeValidity([verdict.valid, binding.valid]);
  if (valid === verdict.valid) return { ...checked, run };
  const summary = `the run was ${valid.toUpperCase()}: ${binding.reason}; its history alone is ${verdict.valid}: ${verdict.summary}`;
  return { ...checked, run, verdict: { checker: 'run', valid, summary, parts: [verdict] } };
}

/** The settings of a check that can ask another question than the run did. */
interface CheckerFlags {
  readonly checkers: readonly string[];
  readonly model: unknown;
  readonly ofCheckers: CheckerSelection['options'];
  readonly options: { readonly system?: string | undefined };
}

/** Resolves with the name of the run's checker, if flags have replaced it and it can be loaded. */
async function nameReplacedChecker(
  historyPath: string,
  saved: PortablePlan,
  { checkers, model, ofCheckers, options: { system } }: CheckerFlags,
): Promise<string | undefined> {
  const isReplaced =
    checkers.length > 0 || model !== undefined || Object.keys(ofCheckers).length > 0;
  if (!isReplaced) return undefined;
  const { createPlannedChecker } = await import('./planned-checker.ts');
  const directory = resolve(dirname(historyPath));
  try {
    return (
      await createPlannedChecker(saved, { directory, file: historyPath, system, options: {} })
    )?.checker.name;
  } catch (error) {
    if (error instanceof UsageError) return undefined;
    throw error;
  }
}

/** Returns the verdict that the other checks of a run give, such as those of its crashes and logs. */
function judgeWithout(checker: string, run: Results): RunOutcome {
  const others = run.verdict.parts?.filter((part) => part.checker !== checker);
  if (others === undefined) return run;
  const valid = mergeValidity(others.map((part) => part.valid));
  return { valid, reason: others.find((part) => part.valid === valid)?.summary ?? run.reason };
}

const noOutcome: RunOutcome = {
  valid: 'unknown',
  reason: `it ended without a verdict, or its ${resultsFile} is unreadable`,
};

function readPlanBeside(historyPath: string): Promise<PortablePlan | null> {
  return readTest(dirname(historyPath)).catch(() => null);
}

function getUncompressedName(path: string): string {
  return basename(path, '.gz');
}
