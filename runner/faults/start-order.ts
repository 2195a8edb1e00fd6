import type { CompleteNemesis } from '../../core/faults/complete-nemesis.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { listStartStages } from '../../core/system/roles.ts';
import { getRestartTimeoutMs } from '../../core/cluster/world-traits.ts';
import type { RunContext } from '../run-context.ts';
import { sampleWithoutStandbys } from '../standbys.ts';

const pollMs = 100;

/**
 * Makes a fault start its targets in the order of their roles' dependencies, as an operator would.
 * Many applications exit if their database is down when they start.
 */
export function withStartOrder(nemesis: CompleteNemesis, context: RunContext): CompleteNemesis {
  const { plan, system } = context.test;
  const stages = listStartStages({ nodes: plan.nodes, roles: system.traits.roles });
  return {
    ...nemesis,
    async heal(fault, cluster) {
      for (const stage of stages.slice(0, -1)) {
        const targets = fault.targets.filter((node) => stage.includes(node));
        await nemesis.heal({ ...fault, targets }, cluster);
        await waitUntilResponding(targets, context);
      }
      return nemesis.heal(fault, cluster);
    },
  };
}

/** Gives up silently, because the wait for recovery reports a node that stays down. */
async function waitUntilResponding(
  nodes: readonly NodeId[],
  { test: { plan, clock, system }, cluster, observer, earlyStop: { signal } }: RunContext,
): Promise<void> {
  const endNs = clock.nowNs() + getRestartTimeoutMs(plan.world, system.traits) * 1e6;
  while (!signal.aborted && clock.nowNs() < endNs) {
    const { statuses } = await sampleWithoutStandbys({ cluster, observer, traits: system.traits });
    if (nodes.every((node) => statuses[node] !== null)) return;
    await clock.sleep(pollMs, signal);
  }
}
