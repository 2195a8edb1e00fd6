import { basename, dirname } from 'node:path';
import { isInUse } from '../../../commands/shared/directory-owner.ts';
import { messageOf } from '../../../core/message-of.ts';
import { type ResultKind, detectKind } from '../../../results/kinds.ts';
import { type EntrySummary, describeResult, noSummary } from './describe-result.ts';

/** A result directory, for the list and for its page. Its strings are untrusted. */
export interface Entry extends EntrySummary {
  readonly kind: ResultKind;
  readonly name: string;
  readonly timestamp: string;
  /** ISO 8601. Falls back to the timestamp in the directory's name. */
  readonly startedAt: string;
  /**
   * It is `running` for as long as the process that writes it lives, which includes the time for its
   * reports. `broken` means that its reader has rejected it.
   */
  readonly state: 'finished' | 'running' | 'unfinished' | 'broken';
}

/** Reads a result directory. Never throws. Returns `null` if it is not a dtest result. */
export async function readEntry(path: string): Promise<Entry | null> {
  const kind = detectKind(path);
  if (kind === undefined) return null;
  // The owner is asked first. If it ends in between, the files are then complete.
  const isRunning = await isInUse(path);
  const named = { kind, name: basename(dirname(path)), timestamp: basename(path) };
  const finish = (summary: EntrySummary, state: Entry['state']): Entry => ({
    ...named,
    ...summary,
    startedAt: parseStartTime(summary.startedAt, named.timestamp),
    // A resumed campaign still has the verdict of its first part.
    ...(isRunning ? { state: 'running', valid: null, reason: '' } : { state }),
  });
  try {
    const summary = await describeResult(kind, path);
    return finish(summary, summary.valid === null ? 'unfinished' : 'finished');
  } catch (error) {
    return finish({ ...noSummary, reason: messageOf(error) }, 'broken');
  }
}

function parseStartTime(saved: string, timestamp: string): string {
  const [date = '', time = ''] = timestamp.split('T');
  const texts = [saved, `${date}T${time.slice(0, 8).replaceAll('-', ':')}Z`];
  const timeMs = texts.map((text) => Date.parse(text)).find(Number.isFinite);
  return new Date(timeMs ?? 0).toISOString();
}
