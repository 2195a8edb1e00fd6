// Copies of a machine's files, for a run that is recorded.
import type { FileCopy, RecordEvent } from '../../trace.ts';
import { fromName, pageBytes } from '../abi.ts';
import type { FileSystem } from './file-system.ts';

/** Copies the data files that the program has written. */
export function copyFiles({ root, disk }: FileSystem): FileCopy[] {
  return [...root.walk()]
    .filter((file) => file.modified !== undefined && disk.holds(file))
    .map((file) => {
      const { content } = file;
      const pages = content.listPages(0, content.size);
      return {
        path: fromName(file.getPath()),
        size: content.size,
        pages: new Map(pages.map((offset) => [offset, content.read(offset, pageBytes)])),
      };
    });
}

/** Records what a power loss has changed, with the bytes that were lost. */
export function recordDamage(
  before: readonly FileCopy[],
  after: readonly FileCopy[],
  record: RecordEvent,
): void {
  const remaining = new Map(after.map((file) => [file.path, file]));
  for (const old of before) {
    const now = remaining.get(old.path);
    remaining.delete(old.path);
    if (now === undefined) {
      record('damage', `${old.path} is gone; it had ${old.size} bytes`);
      continue;
    }
    const lost = listLostParts(old, now);
    const [first] = lost;
    const size = `${old.path} has ${now.size} bytes${now.size === old.size ? '' : ` instead of ${old.size}`}${now.size > old.size ? ' (an unsynced truncation or rename was undone)' : ''}`;
    if (first !== undefined)
      record(
        'damage',
        `${size}, and lost this from offset ${first.offset} on`,
        Buffer.concat(lost.map(({ bytes }) => bytes)),
      );
    else if (now.size !== old.size) record('damage', size);
  }
  for (const { path, size } of remaining.values())
    record('damage', `${path} exists again, with ${size} bytes`);
}

/** Returns the old bytes of each page, from the first that has changed to the last. */
function listLostParts(old: FileCopy, now: FileCopy): { offset: number; bytes: Uint8Array }[] {
  return [...old.pages].flatMap(([page, bytes]) => {
    const kept = now.pages.get(page);
    if (kept !== undefined && Buffer.compare(kept, bytes) === 0) return [];
    const isLost = (byte: number, at: number): boolean =>
      page + at >= now.size || byte !== (kept?.[at] ?? 0);
    const from = bytes.findIndex(isLost);
    return from < 0
      ? []
      : { offset: page + from, bytes: bytes.subarray(from, bytes.findLastIndex(isLost) + 1) };
  });
}
