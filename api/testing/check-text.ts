import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { CheckedFile } from '../check/check-source.ts';
import { type CheckOptions, check } from '../check/check.ts';
import { toJsonLines } from './records.ts';

/** Checks one history, given as events or as a file. */
export async function checkOne(call: CheckOptions): Promise<CheckedFile> {
  return (await check({ threads: 1, ...call })).files[0] as CheckedFile;
}

/** Checks a history given as the records of a JSON Lines file. */
export function checkRecords(
  records: readonly object[],
  call?: CheckOptions,
): Promise<CheckedFile> {
  return checkText('h.jsonl', toJsonLines(records), call);
}

/** Checks a history given as the text of a file with this name. */
export async function checkText(
  name: string,
  text: string,
  call: CheckOptions = {},
): Promise<CheckedFile> {
  const directory = mkdtempSync(join(tmpdir(), 'dtest-check-text-'));
  try {
    const path = join(directory, name);
    writeFileSync(path, text);
    return await checkOne({ ...call, files: path });
  } finally {
    rmSync(directory, { recursive: true });
  }
}
