// Finds the incidents of simulated machines that the recording connects to a piece of evidence.
import { findRespondingNode } from '../../../core/history/history.ts';
import {
  type CauseLink,
  type FaultAct,
  isLinked,
  isStorageLink,
} from '../../../core/verdict/cause.ts';
import type { TimedEvent } from '../../../core/run/timeline.ts';
import { formatSeconds } from '../explanation.ts';
import { getEndNs } from '../../../diagnosis/scene.ts';
import type { LocatedViolation } from '../../../diagnosis/links/located-violations.ts';
import {
  type DamageEvent,
  type Incident,
  hasFailedOn,
  resolutionNs,
} from '../../../diagnosis/links/incidents.ts';
import type { Process, Recording } from '../../../diagnosis/links/recording.ts';
import {
  findFirstFailedStart,
  listEarlierProcesses,
  listInheritedDamage,
} from '../../../diagnosis/links/starts.ts';
import { listFailedCallsSinceSighting } from '../../../diagnosis/links/storage-links.ts';
import type { Loss } from '../../../diagnosis/links/value-trail.ts';
import type { LinkedViolation } from '../../../diagnosis/links/violations.ts';

export interface IncidentLink {
  readonly incident: Incident;
  /** How it is connected to the evidence, as a clause. It may be empty. */
  readonly reason: string;
  /** The part of the incident's damage that is connected. */
  readonly damage: readonly DamageEvent[];
  /** Set if it is the last restart of a node involved. With `only`, nothing else connects it. */
  readonly lastRestart?: 'only' | 'also' | undefined;
  /** Set if a note names it, and no step. */
  readonly isMinor?: boolean;
}

/** Failed calls are rare, but a run with disk faults has too many to show all. */
const maxFailedCalls = 2;

/** Finds the incidents of the events that a cause names. */
export function linkCause(link: CauseLink, recording: Recording): IncidentLink[] {
  if (!isLinked(link)) return [];
  const isAt = ({ timeNs }: { readonly timeNs: number }): boolean =>
    Math.abs(timeNs - link.atNs) <= resolutionNs;
  const incident = recording.incidents.find(({ node, damage, failedCalls, end }) => {
    const events = { damage, 'failed-call': failedCalls, fault: end ? [end] : [] }[link.kind];
    return node === link.node && events.some(isAt);
  });
  if (incident === undefined) return [];
  if (link.kind !== 'damage') return [linkWhole(incident, '')];
  const damage = incident.damage.filter((each) => each.damage.path === link.path);
  const earlier = link.afterFailedCall ? linkCause(link.afterFailedCall, recording) : [];
  return [{ incident, damage, reason: '' }, ...earlier];
}

export function linkLoss(
  loss: Loss,
  { nodes, atNs, link }: LinkedViolation,
  recording: Recording,
): IncidentLink[] {
  const { trail, write, seenNs } = loss;
  const { name, isText, files } = trail;
  const incidents = recording.incidents.filter(({ timeNs }) => timeNs <= atNs);
  const destroyers = incidents.flatMap((incident): IncidentLink | [] => {
    const damage = incident.damage.filter((each) => trail.damage.includes(each));
    const reason = isText
      ? `this destroyed bytes that held the value ${name}`
      : `this destroyed bytes that were written during the update with ${name}`;
    return damage.length === 0 ? [] : { incident, reason, damage };
  });
  // An earlier error can leave a file in a state that the program mishandles much later.
  const holes = incidents.flatMap((incident): IncidentLink | [] => {
    const damage = incident.damage.filter(
      ({ damage: { cause, path } }) =>
        cause === 'failed sync' && files.get(incident.node)?.has(path) === true,
    );
    return damage.length === 0 ? [] : { incident, damage, reason: relateToWrite(incident, loss) };
  });
  const failures = incidents
    .filter((incident) => hasFailedOn(incident, files.get(incident.node) ?? []))
    .map((incident) => linkWhole(incident, relateToWrite(incident, loss)));
  const own = new Set(linkCause(link, recording).map(({ incident }) => incident));
  const all = holes.length > 0 ? holes : failures;
  const weaker = isStorageLink(link)
    ? all.filter(({ incident }) => own.has(incident))
    : all.slice(-maxFailedCalls);
  // A node serves from memory what it has lost on disk, until it restarts.
  const holders = new Set([findRespondingNode(write), ...files.keys(), ...trail.receivers]);
  const ends = listFirstEnds(
    incidents
      .filter(({ node }) => holders.has(node) || nodes.includes(node))
      .filter(
        ({ node, timeNs }) => timeNs > seenNs && timeNs >= (trail.writtenNs.get(node) ?? -Infinity),
      )
      // The value was still on its disk then.
      .filter(
        ({ node, timeNs }) =>
          !trail.damage.some((each) => each.node === node && each.timeNs > timeNs),
      ),
  ).map((incident) => ({
    incident,
    reason: `it is the node's first restart since ${name} was last seen`,
    damage: [],
  }));
  if (destroyers.length > 0) return [...destroyers, ...ends];
  return ends.length === 0 ? [] : [...weaker, ...ends, ...linkInterruption(loss, incidents)];
}

