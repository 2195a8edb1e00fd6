import { type Operation, findRespondingNode } from '../core/history/history.ts';
import { shellQuote } from '../core/host/shell-quote.ts';
import type { Run } from '../core/run/run.ts';
import type { TimedEvent } from '../core/run/timeline.ts';
import type { AnomalyName } from '../core/verdict/anomaly.ts';
import { isLinked } from '../core/verdict/cause.ts';
import { listCalledPaths } from '../diagnosis/links/file-ranges.ts';
import { isEnd, resolutionNs } from '../diagnosis/links/incidents.ts';
import { findLinks } from './explanation/links/links.ts';
import type { Recording } from '../diagnosis/links/recording.ts';
import type { LinkedViolation } from '../diagnosis/links/violations.ts';
import { createScene, findSymptom, getEndNs } from '../diagnosis/scene.ts';
import { findFocus } from '../diagnosis/focus.ts';
import { getNodeKind } from '../core/cluster/world-traits.ts';
import { apiOps } from '../core/api/description.ts';

/** A run that keeps the result of `findDebugMoment` after its timeline has been dropped. */
interface WithDebugMoment {
  readonly debugMoment?: string | undefined;
}

/** A crash or a file call must still lie ahead. */
const leadNs = 1e6;

/** The read that reveals one of these comes long after the mistake. */
const anomaliesOfWrites: ReadonlySet<string | null> = new Set<AnomalyName>([
  'split brain',
  'lost write',
  'lost or stuck',
  'dirty read',
  'duplicate',
]);

/** Returns the command that opens the failure of a simulated program in a debugger, or null for any other run. */
export function formatDebugCommand(run: Run & WithDebugMoment): string | null {
  const moment = run.debugMoment ?? findDebugMoment(run);
  if (moment === undefined) return null;
  return `dtest replay ${shellQuote(run.path)} --debug ${shellQuote(moment)}`;
}

/** Returns a moment such as `n2@1.5s`, just before the first thing that is known to have gone wrong. */
export function findDebugMoment(run: Run): string | undefined {
  const scene = getNodeKind(run.plan) === 'program' ? createScene(run) : null;
  if (scene === null || hasGeneratedRequests(run)) return undefined;
  const { first, recording } = findLinks(scene);
  const call = findCallOfCause(first, recording);
  if (call !== undefined) return formatMoment(call.node, call.timeNs - leadNs);
  const operation = first.kind === 'result' ? findFirstOperation(first) : undefined;
  if (operation !== undefined)
    return formatMoment(findRespondingNode(operation) ?? first.node, operation.invoke.timeNs);
  if (first.kind === 'reports' && !first.isQuoted)
    return formatMoment(first.nodes.at(-1), first.fromNs - leadNs);
  const { node, atNs } = first.isQuoted || !Number.isFinite(first.atNs) ? findFocus(run) : first;
  return formatMoment(node, atNs - leadNs);
}

function formatMoment(node: string | undefined, timeNs: number): string {
  return `${node ?? 'n1'}@${Math.floor(timeNs / 1e6) / 1000}s`;
}

/** Returns the write that was mishandled, or else the first operation with a wrong result. */
function findFirstOperation({ scene, link }: LinkedViolation): Operation | undefined {
  // A lost write looks like a stale read if the key is soon written again.
  const isOfWrite =
    link.kind === 'damage' ||
    (link.kind === 'fault' && link.relation === 'restarted') ||
    anomaliesOfWrites.has(scene.witness.anomaly);
  return (isOfWrite ? scene.followed[0]?.write : undefined) ?? findSymptom(scene);
}

/** Returns the failed call of a cause, or the last change of a file before its damage or its restart. */
function findCallOfCause(
  violation: LinkedViolation,
  recording: Recording,
): Pick<TimedEvent, 'node' | 'timeNs'> | undefined {
  const { link } = violation;
  if (!isLinked(link) || link.node === undefined) return undefined;
  const failed = link.kind === 'damage' ? link.afterFailedCall : link;
  if (failed?.kind === 'failed-call') return { node: link.node, timeNs: failed.atNs };
  if (link.kind === 'fault' && link.relation !== 'restarted') return undefined;
  const own = recording.events.filter(
    ({ node, timeNs }) => node === link.node && timeNs <= link.atNs + resolutionNs,
  );
  if (violation.kind === 'result' && !wasSaved(violation, own)) return undefined;
  return own
    .filter(({ kind }) => kind === 'write' || kind === 'file')
    .findLast((each) => link.kind !== 'damage' || listCalledPaths(each).includes(link.path));
}

/** Whether a lost value was read after a restart, or copied later. Its own write is then not to blame. */
function wasSaved({ loss }: LinkedViolation, events: readonly TimedEvent[]): boolean {
  if (loss === undefined) return false;
  const { write, seenNs, trail } = loss;
  const copiedNs = trail.writtenNs.get(events[0]?.node ?? '') ?? -Infinity;
  return (
    copiedNs > getEndNs(write) ||
    events.some((each) => isEnd(each) && each.timeNs > write.invoke.timeNs && each.timeNs < seenNs)
  );
}

/** Such a run knows the requests behind a violation, but no moment. */
function hasGeneratedRequests({ history }: Run): boolean {
  for (const event of history.events())
    if ('op' in event) return event.op === apiOps.read || event.op === apiOps.write;
  return false;
}
