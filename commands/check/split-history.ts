// Some recorders write one file for each client. On its own, such a file reads values that nobody wrote.
import { statSync } from 'node:fs';
import { minRecordedOperations } from '../../histories/record.ts';
import { unwritten } from '../../checkers/linearizability/explain/contradiction.ts';
import type { CheckedFile } from './check-source.ts';
import { isInputError } from '../../histories/check/input-errors.ts';
import { type Ambiguity, ifSo } from '../../histories/mapping/ambiguity.ts';
import { compareReadings } from '../../histories/review/compare-readings.ts';
import { listCounterexamples } from '../../core/verdict/verdict.ts';

/** The trial copies all files. */
const maxJoinedBytes = 64 * 1024 * 1024;

/** Its alternative has no flag: the user joins the files. */
const areParts: Ambiguity = {
  question: 'are the files parts of one history? Some read what only others wrote',
  assumed: {},
  alternatives: ifSo({}),
  threatens: 'invalid',
  kind: 'independent',
};

/**
 * If files lack writes that they have when they are joined, the joined history is another reading of each.
 * The files concerned get `details.mayBePart`.
 */
export async function reviewSeparateFiles(
  files: readonly CheckedFile[],
  checkJoined: () => Promise<CheckedFile>,
): Promise<readonly CheckedFile[]> {
  if (files.length < 2 || !files.some(lacksWrites) || !canJoin(files)) return files;
  const separate = { result: null, valid: 'invalid', listAmbiguities: () => [areParts] } as const;
  const comparison = await compareReadings(separate, async () => {
    const joined = await checkJoined().catch((error: unknown) => {
      if (!isInputError(error)) throw error;
    });
    if (joined?.counts === undefined || joined.operations < minRecordedOperations) return null;
    if (lacksWrites(joined)) return null;
    return { result: null, valid: joined.verdict.valid, listAmbiguities: () => [] };
  });
  if (comparison.kind === 'agreement') {
    const isJoinable = comparison.checked.length > 0;
    return files.map((file) => (isJoinable && lacksWrites(file) ? noteAsPart(file) : file));
  }
  const isExplained = (file: CheckedFile): boolean =>
    comparison.trial?.valid === 'valid' ? file.verdict.valid !== 'valid' : lacksWrites(file);
  return files.map((file) => (isExplained(file) ? markAsPart(file) : file));
}

function lacksWrites({ verdict }: CheckedFile): boolean {
  return listCounterexamples(verdict).some((each) => each.violation === unwritten);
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

function markAsPart({
  explanation: _explanation,
  causes: _causes,
  ...file
}: CheckedFile): CheckedFile {
  const summary = areParts.question;
  const details = { unrecognized: [], advice: [], mayBePart: true };
  return { ...file, verdict: { checker: 'input', valid: 'unknown', summary, details } };
}

function noteAsPart({ verdict, notes, ...file }: CheckedFile): CheckedFile {
  return {
    ...file,
    verdict: { ...verdict, details: { ...verdict.details, mayBePart: true } },
    notes: [...notes, 'the files are also invalid as one history, but with other evidence'],
  };
}
