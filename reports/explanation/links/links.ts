// Decides which faults and incidents belong in a story.
//
// A run has dozens of faults, and those nearest to the symptom are usually harmless. So time alone
// never selects one. The search begins at the evidence, and follows what the records connect to it: the
// bytes that held a lost value, the files that a crashed process read, the fault behind which a node
// answered. A link is a reason to look, and not a proof; `dtest shrink` tests which faults are needed.
import {
  type FaultSpan,
  listFaultTargets,
  readFaultField,
} from '../../../core/faults/fault-spans.ts';
import { countOccurrences } from '../../evidence/accesses.ts';
import { type Scene, getEndNs } from '../scene.ts';
import { type Evidence, listEvidence } from './evidence.ts';
import { linkFaults } from './fault-links.ts';
import {
  type IncidentLink,
  type Loss,
  type Recording,
  linkCrash,
  linkFailedSyncs,
  linkLoss,
  linkPeriod,
} from './incident-links.ts';
import { type Incident, listIncidents, listTimedEvents, resolutionNs } from './incidents.ts';
import { followValue } from './value-trail.ts';

export interface Links {
  /** The first is the earliest. */
  readonly evidence: readonly Evidence[];
  readonly recording: Recording;
  readonly loss: Loss | undefined;
  readonly incidents: readonly IncidentLink[];
  /** The linked faults that no incident describes. */
  readonly faults: readonly FaultSpan[];
  /** The faults that began before the violation, and have no link to it. */
  readonly unlinked: readonly FaultSpan[];
}

export function findLinks(scene: Scene): Links {
  const events = listTimedEvents(scene.timeline ?? []);
  const recording = { events, incidents: listIncidents(events) };
  const evidence = listEvidence(scene);
  const loss = findLoss(scene, recording);
  const all = evidence.flatMap((each) => {
    if (each.kind === 'crash') return linkCrash(each, recording);
    return each.kind === 'result' && loss !== undefined
      ? linkLoss(loss, each, recording)
      : linkPeriod(each, recording);
  });
  const withCauses = [...all, ...all.flatMap((link) => linkFailedSyncs(link, recording))];
  const incidents = [...Map.groupBy(withCauses, ({ incident }) => incident).values()].flatMap(
    (same) => same.slice(0, 1),
  );
  const linked = new Set(
    evidence.flatMap((each) => linkFaults(scene, each, loss?.trail.undelivered ?? [])),
  );
  const hasMachines = events.some(({ kind }) => kind === 'start');
  // The recording knows what such a fault has really done, which may be nothing.
  const isRecorded = (span: FaultSpan): boolean =>
    hasMachines &&
    (canFailCalls(span) || recording.incidents.some((each) => hasCaused(span, each)));
  const begun = scene.faults.filter(({ begin }) => begin.timeNs <= scene.toNs);
  const faults = begun
    .filter((span) => isNecessary(span, scene) || linked.has(span))
    .filter((span) => !isRecorded(span));
  const unlinked = begun.filter(
    (span) =>
      !faults.includes(span) && !incidents.some(({ incident }) => hasCaused(span, incident)),
  );
  // A fault that shrinking has found necessary needs no other link.
  const necessary = unlinked.filter((span) => isNecessary(span, scene));
  return {
    evidence,
    recording,
    loss,
    incidents,
    faults: [...faults, ...necessary],
    unlinked: unlinked.filter((span) => !necessary.includes(span)),
  };
}

/** Returns in how many runs the failure did not recur without each planned fault, if the run was shrunk. */
export function countPassesWithout({ begin }: FaultSpan, { facts, plan }: Scene): number {
  // Older versions have no count. The restart of the recovery check is not a planned fault.
  const passes = facts?.passesWithoutFault;
  return typeof passes === 'number' && begin.faultId in (plan?.faults ?? []) ? passes : 0;
}

function isNecessary(span: FaultSpan, scene: Scene): boolean {
  return countPassesWithout(span, scene) > 0;
}

function canFailCalls({ begin }: FaultSpan): boolean {
  return begin.fault === 'disk' && readFaultField(begin, 'variant') !== 'slow';
}

/** These act on the links or the clocks of a node, so an incident meanwhile has another cause. */
const faultsWithoutIncidents = new Set([
  'partition',
  'flaky',
  'reset',
  'pause',
  'clock',
  'wall-clock',
]);

function hasCaused(span: FaultSpan, { node, timeNs }: Incident): boolean {
  const { begin, end } = span;
  const targets = listFaultTargets(span);
  return (
    !faultsWithoutIncidents.has(begin.fault) &&
    timeNs >= begin.timeNs - resolutionNs &&
    timeNs <= (end?.timeNs ?? Infinity) + resolutionNs &&
    (targets.length === 0 || targets.includes(node))
  );
}

/** Finds the value that the wrong result lacks, although it had been written. */
function findLoss(
  { members, followed, neighbors, toNs }: Scene,
  { events }: Recording,
): Loss | undefined {
  const symptom = (
    members.find(({ isSymptom }) => isSymptom) ??
    members.findLast(({ relevance }) => relevance === 'culprit')
  )?.record;
  if (symptom === undefined) return undefined;
  const value = followed.find(
    (each) =>
      countOccurrences(symptom, each) === 0 && each.write.invoke.timeNs < symptom.invoke.timeNs,
  );
  if (value === undefined) return undefined;
  const lastRead = neighbors.findLast(
    (each) =>
      each.invoke.timeNs < symptom.invoke.timeNs && (countOccurrences(each, value) ?? 0) > 0,
  );
  const { write } = value;
  const seenNs = Math.max(write.invoke.timeNs, lastRead === undefined ? 0 : getEndNs(lastRead));
  return { trail: followValue(value, events, toNs), write, seenNs };
}
