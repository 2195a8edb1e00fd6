// Links a violation to the damage or the failed call that led to it.
import type { FaultSpan } from '../../core/faults/fault-spans.ts';
import { findRespondingNode } from '../../core/history/history.ts';
import type { TimedEvent } from '../../core/run/timeline.ts';
import { toPathPattern } from '../../core/simulation/path-pattern.ts';
import type {
  CauseLink,
  DamageLink,
  FailedCallLink,
  LinkedFault,
} from '../../core/verdict/cause.ts';
import { getEndNs } from '../scene.ts';
import {
  type DamageEvent,
  type FailedCallEvent,
  isDamage,
  isFailedCall,
  maxIncidentNs,
  resolutionNs,
} from './incidents.ts';
import type { Process, Recording } from './recording.ts';
import {
  type InheritedDamage,
  listEarlierProcesses,
  listInheritedDamage,
  listReadRanges,
} from './starts.ts';
import type { Loss } from './value-trail.ts';

/** What a program does later than this is not taken for its reaction to an event. */
export const maxReactionNs = 1e9;

export function toLinkedFault({ faultId, name, variant }: FaultSpan): LinkedFault {
  return { faultId, name, ...(variant !== undefined && { variant }) };
}

/** Returns the fields that every link has about its event. */
export function locateEvent(
  event: TimedEvent,
  recording: Recording,
): Pick<FailedCallLink, 'node' | 'atNs' | 'ambushedCall' | 'fault'> {
  const { node, timeNs } = event;
  const span = recording.findFault(event);
  const ambushedCall = recording.events.findLast(
    (each) =>
      each.ambushedCall !== undefined &&
      each.node === node &&
      each.timeNs <= timeNs &&
      each.timeNs >= timeNs - maxIncidentNs,
  )?.ambushedCall;
  return {
    node,
    atNs: timeNs,
    ...(ambushedCall !== undefined && { ambushedCall }),
    ...(span && { fault: toLinkedFault(span) }),
  };
}

export function linkFailedCall(event: FailedCallEvent, recording: Recording): FailedCallLink {
  const { failedCall } = event;
  const pathPattern = toPathPattern(failedCall.path);
  return { kind: 'failed-call', ...failedCall, pathPattern, ...locateEvent(event, recording) };
}

/** Only the failed calls of the `writer` count, unless the damage is itself that of a failed sync. */
function linkDamage(
  event: DamageEvent,
  writer: Process | undefined,
  recording: Recording,
): DamageLink {
  const { cause, form, path } = event.damage;
  const isOnFile = ({ node, timeNs, failedCall }: FailedCallEvent): boolean =>
    node === event.node && timeNs <= event.timeNs && failedCall.path === path;
  const own = writer?.failedCalls.find(isOnFile);
  const sync = recording.events
    .filter(isFailedCall)
    .findLast((each) => isOnFile(each) && each.failedCall.error === 'EIO');
  const call = cause === 'failed sync' ? sync : own;
  return {
    kind: 'damage',
    origin: cause,
    ...(form !== undefined && { form }),
    path,
    pathPattern: toPathPattern(path),
    ...locateEvent(event, recording),
    ...(call && { afterFailedCall: linkFailedCall(call, recording) }),
  };
}

/** Tries the kinds of evidence from the most to the least direct. */
export function linkLossToStorage(loss: Loss, recording: Recording): CauseLink | undefined {
  const { trail, write, symptom } = loss;
  const writerNode = findRespondingNode(write);
  const involved = [findRespondingNode(symptom), writerNode];
  const choose = (all: readonly DamageEvent[]): DamageEvent | undefined =>
    all.findLast(({ node }) => involved.includes(node)) ?? all.at(-1);
  const findWriter = (node: string | undefined): Process | undefined =>
    recording.findProcess(node, trail.writtenNs.get(node ?? '') ?? getEndNs(write));
  const damage = choose(trail.fatalDamage) ?? choose(trail.precedingDamage);
  if (damage !== undefined) return linkDamage(damage, findWriter(damage.node), recording);

  const writer = recording.findProcess(writerNode, getEndNs(write));
  // A node serves a write from its memory, whatever its file has, until it restarts.
  if (writer?.end === undefined || writer.end.timeNs > getEndNs(symptom)) return undefined;
  const paths = trail.files.get(writer.node);
  const hole = writer.events
    .filter(isDamage)
    .find(({ damage: { cause, path } }) => cause === 'failed sync' && paths?.has(path) === true);
  if (hole !== undefined) return linkDamage(hole, writer, recording);
  const call = findFailedCallOfLoss(loss, writer, recording);
  return call && linkFailedCall(call, recording);
}

