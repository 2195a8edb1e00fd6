// Lists the violations of a run. The headline quotes one of them, but that is often a late symptom:
// replicas may report different states for half a minute before a client reads a wrong value.
import type { StatusSample } from '../../core/faults/nemesis.ts';
import { findRespondingNode } from '../../core/history/history.ts';
import type { Finding } from '../../core/verdict/finding.ts';
import { listViolations, selectViolation } from '../evidence/violations.ts';
import { formatViolationId, resolveViolation } from '../evidence/witness.ts';
import { listViolationFindings, toVerdict } from '../findings.ts';
import { findFocus } from '../focus.ts';
import { compareFindings } from '../precedence.ts';
import { type Scene, findSymptom, isStall, locateDamage } from '../scene.ts';

/** Something that is known to be wrong. */
export interface LocatedViolation extends Period {
  /** Tells it from the other violations of its run. */
  readonly id: string;
  readonly scene: Scene;
  readonly summary: string;
  /** The sentence under which the results list it. A checker's verdict has only its worst violation. */
  readonly listedAs: string | undefined;
  /** The node that showed it. */
  readonly node: string | undefined;
  /** Whether it is the violation that the headline quotes. */
  readonly isQuoted: boolean;
  /** Absent if a checker has found it in the history. */
  readonly finding: Finding | undefined;
}

/** Where and when something went wrong. */
interface Period {
  readonly kind: 'result' | 'crash' | 'reports' | 'outage';
  /** The nodes that are involved. It is empty if any node may be. */
  readonly nodes: readonly string[];
  /** Until then, all was known to be well. */
  readonly fromNs: number;
  /** Infinity if it is unknown. */
  readonly atNs: number;
}

/** The last success can precede the fault that began an outage by this much, if another fault is active. */
const onsetNs = 0.1e9;
/** A node that recovers from a fault can be hit again before it serves. */
const recoveryNs = 1e9;

/** Lists the earliest first. An outage is known only at the end of a run, and so comes last. */
export function listLocatedViolations(scene: Scene): LocatedViolation[] {
  // The subject comes first among the findings, but the order of the violations must not depend on it.
  const findings = listViolationFindings(scene.results).toSorted(compareFindings);
  const all = findings.flatMap((finding) => locateFinding(finding, scene));
  const getOrder = ({ kind, atNs, finding }: LocatedViolation): number => {
    if (kind === 'outage') return Number.MAX_VALUE;
    // A crash that only a log shows has no time of its own, but its finding has a limit.
    return Number.isFinite(atNs) ? atNs : (finding?.atNs ?? Number.MAX_SAFE_INTEGER);
  };
  return all.sort((one, other) => getOrder(one) - getOrder(other));
}

/** Each further example takes two passes through the history, so a long one gets fewer. */
const maxExamples = 8;
const maxExaminedOperations = 400_000;

/** Lists the violation that a finding quotes, and then its other examples of that kind. */
function locateFinding(finding: Finding, scene: Scene): LocatedViolation[] {
  const isLeading = finding.signature === scene.finding.signature;
  const part = isLeading ? scene.part : toVerdict(finding, scene.results.verdict);
  const all = listViolations(part);
  const worst = selectViolation(part, all);
  const { ok = 0, fail = 0, info = 0 } = scene.results.stats?.counts ?? {};
  const affordable = Math.floor(maxExaminedOperations / (ok + fail + info + 1));
  // A judged finding is one event, whatever else the verdict of its check has counted.
  const judged = finding.kind === 'anomaly' ? undefined : finding;
  const examples = (judged === undefined ? all : [])
    .filter(({ kind, field }) => kind !== 'invariant' && field === worst.field)
    .filter(({ id }) => id !== worst.id)
    .slice(0, Math.min(maxExamples - 1, affordable));
  return [worst, ...examples].map((violation) => {
    const isWorst = violation === worst;
    const own =
      isLeading && isWorst
        ? scene
        : locateDamage(
            scene,
            resolveViolation({ finding, part, violation }, scene.history),
            scene.roles,
          );
    const symptom = findSymptom(own);
    return {
      ...locateWitness(own),
      id: formatViolationId(finding.signature, violation, worst),
      scene: own,
      summary: judged?.summary ?? own.witness.summary,
      listedAs: isWorst ? finding.summary : undefined,
      node: judged?.node ?? own.witness.node ?? (symptom && findRespondingNode(symptom)),
      isQuoted: own === scene,
      finding: judged,
    };
  });
}

function locateWitness(scene: Scene): Period {
  const { finding, fromNs, toNs } = scene;
  const { kind, node, atNs = Infinity } = finding;
  const nodes = node === undefined ? [...scene.nodes] : [node];
  if (kind === 'two-leaders' || kind === 'diverged-replicas') return describeReports(scene, toNs);
  const hasExited = finding.evidence.kind === 'crashes';
  if (hasExited || kind === 'crash' || kind === 'logged-failure') {
    const endNs = hasExited ? toNs : atNs;
    return { kind: 'crash', nodes, fromNs: endNs, atNs: endNs };
  }
  if (!isStall(scene)) return { kind: 'result', nodes, fromNs, atNs: toNs };
  // The cause of an outage is what followed the last success, and not what precedes the verdict.
  const { atNs: lastSuccessNs } = findFocus(scene, scene);
  const later = scene.faults.filter(({ end }) => (end?.timeNs ?? Infinity) >= lastSuccessNs);
  const beginNs = Math.max(lastSuccessNs, later[0]?.begin.timeNs ?? 0);
  const ends = later
    .filter(({ begin }) => begin.timeNs <= beginNs + onsetNs)
    .map(({ end }) => end?.timeNs ?? Infinity);
  return {
    kind: 'outage',
    nodes,
    fromNs: lastSuccessNs,
    atNs: Math.max(beginNs, ...ends) + recoveryNs,
  };
}

function describeReports({ finding, statusSamples = [] }: Scene, atNs: number): Period {
  const reports = finding.evidence.kind === 'reports' ? finding.evidence.reports : [];
  const nodes = reports.map(({ node }) => node);
  const firstNs = Math.min(atNs, ...reports.map(({ timeNs }) => timeNs));
  const fromNs = findLastAgreement(statusSamples, nodes, firstNs) ?? firstNs;
  return { kind: 'reports', nodes, fromNs, atNs };
}

/** Returns when a node first reported the last state that all of these nodes have reported. */
function findLastAgreement(
  samples: readonly StatusSample[],
  nodes: readonly string[],
  untilNs: number,
): number | undefined {
  const reports = samples
    .filter(({ timeNs }) => timeNs < untilNs)
    .flatMap(({ timeNs, statuses }) =>
      nodes.flatMap((node) => {
        const { appliedIndex, stateHash } = statuses[node] ?? {};
        return stateHash === undefined
          ? []
          : { timeNs, node, state: `${appliedIndex} ${stateHash}` };
      }),
    );
  return [...Map.groupBy(reports, ({ state }) => state).values()].findLast(
    (same) => new Set(same.map(({ node }) => node)).size === nodes.length,
  )?.[0]?.timeNs;
}
