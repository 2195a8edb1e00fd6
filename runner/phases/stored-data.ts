import type { Cluster } from '../../core/cluster/cluster.ts';
import { hasDataDirectory } from '../../core/cluster/real-node.ts';
import { findExemptionToStayDown } from '../findings/judge.ts';
import { type RunContext, getCircumstances } from '../run-context.ts';
import type { Exemption } from '../waivers.ts';
import { getNodeKind } from '../../core/cluster/world-traits.ts';

/** Whether any node has written to its data directory. */
export async function storesData(cluster: Cluster): Promise<boolean> {
  for (const node of cluster.nodes.filter(hasDataDirectory)) {
    if (await node.storesData()) return true;
  }
  return false;
}

/**
 * Whether the nodes must find their data again after a restart. A user's program must unless it declares
 * otherwise, because a store that has stopped saving has no files either. The files of a bundled system
 * show what its settings promise.
 */
export async function mustKeepDataOnDisk({
  test: { system },
  cluster,
}: Pick<RunContext, 'test' | 'cluster'>): Promise<boolean> {
  if (system.launch.isUserProgram) return !system.traits.isInMemory;
  return storesData(cluster);
}

/** A system claims to survive the restart of a node if it saves its data, and elects or was restarted. */
export async function mustKeepData(context: RunContext): Promise<boolean> {
  return mayStopNodes(context) && (await findExemptionFromRestarts(context)) === undefined;
}

/** Only after faults, and in virtual time, is it worth restarting nodes for a check. */
export function mayStopNodes({ test: { plan } }: RunContext): boolean {
  return getNodeKind(plan) === 'program' && plan.faults.length > 0;
}

/** Says why the recovery check must not restart the nodes of a simulated program. */
export async function findExemptionFromRestarts(
  context: RunContext,
): Promise<Exemption | undefined> {
  const { test, cluster } = context;
  const { plan, system, workload } = test;
  if (workload.finalReads === undefined) return { reason: 'the workload has no keys to read' };
  // A node may then lag after its restart.
  if (plan.checkerOptions?.settleMs !== undefined) return { reason: 'the guarantee is eventual' };
  if (system.traits.isInMemory) return { reason: 'the system declares `inMemory`' };
  if (!system.traits.fullRestart)
    return {
      reason: 'the system declares `fullRestart: false`',
      remedy: 'remove that declaration',
    };
  const toStayDown = findExemptionToStayDown(getCircumstances(context));
  if (toStayDown !== undefined) return toStayDown;
  const wasRestarted = cluster.nodes.some((node) => node.getStart?.()?.kind === 'restart');
  if (system.driver.reportsLeader !== true && !wasRestarted)
    return {
      reason: 'nothing shows that a node can restart',
      remedy: 'declare `leader`, or add kill to --nemesis',
    };
  if (await mustKeepDataOnDisk(context)) return undefined;
  return { reason: 'the nodes wrote no data', remedy: 'keep the data in `dataDir`' };
}
