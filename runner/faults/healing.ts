import {
  type Cluster,
  canCutClients,
  healthyLinks,
  isImpairable,
} from '../../core/cluster/cluster.ts';
import { collectFaultNeeds } from '../../core/faults/fault-needs.ts';
import { messageOf } from '../../core/message-of.ts';
import { hasStorage } from '../../core/cluster/real-node.ts';
import type { Test } from '../test.ts';

/**
 * Probes every link, process and disk of a real cluster after the last fault, and resolves with a
 * summary. Rejects if a link or disk is still faulty: the final reads would blame the system for a
 * fault that dtest left active.
 */
export async function verifyHealing(
  { network, nodes }: Cluster,
  { plan, nemeses }: Pick<Test, 'plan' | 'nemeses'>,
): Promise<{ readonly healing: string }> {
  const needs = collectFaultNeeds(plan.faults.map(({ kind }) => nemeses.get(kind)));
  const disks = nodes.filter(hasStorage);
  let probes = 0;
  try {
    if (needs.linkFaults) probes += (await network.apply(healthyLinks)).probes;
    if (needs.linkImpairments === true && isImpairable(network))
      probes += (await network.impair([]))?.probes ?? 0;
    if (needs.clientFaults === true && canCutClients(network))
      probes += (await network.cutClients([])).probes;
    await Promise.all(disks.map(({ storage }) => storage.probe()));
  } catch (cause) {
    throw new Error(`expected all faults to be healed, but a probe failed: ${messageOf(cause)}`, {
      cause,
    });
  }
  const running = (await Promise.all(nodes.map((node) => node.isRunning()))).filter(Boolean);
  return {
    healing: `${probes} probes of links and ${disks.length} of disks passed; ${running.length} of ${nodes.length} nodes run`,
  };
}
