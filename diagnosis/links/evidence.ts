// Lists the violations of a run. The verdict quotes one of them, but that is often a late symptom:
// replicas may report different states for half a minute before a client reads a wrong value.
import type { StatusSample } from '../../core/faults/nemesis.ts';
import { findRespondingNode } from '../../core/history/history.ts';
import type { RunFinding } from '../../core/verdict/finding.ts';
import { type Verdict, hasPart } from '../../core/verdict/verdict.ts';
import { listViolations, selectViolation } from '../evidence/violations.ts';
import { formatViolationId, listInvalidParts, resolveViolation } from '../evidence/witness.ts';
import { classifyFailure } from '../failure-kind.ts';
import { findFocus } from '../focus.ts';
import { type Scene, findSymptom, isStall, locateDamage } from '../scene.ts';
import { getVerdictEvidence } from '../evidence/derive-evidence.ts';
import type { EvidenceReport } from '../../core/verdict/evidence.ts';

/** Something that is known to be wrong. */
export interface Evidence extends Period {
  /** Tells it from the other violations of its run. */
  readonly id: string;
  /** That of its own witness, or of the quoted one if it is only a finding. */
  readonly scene: Scene;
  readonly summary: string;
  /** The sentence under which the results list it. A checker's verdict has only its worst violation. */
  readonly listedAs: string | undefined;
  /** The node that showed it. */
  readonly node: string | undefined;
  /** Whether it is the violation that the verdict quotes. */
  readonly isQuoted: boolean;
  /** Absent if a checker has found it in the history. */
  readonly finding: RunFinding | undefined;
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
export function listEvidence(scene: Scene): Evidence[] {
  const findings = (scene.results.findings ?? []).filter(({ status }) => status === 'violation');
  const own = findings.find(({ cause }) => cause === getVerdictEvidence(scene.part).cause);
  const { verdict } = scene.results;
  // A checker's verdict is a finding too, but only its own evidence has the operations.
  const isFindingOf = (finding: RunFinding, part: Verdict): boolean =>
    finding.kind === 'anomaly' &&
    (verdict.parts ?? [verdict]).some((each) => hasFinding(each, finding) && hasPart(each, part));
  // The findings leave out what only repeats another, such as the log line of a crash.
  const isListed = (part: Verdict): boolean =>
    findings.length === 0 ||
    part === scene.part ||
    findings.some((each) => isFindingOf(each, part));
  const invalid = listInvalidParts(verdict);
  const checked = invalid.filter(
    (part) => getVerdictEvidence(part).cause === undefined && isListed(part),
  );
  const all = [
    { ...describeScene(scene, 0, own), isQuoted: true },
    ...checked.flatMap((part) => listExamples(part, invalid.indexOf(part), scene)),
    ...findings
      .filter((each) => each !== own && !checked.some((part) => isFindingOf(each, part)))
      .map((each) => describeFinding(each, scene)),
  ];
  const getOrder = ({ kind, atNs, finding }: Evidence): number => {
    if (kind === 'outage') return Number.MAX_VALUE;
    // The witness of an uncaught exception has no time, but its finding does.
    return Number.isFinite(atNs) ? atNs : (finding?.atNs ?? Number.MAX_SAFE_INTEGER);
  };
  return all.sort((one, other) => getOrder(one) - getOrder(other));
}

function hasFinding(verdict: Verdict, { cause }: RunFinding): boolean {
  return cause === classifyFailure(verdict)?.signature;
}

/** Each further example takes two passes through the history, so a long one gets fewer. */
const maxExamples = 8;
const maxExaminedOperations = 400_000;

/** Lists a part's violations, except the quoted one. */
function listExamples(part: Verdict, partAt: number, scene: Scene): Evidence[] {
  const all = listViolations(part);
  const worst = selectViolation(part, all);
  const { ok = 0, fail = 0, info = 0 } = scene.results.stats?.counts ?? {};
  const affordable = Math.floor(maxExaminedOperations / (ok + fail + info + 1));
  const examples = all
    .filter(({ kind, field }) => kind !== 'invariant' && field === worst.field)
    .filter(({ id }) => id !== worst.id)
    .slice(0, Math.min(maxExamples - 1, affordable));
  return [...(part === scene.part ? [] : [worst]), ...examples].map((violation) => {
    const own = locateDamage(scene, resolveViolation(part, violation, scene.history), scene.roles);
    return {
      ...describeScene(own, partAt),
      listedAs: violation === worst ? part.summary : undefined,
    };
  });
}

function describeScene(scene: Scene, partAt: number, finding?: RunFinding): Evidence {
  const symptom = findSymptom(scene);
  return {
    ...locateWitness(scene, finding),
    id: formatViolationId(partAt, scene.violation),
    scene,
    summary: finding?.summary ?? scene.witness.summary,
    listedAs: finding?.summary ?? scene.part.summary,
    node: finding?.node ?? scene.witness.node ?? (symptom && findRespondingNode(symptom)),
    isQuoted: false,
    finding,
  };
}

function describeFinding(finding: RunFinding, scene: Scene): Evidence {
  // A run has one finding for each signature.
  const { cause: id, summary, node } = finding;
  const period = locateFinding(finding, scene);
  return { ...period, id, scene, summary, listedAs: summary, node, isQuoted: false, finding };
}

function locateFinding({ kind, node, atNs = Infinity }: RunFinding, scene: Scene): Period {
  const nodes = node === undefined ? [] : [node];
  if (kind === 'two-leaders' || kind === 'diverged-replicas') return describeReports(scene, atNs);
  if (kind === 'outage') return { kind, nodes, fromNs: atNs, atNs };
  return { kind: 'crash', nodes, fromNs: atNs, atNs };
}

function locateWitness(scene: Scene, finding: RunFinding | undefined): Period {
  const { witness, fromNs, toNs } = scene;
  const nodes = [...scene.nodes];
  if (witness.checker === 'leader-reports') return describeReports(scene, toNs);
  if (witness.checker === 'crashes') return { kind: 'crash', nodes, fromNs: toNs, atNs: toNs };
  if (finding?.kind === 'logged-failure') return locateFinding(finding, scene);
  if (!isStall(scene)) return { kind: 'result', nodes, fromNs, atNs: toNs };
  // The cause of an outage is what followed the last success, and not what precedes the verdict.
  const { atNs: lastSuccessNs } = findFocus(scene);
  const later = scene.faults.filter(({ end }) => (end?.timeNs ?? Infinity) >= lastSuccessNs);
  const beginNs = Math.max(lastSuccessNs, later[0]?.begin.timeNs ?? 0);
  const ends = later
    .filter(({ begin }) => begin.timeNs <= beginNs + onsetNs)
    .map(({ end }) => end?.timeNs ?? Infinity);
  return {
    kind: 'outage',
    nodes: finding?.node === undefined ? nodes : [finding.node],
    fromNs: lastSuccessNs,
    atNs: Math.max(beginNs, ...ends) + recoveryNs,
  };
}

function describeReports({ results, statusSamples = [] }: Scene, atNs: number): Period {
  const reports = listReports(results.verdict);
  const nodes = reports.map(({ node }) => node);
  const firstNs = Math.min(atNs, ...reports.map(({ timeNs }) => timeNs));
  const fromNs = findLastAgreement(statusSamples, nodes, firstNs) ?? firstNs;
  return { kind: 'reports', nodes, fromNs, atNs };
}

function listReports(verdict: Verdict): readonly EvidenceReport[] {
  const evidence = getVerdictEvidence(verdict);
  return evidence.kind === 'reports'
    ? evidence.reports
    : (verdict.parts ?? []).flatMap(listReports);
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
