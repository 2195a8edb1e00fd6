// Chooses the one recorded event that a violation is linked to.
//
// Campaigns tell bugs apart by this link, so it must be the same in most runs of one bug, whatever other
// faults are active. Each rule therefore asks for a connection that chance seldom makes, and without one
// there is no link. The story also shows weaker connections, which `links.ts` adds.
import { isHandover } from '../../core/faults/handover.ts';
import { getFaultAction } from '../../core/faults/fault-action.ts';
import { type FaultSpan, isActiveWithin } from '../../core/faults/fault-spans.ts';
import { type Operation, findRespondingNode } from '../../core/history/history.ts';
import type { CauseLink, FaultLink, FaultRelation } from '../../core/verdict/cause.ts';
import { signatures } from '../../core/verdict/signatures.ts';
import { isRead } from '../evidence/accesses.ts';
import { visitOperations } from '../evidence/witness.ts';
import { type Scene, findSymptom, getEndNs } from '../scene.ts';
import { type Disruption, listDisruptions } from './disruptions.ts';
import { hasFailedOver } from './failovers.ts';
import type { LocatedViolation } from './located-violations.ts';
import type { Recording } from './recording.ts';
import { continuesCrashLoop, findFirstFailedStart } from './starts.ts';
import {
  findRecentFailedCall,
  linkFailedCall,
  linkLossToStorage,
  linkStartToStorage,
  locateEvent,
  maxReactionNs,
  toLinkedFault,
} from './storage-links.ts';
import type { Loss } from './value-trail.ts';

export function findCauseLink(
  evidence: LocatedViolation,
  loss: Loss | undefined,
  recording: Recording,
): CauseLink {
  const { kind, scene, atNs } = evidence;
  const untilNs = kind === 'outage' ? Infinity : atNs;
  const begun = scene.faults.filter(({ begin }) => begin.timeNs <= untilNs);
  const faults = begun.length + Number(hasCrashedFirstStart(scene, recording));
  if (faults === 0) return { kind: 'no-fault' };
  const linkers: Record<LocatedViolation['kind'], () => CauseLink | undefined> = {
    crash: () => linkCrash(evidence, recording),
    outage: () => linkStalledQuorum(evidence) ?? linkOutage(evidence, recording),
    result: () => linkResult(scene, loss, recording),
    reports: () => undefined,
  };
  return linkers[kind]() ?? { kind: 'unlinked', faults };
}

/** The crash of a node in its first start is a fault too, but it precedes the history. */
function hasCrashedFirstStart({ plan }: Scene, { processes }: Recording): boolean {
  const [first] = processes;
  const isCrashed = first?.end !== undefined && first.end.kind !== 'exit' && first.end.timeNs <= 0;
  return plan?.conditions?.firstStartCrash !== undefined && isCrashed;
}

function linkDisruption(
  { span, node, fromNs, end, relation: own }: Disruption,
  recording: Recording,
  relation: FaultRelation = own,
): FaultLink {
  const place = end === undefined ? { node, atNs: fromNs } : locateEvent(end, recording);
  return { kind: 'fault', relation, ...place, fault: toLinkedFault(span) };
}

function linkTargeted(span: FaultSpan, node: string | undefined): FaultLink {
  return {
    kind: 'fault',
    relation: 'targeted',
    ...(node !== undefined && { node }),
    atNs: span.begin.timeNs,
    fault: toLinkedFault(span),
  };
}

/** Finds a custom fault of a node whose hook ran in a period, or shortly before it. */
function findHook(
  { faults, nemeses }: Scene,
  node: string | undefined,
  [fromNs, toNs]: readonly [number, number],
): FaultSpan | undefined {
  return faults.findLast((span) => {
    const { targets, begin, heal, end = heal, active = end ?? begin } = span;
    const calls = [
      [begin, active],
      [heal, end],
    ];
    return (
      getFaultAction(span, nemeses) === 'runs-hooks' &&
      (targets.length === 0 || targets.includes(node ?? '')) &&
      calls.some(
        ([first, last]) =>
          first && last && first.timeNs <= toNs && last.timeNs + maxReactionNs >= fromNs,
      )
    );
  });
}

