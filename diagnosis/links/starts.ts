// What a process has inherited from the earlier ones of its node.
import type { FileRange } from '../../core/run/timeline.ts';
import { applyFileCall, getDamagedRange, overlapsRange } from './file-ranges.ts';
import { type DamageEvent, isDamage } from './incidents.ts';
import type { Process, Recording } from './recording.ts';

export function listEarlierProcesses({ node, startNs }: Process, recording: Recording): Process[] {
  return recording.processes.filter((each) => each.node === node && each.startNs < startNs);
}

/**
 * A node in a crash loop has met its cause in the first process of the loop. A kill or a power loss
 * during the loop does not end it, and neither does a start that meets a failed call: the starts before
 * that one have failed without it. Returns undefined if the process has got past its start.
 */
export function findFirstFailedStart(
  process: Process,
  atNs: number,
  recording: Recording,
): Process | undefined {
  const { node, startNs } = process;
  if (!recording.isStarting(node, startNs, atNs)) return undefined;
  let first = process;
  for (const earlier of listEarlierProcesses(process, recording).toReversed()) {
    const { end, failedCalls } = earlier;
    if (end === undefined || !recording.isStarting(node, earlier.startNs, end.timeNs)) break;
    if (end.kind === 'exit' && failedCalls.length === 0) first = earlier;
  }
  return first;
}

/** Whether a process has exited in the same way as an earlier start of its crash loop. */
export function continuesCrashLoop(process: Process | undefined, recording: Recording): boolean {
  if (process?.end === undefined) return false;
  const first = findFirstFailedStart(process, process.end.timeNs, recording);
  return first !== process && first?.end?.text === process.end.text;
}

export function listReadRanges({ events }: Process): FileRange[] {
  return events.flatMap(({ kind, access }) => (kind === 'read' ? (access ?? []) : []));
}

export interface InheritedDamage {
  readonly event: DamageEvent;
  /** Whether the process has read the damaged bytes themselves, and not only their file. */
  readonly isRead: boolean;
}

/**
 * Lists the damage that a process has met, in order. That is the damage since the previous start, if it
 * has read that file. An earlier process has coped with older damage, unless it is still in the file.
 */
export function listInheritedDamage(process: Process, recording: Recording): InheritedDamage[] {
  const earlier = listEarlierProcesses(process, recording);
  const events = earlier.flatMap((each) => each.events);
  const newest = new Set(earlier.at(-1)?.events.filter(isDamage));
  const read = listReadRanges(process);
  const paths = new Set(read.map(({ path }) => path));
  return events.flatMap((event, at): InheritedDamage | [] => {
    if (!isDamage(event)) return [];
    let remains = [getDamagedRange(event.damage)];
    for (let next = at; next < events.length && remains.length > 0; next++)
      remains = applyFileCall(remains, events[next] ?? event);
    const isRead = remains.some((range) => read.some((each) => overlapsRange(each, range)));
    return isRead || (newest.has(event) && paths.has(event.damage.path)) ? { event, isRead } : [];
  });
}