/**
 * Finds a failed call during the write, or an earlier one on its file, after which the program may have
 * appended to a partial record. Or else one just before the program has dropped its last copy, as if a
 * snapshot had been saved. The first such call counts, because a full disk then fails many more.
 */
function findFailedCallOfLoss(
  { trail, write }: Loss,
  writer: Process,
  recording: Recording,
): FailedCallEvent | undefined {
  const paths = trail.files.get(writer.node);
  const earlier = writer.failedCalls.filter(({ timeNs }) => timeNs <= getEndNs(write));
  const own = earlier.filter(({ timeNs }) => timeNs >= write.invoke.timeNs);
  const isOnFile = ({ failedCall: { path } }: FailedCallEvent): boolean =>
    paths?.has(path) ?? own.some(({ failedCall }) => failedCall.path === path);
  const drop = trail.drops.find(({ node }) => node === writer.node);
  const dropper = drop && recording.findProcess(drop.node, drop.timeNs);
  return earlier.find(isOnFile) ?? (drop && findRecentFailedCall(dropper, drop.timeNs));
}

/**
 * Lists the first failed call of each process between the last sighting of a value and the result that
 * lacks it. A later process than the writer can lose a value too, as in a compaction or a recovery.
 */
export function listFailedCallsSinceSighting(
  { seenNs, symptom }: Loss,
  recording: Recording,
): FailedCallEvent[] {
  const firstCalls = recording.processes.flatMap(({ failedCalls }) => {
    const own = failedCalls.filter(({ timeNs }) => timeNs >= seenNs && timeNs <= getEndNs(symptom));
    // A process can outlive several faults, and a full disk fails many calls.
    const byFault = Map.groupBy(own, (call) => recording.findFault(call));
    return [...byFault.values()].flatMap((same) => same.slice(0, 1));
  });
  return firstCalls.sort((one, other) => one.timeNs - other.timeNs);
}

/** Finds the first failed call to which a process may have reacted at a time. */
export function findRecentFailedCall(
  process: Process | undefined,
  atNs: number,
): FailedCallEvent | undefined {
  return process?.failedCalls.find(
    ({ timeNs }) => timeNs <= atNs + resolutionNs && timeNs >= atNs - maxReactionNs,
  );
}

/** Links a start that fails to the state in which the previous process has left the files. `report` has its last words. */
export function linkStartToStorage(
  process: Process,
  report: string,
  recording: Recording,
): CauseLink | undefined {
  const previous = listEarlierProcesses(process, recording).at(-1);
  const newest = previous?.events.filter(isDamage) ?? [];
  // A program gives up at the first file that it cannot use, which is then the last that it has read.
  const paths = listReadRanges(process).map(({ path }) => path);
  const rank = ({ event }: InheritedDamage): number => paths.lastIndexOf(event.damage.path);
  const lastRead = listInheritedDamage(process, recording)
    .sort((one, other) => rank(one) - rank(other) || Number(one.isRead) - Number(other.isRead))
    .at(-1);
  // No read is recorded of a file that is mapped or gone. A program that creates it again has coped.
  const unread = newest.findLast(({ damage: { form, path } }) =>
    form === 'missing'
      ? !process.events.some(({ change }) => change?.verb === 'created' && change.path === path)
      : paths.length === 0,
  );
  const words = new Set(report.split(/[\s:,"'()]+/u));
  const named = newest.findLast(({ damage: { path } }) => words.has(path));
  const damage = named ?? lastRead?.event ?? unread;
  if (damage !== undefined)
    return linkDamage(damage, recording.findProcess(damage.node, damage.timeNs), recording);
  const call = previous?.failedCalls.find(({ failedCall }) => paths.includes(failedCall.path));
  return call && linkFailedCall(call, recording);
}
