// Finds the system calls that the records link to a violation. A further run reads their stacks.
import type { EventFields, TimedEvent } from '../../core/run/timeline.ts';
import { describeFailedCall } from '../../core/simulation/failed-call.ts';
import type { CauseCall, DamageLink, FailedCallLink } from '../../core/verdict/cause.ts';
import { findDestroyedWrite, listCallsOnFile } from './file-ranges.ts';
import { isDamage } from './incidents.ts';
import type { Recording } from './recording.ts';
import { listFailedCallsSinceSighting } from './storage-links.ts';
import type { Loss } from './value-trail.ts';
import type { LinkedViolation } from './violations.ts';

/** Names the call that an event records. Returns undefined if it records none, as for a store to a mapping. */
export function describeCall({ access, change, failedCall }: EventFields): string | undefined {
  if (failedCall !== undefined) return describeFailedCall(failedCall);
  if (access !== undefined && access.isMapped !== true)
    return `write of ${access.to - access.from} bytes at ${access.from} to ${access.path}`;
  switch (change?.verb) {
    case 'created':
      return `creation of ${change.path}`;
    case 'removed':
      return `removal of ${change.path}`;
    case 'renamed':
      return `rename of ${change.oldPath} to ${change.path}`;
    case 'resized':
      return `resizing of ${change.path} to ${change.size} bytes`;
    case 'opened':
    case undefined:
      return undefined;
  }
}

/** Returns undefined if the event is missing, or records no call. */
export function toCauseCall(
  role: CauseCall['role'],
  event: TimedEvent | undefined,
): CauseCall | undefined {
  const text = event && describeCall(event);
  return event && text !== undefined
    ? { role, node: event.node, atNs: event.timeNs, text }
    : undefined;
}

/** Finds the one call that says most about a violation. */
export function findCauseCall(
  { link, loss, nodes }: LinkedViolation,
  recording: Recording,
): CauseCall | undefined {
  if (link.kind === 'failed-call') return toFailedCall(link);
  if (link.kind === 'damage') {
    return link.afterFailedCall === undefined
      ? toCauseCall('unsynced', findUndoneCall(link, loss, recording))
      : toFailedCall(link.afterFailedCall);
  }
  if (loss === undefined) return undefined;
  const drop = loss.trail.drops.find(({ node }) => nodes.includes(node));
  // Of several failed calls, the records do not say which one matters.
  const [failed, another] = listFailedCallsSinceSighting(loss, recording);
  return toCauseCall('failed', another ? undefined : failed) ?? toCauseCall('dropped', drop);
}

function toFailedCall(link: FailedCallLink): CauseCall {
  return { role: 'failed', node: link.node ?? '', atNs: link.atNs, text: describeFailedCall(link) };
}

/** Each takes a pass through the later events, and unsynced writes are among the last of their file. */
const maxExaminedWrites = 100;

/** Finds the last call whose effect a power loss has undone, and prefers the write of the lost value. */
function findUndoneCall(
  { origin, form, node, path, atNs }: DamageLink,
  loss: Loss | undefined,
  { events }: Recording,
): TimedEvent | undefined {
  const own = events.filter((each) => each.node === node);
  const damage = own
    .filter(isDamage)
    .find((each) => each.timeNs === atNs && each.damage.path === path);
  if (origin !== 'power loss' || damage === undefined) return undefined;
  const earlier = own.slice(0, own.indexOf(damage));
  const calls = listCallsOnFile(earlier, path);
  if (form === 'missing' || form === 'earlier-file' || form === 'extended') {
    const verbs = form === 'extended' ? ['resized'] : ['created', 'renamed', 'removed'];
    return calls.findLast(({ change }) => verbs.includes(change?.verb ?? ''));
  }
  const writes = calls.filter(({ kind }) => kind === 'write').slice(-maxExaminedWrites);
  return (
    findDestroyedWrite(loss?.trail.writes ?? [], earlier, damage) ??
    findDestroyedWrite(writes, earlier, damage)
  );
}
