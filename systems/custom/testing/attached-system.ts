import { realClock } from '../../../worlds/shared/real-clock.ts';
import type { Node } from '../../../core/cluster/cluster.ts';
import type { Op, Outcome } from '../../../core/history/event.ts';
import { nodeIds } from '../../../core/cluster/node-id.ts';
import type { System } from '../../../core/system/system.ts';
import { attachToCluster } from '../../../worlds/existing/cluster.ts';
import type { SystemDefinition } from '../definition.ts';
import { createSystemFromDefinition } from '../load.ts';

export interface AttachedSystem {
  readonly system: System;
  /** The first node. */
  readonly node: Node;
  /** Sends one operation to the first node. */
  readonly invoke: (op: Op) => Promise<Outcome>;
}

/** Creates a system for the servers in `addresses`, and runs its setup. */
export async function attachSystem(
  definition: Omit<SystemDefinition<unknown>, 'name'>,
): Promise<AttachedSystem> {
  const system = await createSystemFromDefinition({ name: 'attached', ...definition });
  const ids = nodeIds(system.existing?.nodes.length ?? 0);
  const { nodes } = attachToCluster({ system, nodes: ids, runId: 'test' });
  await system.driver.setup?.(nodes);
  const node = nodes[0] as Node;
  return {
    system,
    node,
    async invoke(op) {
      const options = { settings: {}, timeoutMs: 300_000, clock: realClock };
      await using client = await system.driver.connect(node, options);
      return await client.invoke(op);
    },
  };
}