function linkCrash(evidence: LocatedViolation, recording: Recording): CauseLink | undefined {
  const { nodes, atNs, scene } = evidence;
  const [node] = nodes;
  if (node === undefined || !Number.isFinite(atNs)) return undefined;
  const process = recording.findProcess(node, atNs);
  const call = findRecentFailedCall(process, atNs);
  if (call !== undefined && !continuesCrashLoop(process, recording))
    return linkFailedCall(call, recording);
  const ofStart = linkFailedStart(node, atNs, evidence, recording);
  if (ofStart !== undefined) return ofStart;
  // Only the simulator knows whether such a fault has made a call fail.
  const harmful = scene.faults.findLast(
    (span) =>
      recording.processes.length === 0 &&
      scene.nemeses?.get(span.name)?.effects?.mayCrashNodes === true &&
      span.targets.includes(node) &&
      isActiveWithin(span, atNs, atNs),
  );
  const span = findHook(scene, node, [atNs, atNs]) ?? harmful;
  return span && linkTargeted(span, node);
}

/** Returns undefined if the node has served since its last start. */
function linkFailedStart(
  node: string,
  atNs: number,
  { scene, summary }: LocatedViolation,
  recording: Recording,
): CauseLink | undefined {
  const findRestart = (beforeNs: number): Disruption | undefined =>
    listDisruptions(scene, recording).findLast(
      (each) => each.relation === 'restarted' && each.node === node && each.fromNs <= beforeNs,
    );
  const process = recording.findProcess(node, atNs);
  if (process === undefined) {
    const restart = findRestart(atNs);
    const startNs = restart?.span.heal?.timeNs ?? Infinity;
    const isStarting = startNs <= atNs && recording.isStarting(node, startNs, atNs);
    return restart && isStarting ? linkDisruption(restart, recording) : undefined;
  }
  const first = findFirstFailedStart(process, atNs, recording);
  if (first === undefined) return undefined;
  const restart = findRestart(first.startNs);
  return (
    linkStartToStorage(first, summary, recording) ?? (restart && linkDisruption(restart, recording))
  );
}

/** The cut of the last handover has lasted for the whole outage. */
function linkStalledQuorum({ finding, scene }: LocatedViolation): FaultLink | undefined {
  if (finding?.signature !== signatures.stalledQuorum) return undefined;
  const span = scene.faults.findLast(({ name, variant = '' }) =>
    isHandover({ kind: name, variant }),
  );
  const step = span?.reports.end.steps?.at(-1);
  if (span === undefined || step === undefined) return undefined;
  const atNs = (span.active ?? span.begin).timeNs + 1e6 * step.afterMs;
  return { kind: 'fault', relation: 'handed-over', atNs, fault: toLinkedFault(span) };
}

/** Any fault may be active when a system stops serving, so only what its last processes have met counts. */
function linkOutage(evidence: LocatedViolation, recording: Recording): CauseLink | undefined {
  const { nodes, scene } = evidence;
  const latest = new Map(recording.processes.map((process) => [process.node, process]));
  for (const process of latest.values()) {
    const { node, end, failedCalls } = process;
    if (nodes.length > 0 && !nodes.includes(node)) continue;
    // A process that has acknowledged updates since then has coped with the error.
    const sinceNs = findLastUpdateNs(scene, node) - maxReactionNs;
    const call = failedCalls.find(({ timeNs }) => timeNs >= sinceNs);
    if (call !== undefined && !continuesCrashLoop(process, recording))
      return linkFailedCall(call, recording);
    const link = end?.kind === 'exit' && linkFailedStart(node, end.timeNs, evidence, recording);
    if (link) return link;
  }
  return undefined;
}

function findLastUpdateNs({ history }: Scene, node: string): number {
  let lastNs = -Infinity;
  visitOperations(history, (each) => {
    if (each.complete?.phase === 'ok' && !isRead(each) && findRespondingNode(each) === node)
      lastNs = getEndNs(each);
  });
  return lastNs;
}

