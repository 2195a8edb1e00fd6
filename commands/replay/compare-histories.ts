import { join } from 'node:path';
import { splitLines } from '../../histories/formats/lines.ts';
import { beginsWithTestRecord } from '../../histories/formats/test-record.ts';
import { textChunks } from '../../results/lines.ts';
import { historyFile } from '../../results/run-directory.ts';

export interface HistoryComparison {
  readonly isSame: boolean;
  readonly note: string;
}

/**
 * Compares the histories of two runs byte for byte and describes the result in one line. Failure
 * reasons are ignored if the saved history has none.
 */
export function compareHistories(saved: string, replayed: string): HistoryComparison {
  const mine = readHistoryLines(saved);
  let lacksReasons = false;
  for (const line of readHistoryLines(replayed)) {
    const other = mine.next();
    if (other.done === true) return describeDifference(line.number);
    if (other.value.text === line.text) continue;
    if (other.value.text !== withoutReason(line.text)) return describeDifference(line.number);
    lacksReasons = true;
  }
  const left = mine.next();
  if (left.done !== true) return describeDifference(left.value.number);
  const note = lacksReasons
    ? 'the same history, except for the reasons of failures, which the saved history does not have'
    : 'the same history, byte for byte';
  return { isSame: true, note };
}

function withoutReason(line: string): string {
  const { reason: _, ...event } = JSON.parse(line) as { readonly reason?: unknown };
  return JSON.stringify(event);
}

/** The record of the test is left out, since a history may lack it, and an edit may change only it. */
function* readHistoryLines(directory: string): ReturnType<typeof splitLines> {
  const path = join(directory, historyFile);
  for (const line of splitLines(textChunks(path), path))
    if (line.number > 1 || !beginsWithTestRecord(line.text)) yield line;
}

function describeDifference(line: number): HistoryComparison {
  const note = `a different history from line ${line} of ${historyFile} on`;
  return { isSame: false, note };
}
