// States why the write of a lost value was not durable when the power failed: which syncs followed it,
// and with which flags its file had been opened.
import type { TimedEvent } from '../../core/run/timeline.ts';
import { formatSeconds } from './explanation.ts';
import { findDestroyedWrite, listCallsOnFile } from '../../diagnosis/links/file-ranges.ts';
import type { DamageEvent } from '../../diagnosis/links/incidents.ts';
import type { Recording } from '../../diagnosis/links/recording.ts';
import type { ValueTrail } from '../../diagnosis/links/value-trail.ts';

/** Returns no facts unless a power loss has destroyed a copy of the value. */
export function describeDurability(
  loss: DamageEvent,
  { name, isText, writes, damage }: ValueTrail,
  recording: Recording,
): string[] {
  if (loss.damage.cause !== 'power loss' || !damage.includes(loss)) return [];
  const own = recording.events.filter(({ node }) => node === loss.node);
  const earlier = own.slice(0, own.indexOf(loss));
  const write = findDestroyedWrite(writes, earlier, loss);
  if (write === undefined) return [];
  const { path } = loss.damage;
  const calls = listCallsOnFile(earlier, path);
  const at = calls.indexOf(write);
  if (at === -1) return [];
  const subject = `the write ${isText ? `of ${name}` : 'of these bytes'} at ${formatSeconds(write.timeNs)}`;
  // The absence of a call means nothing where the timeline omits events.
  const isCompleteSince = (fromNs: number): boolean =>
    !recording.events.some(
      ({ kind, timeNs }) => kind === 'omitted' && timeNs >= fromNs && timeNs <= loss.timeNs,
    );
  const { startNs = -Infinity } = recording.findProcess(write.node, write.timeNs) ?? {};
  return [
    ...(isCompleteSince(write.timeNs) ? describeSyncs(calls.slice(at + 1), path, subject) : []),
    ...(isCompleteSince(startNs) ? describeOpens(calls.slice(0, at)) : []),
  ];
}

function describeSyncs(later: readonly TimedEvent[], path: string, write: string): string[] {
  // A failed call may have been a sync.
  if (later.some(({ failedCall }) => failedCall !== undefined)) return [];
  const syncs = later.flatMap(({ sync }) => sync ?? []);
  const period = `between ${write} and the power loss`;
  if (syncs.length === 0) return [`no sync of ${path} came ${period}`];
  return syncs.some(({ isComplete }) => isComplete)
    ? []
    : [`a sync of ${path} began ${period}, but did not complete`];
}

/** The records have no descriptors, so every open of the writing process may be the one of the write. */
function describeOpens(earlier: readonly TimedEvent[]): string[] {
  const start = Math.max(
    0,
    earlier.findLastIndex(({ kind }) => kind === 'start'),
  );
  const own = listOpenFlags(earlier.slice(start));
  if (own.length === 0) return [];
  const ways = new Set(own.map(describeFlags));
  const fact = `the writing process had opened the file ${[...ways].join(', and also ')}`;
  const synchronous = listOpenFlags(earlier.slice(0, start)).findLast(isSynchronous);
  return synchronous === undefined || own.some(isSynchronous)
    ? [fact]
    : [`${fact}, whereas an earlier process had opened it ${describeFlags(synchronous)}`];
}

function listOpenFlags(calls: readonly TimedEvent[]): (readonly string[])[] {
  return calls.flatMap(({ change }) => (change?.verb === 'opened' ? [change.flags] : []));
}

function isSynchronous(flags: readonly string[]): boolean {
  return flags.includes('O_SYNC') || flags.includes('O_DSYNC');
}

function describeFlags(flags: readonly string[]): string {
  const present = flags.length === 0 ? [] : [`with ${flags.join(', ')}`];
  const absent = isSynchronous(flags) ? [] : ['without O_SYNC or O_DSYNC'];
  return [...present, ...absent].join(' but ');
}