/**
 * Links the calls that failed between the last sighting of a value and its loss, in any process. The first
 * and the last get a step, unless the same loss is known to occur without the faults after `neededNs`.
 */
export function linkFailedCalls(
  loss: Loss,
  recording: Recording,
  neededNs: number,
): IncidentLink[] {
  const reason = `this came between the last sighting of ${loss.trail.name} and its loss`;
  return listFailedCallsSinceSighting(loss, recording).flatMap((call, at, all) => {
    const incident = recording.incidents.find(({ failedCalls }) => failedCalls.includes(call));
    const isMinor = call.timeNs > neededNs || (at > 0 && at < all.length - 1);
    return incident === undefined ? [] : { ...linkWhole(incident, reason), isMinor };
  });
}

/** Finds the incidents of an act: its failed call, and the ends of processes that it has caused at once. */
export function linkAct({ nodes, call, atNs }: FaultAct, { incidents }: Recording): IncidentLink[] {
  const isAt = (event: TimedEvent | undefined, timeNs = Infinity): boolean =>
    event !== undefined && Math.abs(event.timeNs - timeNs) <= resolutionNs;
  return incidents
    .filter(({ node }) => nodes.includes(node))
    .filter(
      ({ failedCalls, end }) =>
        isAt(end, atNs) || failedCalls.some((each) => isAt(each, call?.atNs)),
    )
    .map((incident) => linkWhole(incident, ''));
}

/** The state of a node comes from its last restart. For a crash loop, that is the one before the loop. */
export function linkLastRestarts(
  { nodes, atNs }: LocatedViolation,
  recording: Recording,
): IncidentLink[] {
  return nodes.flatMap((node): IncidentLink | [] => {
    const process = recording.findProcess(node, atNs);
    if (process === undefined) return [];
    const first = findFirstFailedStart(process, atNs, recording) ?? process;
    const { end } = listEarlierProcesses(first, recording).at(-1) ?? {};
    const incident = end && recording.incidents.find((each) => each.end === end);
    const reason = 'it is the last restart before the violation';
    return incident === undefined ? [] : { incident, reason, damage: [], lastRestart: 'only' };
  });
}

/** Says when the value was written, as seen from an error on one of its files. */
function relateToWrite({ timeNs }: Incident, { trail: { name }, write }: Loss): string {
  if (timeNs < write.invoke.timeNs)
    return `the write of ${name} comes later, at ${formatSeconds(write.invoke.timeNs)}, and goes to the same file`;
  return timeNs <= getEndNs(write)
    ? `the write of ${name}, which goes to the same file, is in progress`
    : `the write of ${name} came earlier, and this is one of the files that it reaches`;
}

/** Finds the end of the process that was serving the write. The response to a read of the value can arrive after it. */
function linkInterruption({ trail, write }: Loss, incidents: readonly Incident[]): IncidentLink[] {
  if (write.complete?.phase !== 'info') return [];
  const incident = incidents.find(
    ({ node, end }) =>
      node === findRespondingNode(write) &&
      end !== undefined &&
      end.timeNs >= write.invoke.timeNs &&
      end.timeNs <= getEndNs(write),
  );
  const reason = `the write of ${trail.name} was still in progress`;
  return incident === undefined ? [] : [{ incident, reason, damage: [] }];
}

