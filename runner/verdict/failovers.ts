import { type OpEvent, isFaultEvent } from '../../core/history/event.ts';
import type { History } from '../../core/history/history.ts';
import type { StatusSample } from '../../core/faults/nemesis.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { isError } from '../../core/history/reason.ts';
import type { Exercised } from '../../core/run/run.ts';
import { isUpdate, listReads } from '../clients/operation-kinds.ts';
import { listFaultWindows } from '../faults/fault-windows.ts';
import { findLeader } from '../observer.ts';
import { listShardSeries } from '../shards.ts';
import { type Observations, countChanges } from './fault-effects.ts';

export interface Failovers extends Pick<Exercised, 'failovers' | 'failoverEvidence'> {
  /** Returns the leader of each shard, or the node that acknowledged writes, at that time. */
  listLeadersAt(timeNs: number): readonly NodeId[];
}

/** From this time on, this node was the leader. */
interface Tenure {
  readonly timeNs: number;
  readonly node: NodeId;
}

/**
 * Finds a run's leader changes, from the nodes' reports if there are any, and otherwise from which
 * node acknowledged writes.
 */
export function observeFailovers(
  { history, statusSamples }: Observations,
  reads: readonly string[] | undefined,
): Failovers {
  const reported = listShardSeries(statusSamples)
    .map(listReportedLeaders)
    .filter((tenures) => tenures.length > 0);
  const shards = reported.length > 0 ? reported : [listWriters(history, listReads(reads))];
  if (shards.every((tenures) => tenures.length === 0)) return observeForcedFailovers(history);
  const changes = shards.map((tenures) => countChanges(tenures.map(({ node }) => node)));
  return {
    failovers: changes.reduce((sum, count) => sum + count, 0),
    failoverEvidence: reported.length > 0 ? 'leader-reports' : 'acknowledged-writes',
    listLeadersAt: (atNs) =>
      shards.flatMap(
        (tenures) => (tenures.findLast(({ timeNs }) => timeNs <= atNs) ?? tenures[0])?.node ?? [],
      ),
  };
}

function listReportedLeaders(statusSamples: readonly StatusSample[]): Tenure[] {
  return statusSamples.flatMap((statusSample) => {
    const node = findLeader(statusSample);
    return node === undefined ? [] : { timeNs: statusSample.timeNs, node };
  });
}

/** If writes resume sooner than this, the cluster may not have depended on the isolated node. */
const minWritePauseMs = 1000;

/**
 * If every node acknowledges writes, a failover shows only as a pause: no other node acknowledged
 * one for a while after dtest had isolated or killed a node, and then one did.
 */
function observeForcedFailovers(history: History): Failovers {
  const forced = listFaultWindows(history).filter(
    ({ failover }) =>
      failover !== undefined && failover.to !== null && failover.afterMs >= minWritePauseMs,
  );
  return {
    failovers: forced.length,
    ...(forced.length === 0 ? {} : { failoverEvidence: 'acknowledged-writes' }),
    listLeadersAt: (atNs) => forced.find(({ beginNs }) => beginNs === atNs)?.targets ?? [],
  };
}

/** Returns the node that responded, which after a redirect is not the one that the client contacted. */
export function findResponder({ node, raw }: OpEvent): NodeId | undefined {
  return raw?.answeredBy ?? node;
}

/**
 * Lists the nodes in the order in which they began to acknowledge writes. The list is empty unless,
 * before the first fault, one node at a time acknowledged writes and the others refused or redirected them.
 */
function listWriters(history: History, reads: ReadonlySet<string>): Tenure[] {
  const tenures: Tenure[] = [];
  /** In a split brain there are several. A node stays here until it turns a write down. */
  const accepting = new Set<NodeId | undefined>();
  const contacted = new Set<NodeId | undefined>();
  const hasOneWriter = (): boolean =>
    accepting.size <= 1 && tenures.length > 0 && contacted.size > 1;
  let hasFaultBegun = false;
  for (const event of history.events()) {
    if (isFaultEvent(event)) {
      if (!hasFaultBegun && !hasOneWriter()) return [];
      hasFaultBegun = true;
      continue;
    }
    const node = findResponder(event);
    if (event.phase === 'invoke' || !isUpdate(event, reads) || node === undefined) continue;
    if (!hasFaultBegun) contacted.add(event.node);
    if (node !== event.node) accepting.delete(event.node);
    // A refusal may be indeterminate, but under a fault so is any timeout.
    if (isError(event) && (event.phase === 'fail' || !hasFaultBegun)) accepting.delete(node);
    if (event.phase !== 'ok') continue;
    const isCurrent = node === tenures.at(-1)?.node;
    if (accepting.has(node) && !isCurrent && !hasFaultBegun) return [];
    if (!accepting.has(node) && !isCurrent) tenures.push({ timeNs: event.timeNs, node });
    accepting.add(node);
  }
  return hasFaultBegun || hasOneWriter() ? tenures : [];
}
