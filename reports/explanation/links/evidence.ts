// Where a story begins. The verdict quotes one violation, but that is often a late symptom: replicas
// may report different states for half a minute before a client reads a wrong value.
import type { StatusSample } from '../../../core/faults/nemesis.ts';
import type { RunFinding } from '../../../core/verdict/finding.ts';
import type { Verdict } from '../../../core/verdict/verdict.ts';
import { isObject } from '../../../core/json.ts';
import { filterItems, isFiniteNumber, isString } from '../../evidence/json.ts';
import { findFocus } from '../../messages/focus.ts';
import { type Scene, isStall } from '../scene.ts';

/** Something that is known to be wrong, and the period in which it went wrong. */
export interface Evidence {
  readonly kind: 'result' | 'crash' | 'reports' | 'outage';
  /** The nodes that show it. It is empty if any node may be involved. */
  readonly nodes: readonly string[];
  /** Until then, all was known to be well. */
  readonly fromNs: number;
  readonly atNs: number;
  /** Present if this is not the violation that the verdict quotes. */
  readonly finding?: RunFinding;
}

/** The last success can precede the fault that began an outage by this much, if another fault is active. */
const onsetNs = 0.1e9;
/** A node that recovers from a fault can be hit again before it serves. */
const recoveryNs = 1e9;

/** Lists the earliest violation if the verdict quotes a later one, and then the one that it quotes. */
export function listEvidence(scene: Scene): Evidence[] {
  const quoted = describeQuoted(scene);
  const [finding] = (scene.results.findings ?? [])
    .filter(({ status, kind }) => status === 'violation' && kind !== 'anomaly' && kind !== 'outage')
    .filter(({ atNs = Infinity }) => atNs < quoted.atNs)
    .sort((one, other) => Number(one.atNs) - Number(other.atNs));
  if (finding?.atNs === undefined) return [quoted];
  const { kind, node, atNs } = finding;
  const isOfReports = kind === 'two-leaders' || kind === 'diverged-replicas';
  const earlier: Evidence = isOfReports
    ? describeReports(scene, atNs)
    : { kind: 'crash', nodes: node === undefined ? [] : [node], fromNs: atNs, atNs };
  return earlier.kind === quoted.kind ? [quoted] : [{ ...earlier, finding }, quoted];
}

function describeQuoted(scene: Scene): Evidence {
  const { witness, fromNs, toNs } = scene;
  const nodes = [...scene.nodes];
  if (witness.checker === 'leader-reports') return describeReports(scene, toNs);
  if (witness.checker === 'crashes') return { kind: 'crash', nodes, fromNs: toNs, atNs: toNs };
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
    nodes,
    fromNs: lastSuccessNs,
    atNs: Math.max(beginNs, ...ends) + recoveryNs,
  };
}

function describeReports({ results, statusSamples = [] }: Scene, atNs: number): Evidence {
  const reports = filterItems(findReportsPart(results.verdict)?.details?.reports, isObject);
  const nodes = reports.map(({ node }) => node).filter(isString);
  const firstNs = Math.min(atNs, ...reports.map(({ timeNs }) => timeNs).filter(isFiniteNumber));
  const fromNs = findLastAgreement(statusSamples, nodes, firstNs) ?? firstNs;
  return { kind: 'reports', nodes, fromNs, atNs };
}

function findReportsPart(verdict: Verdict): Verdict | undefined {
  if (verdict.checker === 'leader-reports') return verdict;
  return verdict.parts?.map(findReportsPart).find((part) => part !== undefined);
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
