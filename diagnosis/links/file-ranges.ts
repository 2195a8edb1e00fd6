// Follows ranges of bytes through the calls of a program on its files.
import type { FileRange, TimelineEvent } from '../../core/run/timeline.ts';
import type { FileDamage } from '../../core/simulation/file-damage.ts';

export function overlapsRange(one: FileRange, other: FileRange): boolean {
  return one.path === other.path && one.from < other.to && other.from < one.to;
}

export function getDamagedRange({ path, range: [from, to] }: FileDamage): FileRange {
  return { path, from, to };
}

/** Returns what is left of some ranges after a call of the program, with their new paths. */
export function applyFileCall(ranges: readonly FileRange[], event: TimelineEvent): FileRange[] {
  const dropped = findDroppedRange(event);
  const kept = ranges.filter((range) => dropped === undefined || !overlapsRange(range, dropped));
  const { change } = event;
  if (change?.verb !== 'renamed') return kept;
  return kept.map((range) =>
    `${range.path}/`.startsWith(`${change.oldPath}/`)
      ? { ...range, path: change.path + range.path.slice(change.oldPath.length) }
      : range,
  );
}

function findDroppedRange({ kind, access, change }: TimelineEvent): FileRange | undefined {
  // The bytes of a store to a mapping are not recorded, and may be the same as before.
  if (kind === 'write') return access?.isMapped === true ? undefined : access;
  if (change?.verb === 'resized') return { path: change.path, from: change.size, to: Infinity };
  const isReplaced = change?.verb === 'removed' || change?.verb === 'renamed';
  return isReplaced ? { path: change.path, from: 0, to: Infinity } : undefined;
}

/** Lists the files on which an event is a call. */
export function listCalledPaths({ access, change, sync, failedCall }: TimelineEvent): string[] {
  if (change?.verb === 'renamed') return [change.path, change.oldPath];
  const call = access ?? change ?? sync ?? failedCall;
  return call === undefined ? [] : [call.path];
}