/** The data of a failed sync can stay readable until a later power loss, whose cause is then that sync. */
export function linkFailedSyncs(
  { incident, damage }: IncidentLink,
  { incidents }: Recording,
): IncidentLink[] {
  const paths = damage.flatMap(({ damage: { cause, path } }) =>
    cause === 'failed sync' ? path : [],
  );
  if (hasFailedOn(incident, paths)) return [];
  const earlier = incidents.filter(
    ({ node, timeNs }) => node === incident.node && timeNs < incident.timeNs,
  );
  return earlier
    .slice(earlier.findLastIndex(({ end }) => end?.kind === 'power') + 1)
    .filter((each) => hasFailedOn(each, paths) && each.damage.length === 0)
    .slice(-maxFailedCalls)
    .map((each) => linkWhole(each, 'the data of this sync stays readable, but is not on the disk'));
}

function linkWhole(incident: Incident, reason: string): IncidentLink {
  return { incident, reason, damage: incident.damage };
}

function listFirstEnds(incidents: readonly Incident[]): Incident[] {
  const ends = incidents.filter(({ end }) => end !== undefined);
  return [...Map.groupBy(ends, ({ node }) => node).values()].flatMap((own) => own.slice(0, 1));
}

const maxInherited = 3;

export function linkCrash(
  { nodes: [node], atNs }: LocatedViolation,
  recording: Recording,
): IncidentLink[] {
  const process = recording.findProcess(node, atNs);
  if (process === undefined) return [];
  const first = findFirstFailedStart(process, atNs, recording);
  const own = linkProcess(first ?? process, first !== undefined, recording);
  const exit = recording.incidents.find(({ end }) => end !== undefined && end === first?.end);
  if (exit === undefined || first === process)
    return own.filter(({ incident }) => incident.timeNs <= atNs + resolutionNs);
  return [...own, linkWhole(exit, 'it is the first of the starts that fail')];
}

/** Links what a crashed process has met: its own failed calls, and the files that it started with. */
function linkProcess(process: Process, isStarting: boolean, recording: Recording): IncidentLink[] {
  const ownCalls = new Set(process.failedCalls);
  const failed = recording.incidents
    .filter(({ failedCalls }) => failedCalls.some((call) => ownCalls.has(call)))
    .map((incident) => linkWhole(incident, 'this happened in the process that crashes'));
  const met = listInheritedDamage(process, recording);
  const previous = listEarlierProcesses(process, recording).at(-1);
  const inherited = recording.incidents.flatMap((incident): IncidentLink | [] => {
    const own = met.filter(({ event }) => incident.damage.includes(event));
    if (own.length > 0) {
      const what = own.some(({ isRead }) => isRead) ? 'these damaged bytes' : 'this file';
      const reason = `a later process reads ${what}, and crashes`;
      return { incident, damage: own.map(({ event }) => event), reason };
    }
    // A failed call explains more than a restart that left the files intact.
    if (!isStarting || (failed.length > 0 && incident.damage.length === 0)) return [];
    const isPrevious =
      (incident.end !== undefined && incident.end === previous?.end) ||
      incident.damage.some((each) => previous?.events.includes(each));
    return isPrevious
      ? linkWhole(incident, 'the process that crashes is the next one to start')
      : [];
  });
  return [...failed.slice(-maxFailedCalls), ...inherited.slice(-maxInherited)];
}

const periodReasons: Readonly<Record<LocatedViolation['kind'], string>> = {
  result: 'the node served an operation of the violation',
  reports: 'it came after the last equal reports of these nodes',
  outage: 'it came during the faults with which the outage began',
  crash: '',
};

/** Links the first restart of each involved node while things went wrong, and the damage nearest to the symptom. */
export function linkPeriod(
  { kind, nodes, fromNs, atNs }: LocatedViolation,
  recording: Recording,
): IncidentLink[] {
  const incidents = recording.incidents.filter(
    ({ node, timeNs }) =>
      timeNs >= fromNs && timeNs <= atNs && (kind === 'outage' || nodes.includes(node)),
  );
  const harmful = incidents.filter(
    ({ damage, failedCalls }) => damage.length + failedCalls.length > 0,
  );
  const linked = new Set([
    ...listFirstEnds(incidents),
    ...[...Map.groupBy(harmful, ({ node }) => node).values()].flatMap((own) =>
      kind === 'outage' ? own.slice(0, 1) : own.slice(-1),
    ),
  ]);
  return [...linked].map((incident) => linkWhole(incident, periodReasons[kind]));
}
