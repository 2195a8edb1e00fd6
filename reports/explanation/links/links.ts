// Decides which faults and incidents belong in a story.
//
// A run has dozens of faults, and those nearest to the symptom are usually harmless. So time alone
// never selects one. A story has the event that the violation's cause names. Beyond that, the
// search begins at the evidence, and follows what the records connect to it: the
// bytes that held a lost value, the files that a crashed process read, the fault behind which a node
// answered. A link is a reason to look, and not a proof. If an experiment has shown which fault the failure
// needs, the story has that one, and leaves out those that were merely active near the violation.
import { getFaultAction } from '../../../core/faults/fault-action.ts';
import type { FaultSpan } from '../../../core/faults/fault-spans.ts';
import { findFollowedCause } from '../../../diagnosis/bugs/subject.ts';
import {
  type FaultAct,
  type FaultExperiment,
  describeLink,
  getEffectNs,
  isLinked,
  listLinkedFaults,
} from '../../../core/verdict/cause.ts';
import type { Scene } from '../../../diagnosis/scene.ts';
import { linkFaults, linkNearFaults, listLastRestarts } from './fault-links.ts';
import {
  type IncidentLink,
  linkAct,
  linkCause,
  linkFailedCalls,
  linkLastRestarts,
  linkCrash,
  linkFailedSyncs,
  linkLoss,
  linkPeriod,
} from './incident-links.ts';
import { type Incident, maxIncidentNs, resolutionNs } from '../../../diagnosis/links/incidents.ts';
import { Recording } from '../../../diagnosis/links/recording.ts';
import { type LinkedViolation, listLinkedViolations } from '../../../diagnosis/links/violations.ts';

export interface Links {
  /** The violation with which the story begins. */
  readonly first: LinkedViolation;
  /** Whether that is not the earliest violation, but a later one whose bug a replay has followed. */
  readonly skipsEarliest: boolean;
  /** The violations that get steps: the first, and the one that the verdict quotes. */
  readonly evidence: readonly LinkedViolation[];
  /** One violation for each further cause. */
  readonly others: readonly LinkedViolation[];
  /** The experiment on the first violation, if it has a result. */
  readonly experiment: FaultExperiment | undefined;
  readonly recording: Recording;
  readonly incidents: readonly IncidentLink[];
  /** The linked faults that no incident describes. */
  readonly faults: readonly FaultSpan[];
  /** Those of `faults` that are the last restart of a node involved. */
  readonly lastRestarts: readonly FaultSpan[];
  /** False if the story has a fault only because it is such a restart, or has none. */
  readonly hasEvidence: boolean;
  /** The faults that began before the violation, and have no link to it. */
  readonly unlinked: readonly FaultSpan[];
}

export function findLinks(scene: Scene): Links {
  const recording = new Recording(scene);
  const all = listLinkedViolations(scene, recording);
  const followed = findFollowed(all, scene);
  const violations = listDistinct(followed ? [...new Set([followed, ...all])] : all);
  const told = violations.filter(({ isQuoted }, at) => at === 0 || isQuoted);
  const tried = told[0]?.saved?.experiment;
  const experiment = tried?.outcome === 'unfinished' ? undefined : tried;
  const act = experiment?.outcome === 'last-needed' ? experiment.act : undefined;
  const evidence = told.map((each, at) =>
    experiment && at === 0 ? dropRefutedLink(each, act) : each,
  );
  const first = evidence[0] as LinkedViolation;
  const incidents = linkIncidents(evidence, recording, experiment);
  const lastRestarts = listLastRestarts(first);
  const linked = new Set([
    ...evidence.flatMap((each) => linkFaults(each, each.loss?.trail.undelivered ?? [])),
    ...(experiment === undefined ? evidence.flatMap(linkNearFaults) : []),
  ]);
  const causeIds = [
    ...evidence.flatMap(({ link }) => listLinkedFaults(link)),
    ...(act?.isBeginning && act.fault ? [act.fault] : []),
  ].map(({ faultId }) => faultId);
  const listFaultsOf = ({ end, damage, failedCalls }: Incident): FaultSpan[] =>
    [end, damage[0], failedCalls[0]].flatMap(
      (event) => (event && recording.findFault(event)) ?? [],
    );
  const recorded = new Set(recording.incidents.flatMap(listFaultsOf));
  const described = new Set(incidents.flatMap(({ incident }) => listFaultsOf(incident)));
  // The recording knows what such a fault has really done, which may be nothing.
  const isRecorded = (span: FaultSpan): boolean =>
    recorded.has(span) ||
    (recording.processes.length > 0 && getFaultAction(span, scene.nemeses) === 'fails-calls');
  // A fault that a cause names, or that shrinking has found necessary, needs no other link.
  const isRequired = (span: FaultSpan): boolean =>
    causeIds.includes(span.faultId) || countPassesWithout(span, scene) > 0;
  const begun = scene.faults.filter(({ begin }) => begin.timeNs <= scene.toNs);
  const faults = begun.filter((span) =>
    isRequired(span)
      ? !described.has(span)
      : (linked.has(span) || lastRestarts.includes(span)) && !isRecorded(span),
  );
  return {
    first,
    skipsEarliest: followed !== undefined && followed !== all[0],
    evidence,
    others: violations.filter((each) => !told.includes(each)),
    experiment,
    recording,
    incidents,
    faults,
    lastRestarts,
    hasEvidence:
      experiment !== undefined ||
      incidents.some(({ lastRestart }) => lastRestart !== 'only') ||
      faults.some((span) => isRequired(span) || linked.has(span)),
    unlinked: begun.filter(
      (span) =>
        !faults.includes(span) && !described.has(span) && span.faultId !== act?.fault?.faultId,
    ),
  };
}

