// Follows ranges of bytes through the calls of a program on its files.
import type { FileRange, TimedEvent, TimelineEvent } from '../../core/run/timeline.ts';
import type { FileDamage } from '../../core/simulation/file-damage.ts';
import type { DamageEvent } from './incidents.ts';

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

/** Finds the last of some writes whose bytes a damage has hit. `events` are those of its node before it. */
export function findDestroyedWrite(
  writes: readonly TimedEvent[],
  events: readonly TimedEvent[],
  { damage }: DamageEvent,
): TimedEvent | undefined {
  return writes.findLast((write) => {
    const at = events.lastIndexOf(write);
    if (write.access === undefined || at === -1) return false;
    let ranges = [write.access];
    for (const event of events.slice(at + 1)) ranges = applyFileCall(ranges, event);
    return ranges.some((range) => overlapsRange(range, getDamagedRange(damage)));
  });
}

/** Follows a file back through its renames to its creation. The result includes the starts of processes. */
export function listCallsOnFile(events: readonly TimedEvent[], lastPath: string): TimedEvent[] {
  const calls: TimedEvent[] = [];
  let path = lastPath;
  for (const event of events.toReversed()) {
    const { kind, access, change, sync, failedCall } = event;
    if (kind !== 'start' && (access ?? change ?? sync ?? failedCall)?.path !== path) continue;
    calls.push(event);
    if (change?.verb === 'created') break;
    if (change?.verb === 'renamed') path = change.oldPath;
  }
  return calls.reverse();
}
