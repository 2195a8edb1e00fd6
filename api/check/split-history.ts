// Some recorders write one file for each client. On its own, such a file reads values that nobody wrote.
import { statSync } from 'node:fs';
import { minRecordedOperations } from '../../histories/record.ts';
import { unwritten } from '../../checkers/linearizability/explain/contradiction.ts';
import type { JsonObject } from '../../core/json.ts';
import type { CheckedFile } from './check-source.ts';
import { isInputError } from '../../histories/check/input-errors.ts';
import { neverWritten } from '../../histories/review/unsupported-reading.ts';

/** The trial copies all files. */
const maxJoinedBytes = 64 * 1024 * 1024;

/**
 * If files lack writes that they have when they are joined, makes their verdicts unknown and sets
 * `details.mayBePart`. An invalid verdict changes only if the joined history is valid.
 */
export async function doubtSeparateFiles(
  files: readonly CheckedFile[],
  checkJoined: () => Promise<CheckedFile>,
): Promise<readonly CheckedFile[]> {
  if (files.length < 2 || !files.some(lacksWrites) || !canJoin(files)) return files;
  const joined = await checkJoined().catch((error: unknown) => {
    if (!isInputError(error)) throw error;
  });
  if (joined?.counts === undefined || joined.operations < minRecordedOperations) return files;
  if (joined.stoppedBy !== undefined || lacksWrites(joined)) return files;
  const isExplained = (file: CheckedFile): boolean =>
    joined.verdict.valid === 'valid'
      ? file.verdict.valid !== 'valid'
      : file.verdict.valid === 'unknown' && lacksWrites(file);
  return files.map((file) => (isExplained(file) ? markAsPart(file) : file));
}

function lacksWrites({ verdict: { summary, details } }: CheckedFile): boolean {
  const failures = (details?.failures ?? []) as readonly JsonObject[];
  return summary.includes(neverWritten) || failures.some((each) => each.violation === unwritten);
}

/** Saved runs are complete, and pipes cannot be read again. */
function canJoin(files: readonly CheckedFile[]): boolean {
  let bytes = 0;
  for (const { file, format, run } of files) {
    const stats = statSync(file, { throwIfNoEntry: false });
    if (stats?.isFile() !== true || run !== undefined || format !== files[0]?.format) return false;
    bytes += stats.size;
  }
  return bytes <= maxJoinedBytes;
}

function markAsPart({ explanation: _, ...file }: CheckedFile): CheckedFile {
  const summary = 'the files may be parts of one history, because some read what only others wrote';
  const details = { unrecognized: [], advice: [], mayBePart: true };
  return { ...file, verdict: { checker: 'input', valid: 'unknown', summary, details } };
}
