// Finds the injected faults that the records connect to a piece of evidence.
import { getFaultAction } from '../../../core/faults/fault-action.ts';
import { type FaultSpan, isActiveWithin } from '../../../core/faults/fault-spans.ts';
import { type Operation, findRespondingNode } from '../../../core/history/history.ts';
import type { TimedEvent } from '../../../core/run/timeline.ts';
import { isEssential } from '../../../diagnosis/evidence/dependencies.ts';
import { isString } from '../../../diagnosis/evidence/json.ts';
import { type Scene, getEndNs } from '../../../diagnosis/scene.ts';
import type { LocatedViolation } from '../../../diagnosis/links/located-violations.ts';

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
export function linkFaults(
  evidence: LocatedViolation,
  undelivered: readonly TimedEvent[],
): FaultSpan[] {
  const blocking = listBegun(evidence).filter((span) =>
    undelivered.some(({ timeNs }) => isActiveWithin(span, timeNs, timeNs)),
  );
  const hasPeriod = listOperations(evidence).length > 1;
  return [...blocking, ...(hasPeriod ? listFirstRestarts(evidence) : listLastRestarts(evidence))];
}

function listBegun({ scene, atNs }: LocatedViolation): FaultSpan[] {
  return scene.faults.filter(({ begin }) => begin.timeNs <= atNs);
}

function listOperations({ kind, scene }: LocatedViolation): Operation[] {
  return kind === 'result' ? scene.members.filter(isEssential).map(({ record }) => record) : [];
}

/** Lists the faults that were active on the nodes involved, or during an election, while things went wrong. */
export function linkNearFaults(evidence: LocatedViolation): FaultSpan[] {
  const { kind, nodes, fromNs, atNs, scene } = evidence;
  const begun = listBegun(evidence);
  const operations = listOperations(evidence);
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
    elections.some(({ timeNs }) => isActiveWithin(span, timeNs, timeNs));
  return [...begun.filter(isLinked), ...findTakeover(begun, operations)];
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

function listRestarts(evidence: LocatedViolation): FaultSpan[] {
  return listBegun(evidence).filter(
    (span) =>
      getFaultAction(span, evidence.scene.nemeses) === 'stops' ||
      span.reports.end.running !== undefined,
  );
}

/** The state of a node comes from its last restart. */
export function listLastRestarts(evidence: LocatedViolation): FaultSpan[] {
  // Any process of the node may have logged a line without a time.
  if (evidence.finding?.kind === 'logged-failure' && evidence.atNs === Infinity) return [];
  const restarts = listRestarts(evidence);
  return evidence.nodes.flatMap(
    (node) => restarts.findLast(({ targets }) => targets.includes(node)) ?? [],
  );
}

/** A restart loses what a node had only in memory, and any node with data may have held the state. */
function listFirstRestarts(evidence: LocatedViolation): FaultSpan[] {
  const { scene, fromNs, atNs } = evidence;
  const restarts = listRestarts(evidence).filter((span) => isActiveWithin(span, fromNs, atNs));
  // Replicas keep their state in other roles.
  const stateless =
    scene.plan?.roles?.flatMap((role) => (role.kind === 'replicas' ? role.nodes : [])) ?? [];
  return [...new Set(restarts.flatMap(({ targets }) => targets))]
    .filter((node) => !stateless.includes(node))
    .flatMap((node) => restarts.find(({ targets }) => targets.includes(node)) ?? []);
}
