import type { Cluster } from '../../core/cluster/cluster.ts';
import { hasDataDirectory } from '../../core/cluster/real-node.ts';
import type { RunContext } from '../run-context.ts';
import { mayLoseNodes } from './readiness.ts';
import { getNodeKind } from '../../core/cluster/world-traits.ts';

/** Whether any node has written to its data directory. */
export async function storesData(cluster: Cluster): Promise<boolean> {
  for (const node of cluster.nodes.filter(hasDataDirectory)) {
    if (await node.storesData()) return true;
  }
  return false;
}

/** A system claims to survive the restart of a node if it saves its data, and elects or was restarted. */
export async function mustKeepData(context: RunContext): Promise<boolean> {
  const { test, cluster } = context;
  const { plan, system, workload } = test;
  const wasRestarted = cluster.nodes.some((node) => node.getStart?.()?.kind === 'restart');
  const claimsToSurvive =
    (system.driver.reportsLeader === true || wasRestarted) &&
    system.traits?.fullRestart !== false &&
    !mayLoseNodes(context);
  // With an eventual guarantee, a node may lag after its restart.
  const isReadFinal =
    workload.finalReads !== undefined && plan.checkerOptions?.settleMs === undefined;
  if (
    getNodeKind(plan) !== 'program' ||
    plan.faults.length === 0 ||
    !claimsToSurvive ||
    !isReadFinal
  )
    return false;
  return storesData(cluster);
}
