import type { RaftSettings } from './settings.ts';
import { type LogSuffix, entriesBetween, entryAt, lastIndexOf } from './log.ts';

/** Returns the entries from `index` on that fit in one message: at least one, if any exists. */
export function batchAt<Entry extends { readonly command: unknown }>(
  log: LogSuffix<Entry>,
  index: number,
  settings: Pick<RaftSettings, 'maxBatch' | 'maxBatchBytes'>,
  untilIndex = lastIndexOf(log),
): Entry[] {
  const end = Math.min(untilIndex, index + settings.maxBatch - 1);
  // A single entry is sent whatever its size.
  if (end === index) return entriesBetween(log, index, end);
  let bytes = 0;
  let until = index - 1;
  while (until < end) {
    bytes += sizeOf(entryAt(log, until + 1)?.command);
    if (bytes > settings.maxBatchBytes && until >= index) break;
    until += 1;
  }
  return entriesBetween(log, index, until);
}

/** Estimates the encoded size of plain data, in bytes. */
export function sizeOf(value: unknown): number {
  if (typeof value === 'string') return value.length + 3;
  if (typeof value !== 'object' || value === null) return 9;
  if (Array.isArray(value)) return sizeOfArray(value);
  let bytes = 3;
  const parts = value as Readonly<Record<string, unknown>>;
  for (const name in parts) bytes += name.length + 1 + sizeOf(parts[name]);
  return bytes;
}

/** Counts an array like an object with its indexes as names. `for…in` is very slow on arrays. */
function sizeOfArray(items: readonly unknown[]): number {
  let bytes = 3;
  for (let at = 0; at < items.length; at++) bytes += String(at).length + 1 + sizeOf(items[at]);
  return bytes;
}