/** A link to a fault says only that it concerned the node. The failure does not need one that follows `act`. */
function dropRefutedLink(violation: LinkedViolation, act: FaultAct | undefined): LinkedViolation {
  const { link, scene } = violation;
  if (link.kind !== 'fault' || link.atNs <= (act?.atNs ?? -Infinity) + maxIncidentNs)
    return violation;
  const faults = scene.faults.filter(({ begin }) => begin.timeNs <= violation.atNs).length;
  return { ...violation, link: { kind: 'unlinked', faults } };
}

/** Returns the earliest violation of the bug that a replay has followed, if the run is one and shows it. */
function findFollowed(
  all: readonly LinkedViolation[],
  { facts, results }: Scene,
): LinkedViolation | undefined {
  const cause = findFollowedCause(results, facts);
  return cause && all.find((each) => each.id === cause.violation.id);
}

/**
 * Keeps one of the violations that a story would tell alike: the quoted one, the first of all, or the worst.
 * The first also stays beside the quoted one if it was examined, because the story begins with that result.
 */
function listDistinct(all: readonly LinkedViolation[]): LinkedViolation[] {
  const alike = Map.groupBy(all, ({ finding, scene, link }) => {
    return `${finding?.signature ?? scene.part.checker}\n${isLinked(link) ? describeLink(link) : ''}`;
  });
  const kept = [...alike.values()].flatMap(
    (same) =>
      same.find(({ isQuoted }) => isQuoted) ??
      same.find((each) => each === all[0] || each.listedAs !== undefined) ??
      same.slice(0, 1),
  );
  return [...new Set([...all.slice(0, 1).filter(wasExamined), ...kept])];
}

/** Whether further runs of the seed have added to its cause. */
function wasExamined({ saved }: LinkedViolation): boolean {
  return saved?.experiment !== undefined || (saved?.calls ?? []).some(({ stack }) => stack?.length);
}

function linkIncidents(
  evidence: readonly LinkedViolation[],
  recording: Recording,
  experiment: FaultExperiment | undefined,
): IncidentLink[] {
  const all = evidence.flatMap((each) => {
    if (each.kind === 'crash') return linkCrash(each, recording);
    if (each.loss !== undefined) return linkLoss(each.loss, each, recording);
    return experiment === undefined ? linkPeriod(each, recording) : [];
  });
  const act = experiment?.outcome === 'last-needed' ? experiment.act : undefined;
  const isSameViolation = experiment !== undefined && experiment.shownAs === undefined;
  const neededNs = isSameViolation ? (act ? getEffectNs(act) : -Infinity) + resolutionNs : Infinity;
  const ofCauses = evidence.flatMap(({ link }) => linkCause(link, recording));
  const withCauses = [
    ...all,
    ...all.flatMap((link) => linkFailedSyncs(link, recording)),
    ...ofCauses,
    ...(act === undefined ? [] : linkAct(act, recording)),
    ...evidence.flatMap(({ loss }) => (loss ? linkFailedCalls(loss, recording, neededNs) : [])),
    ...evidence.slice(0, 1).flatMap((each) => linkLastRestarts(each, recording)),
  ];
  return [...Map.groupBy(withCauses, ({ incident }) => incident).values()].flatMap((same) => {
    // The first gives the reason, but a cause may know more of the damage.
    const damage = [...new Set(same.flatMap((link) => link.damage))];
    const also = same.some(({ lastRestart }) => lastRestart) ? 'also' : undefined;
    return same.slice(0, 1).map((link) => ({ lastRestart: also, ...link, damage }));
  });
}

/** Returns in how many runs the failure did not recur without each planned fault, if the run was shrunk. */
export function countPassesWithout({ faultId }: FaultSpan, { facts, plan }: Scene): number {
  // The restart of the recovery check is not a planned fault.
  const passes = facts?.passesWithoutFault;
  return typeof passes === 'number' && faultId in (plan?.faults ?? []) ? passes : 0;
}