function linkResult(
  scene: Scene,
  loss: Loss | undefined,
  recording: Recording,
): CauseLink | undefined {
  const symptom = findSymptom(scene);
  if (symptom === undefined) return undefined;
  const hasEnded = (each: Operation): boolean =>
    each.complete?.phase === 'ok' && getEndNs(each) <= symptom.invoke.timeNs;
  // Concurrent operations can conflict without any fault, so only a miss of a finished one is followed.
  if (loss !== undefined && (hasEnded(loss.write) || loss.seenNs > loss.write.invoke.timeNs)) {
    const miss = { missed: loss.write, seenNs: loss.seenNs, symptom };
    return linkLossToStorage(loss, recording) ?? linkMiss(miss, scene, recording);
  }
  const failedWrite = scene.followed.find(({ write }) => write.complete?.phase === 'fail')?.write;
  if (failedWrite !== undefined) return linkFailedWrite(failedWrite, recording);
  const missed = scene.members.findLast(
    ({ relevance, record }) => relevance === 'named' && hasEnded(record),
  )?.record;
  return missed && linkMiss({ missed, seenNs: missed.invoke.timeNs, symptom }, scene, recording);
}

/** The value of a failed write was read, so the program may have given up on it too late. */
function linkFailedWrite(write: Operation, recording: Recording): CauseLink | undefined {
  const endNs = getEndNs(write);
  const call = recording
    .findProcess(findRespondingNode(write), endNs)
    ?.failedCalls.find(({ timeNs }) => timeNs >= write.invoke.timeNs && timeNs <= endNs);
  return call && linkFailedCall(call, recording);
}

/** A result lacks the effect of an earlier operation. */
interface Miss {
  readonly missed: Operation;
  /** When that effect is last known to have existed. */
  readonly seenNs: number;
  readonly symptom: Operation;
}

function linkMiss(
  { missed, seenNs, symptom }: Miss,
  scene: Scene,
  recording: Recording,
): CauseLink | undefined {
  const writer = findRespondingNode(missed);
  const reader = findRespondingNode(symptom);
  const begun = listDisruptions(scene, recording).filter(
    ({ fromNs }) => fromNs <= getEndNs(symptom),
  );
  const findRestart = (node: string | undefined): Disruption | undefined =>
    begun.find((each) => each.relation === 'restarted' && each.node === node && each.toNs > seenNs);
  const restart = findRestart(reader);
  if (restart !== undefined && findRestart(writer) !== undefined)
    return linkDisruption(restart, recording);

  // A later fault cannot have kept the operation from the other nodes.
  const fromNs = missed.invoke.timeNs;
  const toNs = Math.min(getEndNs(missed) + maxReactionNs, getEndNs(symptom));
  const near = begun.filter((each) => each.toNs >= fromNs && each.fromNs <= toNs);
  if (reader === writer) {
    // A node can lose its own write to the other side of a partition only after that has ended.
    const cut = near.find(
      (each) =>
        each.relation === 'cut-off' &&
        each.node === reader &&
        (each.peers === undefined || each.span.targets.includes(each.node)) &&
        each.toNs <= getEndNs(symptom),
    );
    if (cut !== undefined) return linkDisruption(cut, recording);
  } else {
    const findOf = (own: string | undefined, other = ''): Disruption | undefined =>
      near.find(({ node, peers }) => node === own && (peers?.includes(other) ?? true));
    const ofReader = findOf(reader, writer);
    const ofWriter = findOf(writer, reader);
    const isWriterTarget =
      ofWriter?.span === ofReader?.span && ofWriter?.span.targets.includes(ofWriter.node);
    if (ofReader !== undefined && isWriterTarget !== true)
      return linkDisruption(ofReader, recording);
    if (ofWriter !== undefined) {
      const isReplaced = hasFailedOver(ofWriter, getEndNs(symptom), scene);
      return linkDisruption(ofWriter, recording, isReplaced ? 'failed-over' : 'source-disrupted');
    }
  }
  const hook = findHook(scene, reader, [fromNs, getEndNs(symptom)]);
  return hook && linkTargeted(hook, reader);
}
