import type { Cluster, Network, Node } from '../../core/cluster/cluster.ts';
import type { FaultActions } from '../../core/system/system.ts';
import type { WorldOptions } from '../../core/cluster/world.ts';
import { createExistingNode } from './node.ts';

/**
 * Creates a `Cluster` handle for nodes that already run at the addresses that the system declares.
 * Disposing of it does not heal faults; `withHealing` adds that.
 */
export function attachToCluster({
  system,
  nodes: ids,
  runId,
}: Pick<WorldOptions, 'system' | 'nodes' | 'runId'>): Cluster {
  const { existing } = system;
  if (existing === undefined) {
    throw new Error(`expected the addresses at which ${system.name} runs, got none`);
  }
  const { actions } = existing;
  const nodes = ids.map((id, at) => {
    const addresses = existing.nodes[at];
    if (addresses === undefined) throw new Error(`expected an address of ${id}, got none`);
    return createExistingNode(id, addresses, actions);
  });
  return {
    world: 'existing',
    nodes,
    network: createHookNetwork(actions, nodes),
    facts: {},
    keyPrefix: `${runId}-`,
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
}

/**
 * Creates a network that is partitioned by the system's `cut` hook. It cannot count blocked
 * messages.
 */
function createHookNetwork({ cut }: FaultActions, nodes: readonly Node[]): Network {
  return {
    async apply({ cut: links }) {
      const startedMs = performance.now();
      if (cut !== undefined) await cut(links, nodes);
      else if (links.length > 0) {
        throw new Error('expected a `cut` hook in the system file, got none');
      }
      const appliedMs = performance.now() - startedMs;
      return { mechanism: 'commands', appliedMs, verifiedMs: 0, probes: 0 };
    },
    dropped: () => Promise.resolve(null),
  };
}
