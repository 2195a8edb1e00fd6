import { setImmediate } from 'node:timers/promises';
import type { History } from '../../core/history/history.ts';
import { type Validity, mergeValidity } from '../../core/verdict/verdict.ts';
import { UsageError, messageOf } from '../../core/failure.ts';
import type { ProgressOptions } from '../../plan/options/progress-options.ts';
import { checkResponsively, createStoppedResult } from './choose-process.ts';
import { createCheckProcess } from './check-process.ts';
import { type CheckedFile, openSourceHistory, resolveCheckerRequest } from './check-source.ts';
import { isInputError } from '../../histories/check/input-errors.ts';
import { type FileContext, type Session, type SourceOpener, startFile } from './file-context.ts';
import {
  inMemoryName,
  createEventSource,
  joinFiles,
  openSource,
  standardInput,
} from '../../histories/check/history-source.ts';
import { ensureOrdered } from '../../histories/check/in-order.ts';
import type { CheckStep } from '../../histories/check/check-request.ts';
import type { OpenedHistory } from '../../histories/check/opened-history.ts';
import { type HistoryOptions, createSettings } from './settings.ts';
import { reviewSeparateFiles } from './split-history.ts';
import { withRunOutcome } from './workload-checker.ts';

/** The options of `check`: the flags of `dtest check` in camel case, and progress callbacks. */
export interface CheckOptions extends HistoryOptions, ProgressOptions<CheckStep> {
  /** History files or run directories; `-` is standard input. */
  readonly files?: string | readonly string[];
  /**
   * An in-memory history to check instead of `files`: one object per event, as in a JSON Lines
   * file.
   */
  readonly events?: Iterable<object>;
  /**
   * Called with each file's verdict and history, in order. The history is readable until the
   * returned promise settles.
   */
  readonly onChecked?: (checked: CheckedFile, history: History) => Promise<void> | void;
}

/** A file that has no verdict because it could not be read. */
export interface UnreadableFile {
  readonly file: string;
  readonly error: string;
}

/** The result of `check`. */
export interface CheckResult {
  /**
   * The combined verdict of all files. A file that was unreadable or skipped counts as `unknown`.
   */
  readonly valid: Validity;
  /** The summary of the first file that has that verdict, or why it could not be read. */
  readonly reason: string;
  /**
   * The results in argument order. After an abort, the last entry is the file that was being
   * checked.
   */
  readonly files: readonly (CheckedFile | UnreadableFile)[];
}

/**
 * Checks each history separately. If the only history is unreadable, it rejects. With several
 * histories, it reports the unreadable ones in the result and checks the others. A string is the path of one.
 */
export async function check(input: CheckOptions | string): Promise<CheckResult> {
  const { onChecked, ...call }: CheckOptions = typeof input === 'string' ? { files: input } : input;
  return await checkEach(call, async (checked, { source, settings }) => {
    if (onChecked === undefined) return;
    const selection = await resolveCheckerRequest(source, settings);
    const history = await openSourceHistory(source, settings, selection);
    let ordered: OpenedHistory | undefined;
    await onChecked(checked, { events: () => (ordered ??= ensureOrdered(history)).events() });
  });
}

/** Evidence costs more than the verdict of a small history, and few readers scroll past this many. */
const maxExplainedFiles = 5;

/**
 * Like `check`, for a reader at a terminal. After the first few invalid files, those that are quick
 * to check again get no evidence.
 */
export function checkBriefly(call: Omit<CheckOptions, 'onChecked'>): Promise<CheckResult> {
  return checkEach(call, () => Promise.resolve(), maxExplainedFiles);
}

/**
 * Checks each history separately, and calls `afterCheck` with its result while the file is still
 * open and its time limit is running.
 */
export async function checkEach(
  call: Omit<CheckOptions, 'onChecked'>,
  afterCheck: CheckState['afterCheck'],
  maxExplained = Infinity,
): Promise<CheckResult> {
  const { files = [], events, signal, onProgress, onNote: _, ...options } = call;
  const names = typeof files === 'string' ? [files] : files;
  if ((names.length === 0) === (events === undefined)) {
    throw new UsageError('expected files or events to check, and not both');
  }
  const settings = await createSettings(options);
  await using subprocess = createCheckProcess();
  const work: CheckState = {
    subprocess,
    settings,
    signal: signal ?? new AbortController().signal,
    onProgress: onProgress ?? (() => undefined),
    afterCheck,
  };
  if (events !== undefined) {
    return combineResults(1, [
      await checkOne(inMemoryName, (stop) => createEventSource(events, stop), work),
    ]);
  }
  const found: (CheckedFile | UnreadableFile)[] = [];
  let invalidFiles = 0;
  for (const name of names) {
    // A small file is checked without a turn of the event loop, which delivers signals.
    if (found.length > 0) await setImmediate();
    if (work.signal.aborted) break;
    try {
      // Standard input cannot be checked again.
      const omitsEvidence = invalidFiles >= maxExplained && name !== '-';
      const checked = await checkOne(name, (stop) => openSource(name, stop), {
        ...work,
        omitsEvidence,
      });
      if (checked.verdict.valid === 'invalid') invalidFiles++;
      found.push(checked);
    } catch (error) {
      if (names.length === 1 || !isInputError(error)) throw error;
      found.push({ file: name, error: messageOf(error) });
    }
  }
  if (work.signal.aborted || !found.every((file) => 'verdict' in file))
    return combineResults(names.length, found);
  return combineResults(
    names.length,
    await reviewSeparateFiles(found, () => checkJoined(found, work)),
  );
}

/** The joined file takes the name of the first, whose extension may determine the format. */
function checkJoined(files: readonly CheckedFile[], work: CheckState): Promise<CheckedFile> {
  const paths = files.map(({ file }) => file);
  const [name = ''] = paths;
  return checkOne(name, (stop) => joinFiles(name, paths, stop), {
    ...work,
    afterCheck: () => Promise.resolve(),
  });
}

function combineResults(wanted: number, files: CheckResult['files']): CheckResult {
  const verdicts = files.flatMap((file) => ('verdict' in file ? [file.verdict.valid] : []));
  const isComplete = verdicts.length === wanted;
  const valid = mergeValidity(isComplete ? verdicts : [...verdicts, 'unknown']);
  const [reason = 'the check ended before its last file'] = files.flatMap((file) => {
    if ('error' in file) return valid === 'unknown' ? file.error : [];
    const name = wanted > 1 ? `${file.file}: ` : '';
    return file.verdict.valid === valid ? `${name}${file.verdict.summary}` : [];
  });
  return { valid, reason, files };
}

interface CheckState extends Session {
  readonly onProgress: (step: CheckStep) => void;
  readonly omitsEvidence?: boolean;
  readonly afterCheck: (checked: CheckedFile, context: FileContext) => Promise<void>;
}

async function checkOne(file: string, open: SourceOpener, work: CheckState): Promise<CheckedFile> {
  const { settings, subprocess, onProgress, afterCheck, omitsEvidence = false } = work;
  await using started = await startFile(open, work);
  const { source, signal, startMs } = started;
  if (source === null) {
    const name = file === '-' ? standardInput : file;
    const stopped = createStoppedResult(name, settings, signal, null);
    return { ...stopped, tookMs: Math.round(performance.now() - startMs) };
  }
  const found = await checkResponsively(
    source,
    settings,
    { signal, onProgress, omitsEvidence },
    subprocess,
  );
  const checked = await withRunOutcome(found, settings);
  await afterCheck(checked, { source, settings, signal, subprocess });
  return checked;
}
