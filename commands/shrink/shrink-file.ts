import { join, parse } from 'node:path';
import { getFailureSignature } from '../../diagnosis/findings.ts';
import { openSource } from '../../histories/check/history-source.ts';
import { ensureOrdered } from '../../histories/check/in-order.ts';
import { checkHistory } from '../../histories/check/check-history.ts';
import { openSourceHistory, resolveCheckerRequest } from '../check/check-source.ts';
import { type HistoryFileOptions, createSettings } from '../check/settings.ts';
import { UsageError } from '../../core/failure.ts';
import { isFile } from '../../results/kinds.ts';
import type { ShrinkWork } from './failed-run.ts';
import { type ShrunkHistory, shrinkFailingHistory } from './shrink-history.ts';
import { checkAndReview } from '../../histories/review/review-reading.ts';

/** Shrinks a history file in any supported format, and writes the result beside it. */
export async function shrinkFile(
  file: string,
  options: HistoryFileOptions,
  work: ShrinkWork,
): Promise<ShrunkHistory> {
  const settings = await createSettings({ ...options, system: work.system });
  await using source = await openSource(file);
  const selection = await resolveCheckerRequest(source, settings);
  const opened = await openSourceHistory(source, settings, selection);
  const request = {
    selection,
    budget: {},
    stream: false,
    signal: work.signal ?? new AbortController().signal,
    onProgress: () => undefined,
  };
  const reviewed = await checkAndReview(opened, request);
  // The review's evidence may belong to another reading than the one that is shrunk.
  const { chosen, verdict } =
    reviewed.verdict.valid === 'invalid' ? await checkHistory(opened, request) : reviewed;
  const signature = getFailureSignature(verdict);
  if (chosen === null || signature === null) {
    throw new UsageError(
      `expected a history that is invalid, but ${file} is ${verdict.valid}: ${verdict.summary}`,
    );
  }
  const events = [...ensureOrdered(opened).events()];
  const failing = {
    name: file,
    history: { events: () => events },
    checker: chosen.checker,
    signature,
  };
  return await shrinkFailingHistory(failing, toShrunkPath(file), work);
}

/** `logs/history.edn.gz` becomes `logs/history.shrunk.jsonl`, and so does the directory `logs`. */
function toShrunkPath(file: string): string {
  if (!isFile(file)) return join(file, 'history.shrunk.jsonl');
  const { dir, name } = parse(file.replace(/\.gz$/u, ''));
  return join(dir, `${name}.shrunk.jsonl`);
}
