// Finds the injected faults that the records connect to a piece of evidence.
import { getFaultAction } from '../../../core/faults/fault-action.ts';
import { type FaultSpan, isActiveWithin } from '../../../core/faults/fault-spans.ts';
import { type Operation, findRespondingNode } from '../../../core/history/history.ts';
import type { TimedEvent } from '../../../core/run/timeline.ts';
import { isEssential } from '../../../diagnosis/evidence/dependencies.ts';
import { isString } from '../../../diagnosis/evidence/json.ts';
import { type Scene, getEndNs } from '../../../diagnosis/scene.ts';
import type { Evidence } from '../../../diagnosis/links/evidence.ts';

/** When healing restarted the fault's targets; undefined if the fault did not keep them down until then. */
export function getRestartNs(span: FaultSpan, { nemeses }: Scene): number | undefined {
  const isStop = span.status === 'injected' && getFaultAction(span, nemeses) === 'stops';
  return isStop ? span.heal?.timeNs : undefined;
}

/** The node that took over while dtest kept the leader isolated; undefined for any other fault. */
export function getSuccessor({ reports }: FaultSpan): string | undefined {
  const node = reports.end.failover?.to;
  return isString(node) ? node : undefined;
}

/** A fault without targets, such as a partition into halves, affects every node. */
function affects({ targets }: FaultSpan, nodes: readonly string[]): boolean {
  return targets.length === 0 || nodes.length === 0 || targets.some((node) => nodes.includes(node));
}

/** `undelivered` has the messages that should have carried a missing value to another node. */
export function linkFaults(evidence: Evidence, undelivered: readonly TimedEvent[]): FaultSpan[] {
  const { kind, nodes, fromNs, atNs, scene } = evidence;
  const begun = scene.faults.filter(({ begin }) => begin.timeNs <= atNs);
  const operations =
    kind === 'result' ? scene.members.filter(isEssential).map(({ record }) => record) : [];
  const periods =
    operations.length === 0
      ? [[fromNs, atNs] as const]
      : operations.map((each) => [each.invoke.timeNs, getEndNs(each)] as const);
  const elections = scene.roles.filter(
    ({ leads, timeNs }) => leads !== undefined && timeNs >= fromNs && timeNs <= atNs,
  );
  const isLinked = (span: FaultSpan): boolean =>
    ((kind === 'outage' || affects(span, nodes)) &&
      periods.some((period) => isActiveWithin(span, ...period))) ||
    (getSuccessor(span) !== undefined && isActiveWithin(span, fromNs, atNs)) ||
    [...elections, ...undelivered].some(({ timeNs }) => isActiveWithin(span, timeNs, timeNs));
  return [
    ...begun.filter(isLinked),
    ...findTakeover(begun, operations),
    ...listRestarts(scene, begun, evidence, operations.length > 1),
  ];
}

/** If another node gave the wrong result than took the first operation, finds the next fault of that first node. */
function findTakeover(faults: readonly FaultSpan[], operations: readonly Operation[]): FaultSpan[] {
  const [first] = operations;
  const [node, ...others] = new Set(operations.map(findRespondingNode));
  if (first === undefined || node === undefined || others.length === 0) return [];
  return faults
    .filter((span) => span.begin.timeNs >= first.invoke.timeNs && span.targets.includes(node))
    .slice(0, 1);
}

/**
 * A restart loses what a node had only in memory. If the evidence has a period, any node with data may
 * have held the state, and its first restart in that period counts. Otherwise the last restart of each
 * involved node does, because its state comes from there.
 */
function listRestarts(
  { plan, nemeses }: Scene,
  faults: readonly FaultSpan[],
  { nodes, fromNs, atNs }: Evidence,
  hasPeriod: boolean,
): FaultSpan[] {
  const restarts = faults.filter(
    (span) => getFaultAction(span, nemeses) === 'stops' || span.reports.end.running !== undefined,
  );
  const findOf = (node: string): FaultSpan[] =>
    restarts.filter((span) => span.targets.includes(node));
  if (!hasPeriod) return nodes.flatMap((node) => findOf(node).slice(-1));
  // Replicas keep their state in other roles.
  const stateless =
    plan?.roles?.flatMap((role) => (role.kind === 'replicas' ? role.nodes : [])) ?? [];
  return [...new Set(restarts.flatMap(({ targets }) => targets))]
    .filter((node) => !stateless.includes(node))
    .flatMap((node) =>
      findOf(node)
        .filter((span) => isActiveWithin(span, fromNs, atNs))
        .slice(0, 1),
    );
}
