import { type Cluster, healthyLinks, isPausable } from '../../core/cluster/cluster.ts';
import { messageOf } from '../../core/message-of.ts';
import type { Fault } from '../../core/faults/nemesis.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { System } from '../../core/system/system.ts';
import type { UnhealedFaults } from './unhealed-faults.ts';

export interface HealResult {
  /** The faults whose hooks failed. */
  readonly remaining: UnhealedFaults;
  readonly errors: readonly string[];
}

/** Heals each of the faults. A hook that fails does not prevent the other hooks from running. */
export async function healFaults(
  faults: UnhealedFaults,
  cluster: Cluster,
  { extensions: { nemeses = [] } = {} }: System,
): Promise<HealResult> {
  const errors = new Set<string>();
  const fails = async (hook: () => Promise<unknown>): Promise<boolean> => {
    try {
      await hook();
      return false;
    } catch (error) {
      errors.add(messageOf(error).trim());
      return true;
    }
  };

  // Links come first, because a node may need its peers in order to start.
  const links = faults.links && (await fails(() => cluster.network.apply(healthyLinks)));

  const paused: NodeId[] = [];
  for (const node of cluster.nodes.filter(({ id }) => faults.paused.includes(id))) {
    if (isPausable(node) && (await fails(() => node.resume()))) paused.push(node.id);
  }

  // Nodes start concurrently, because one may wait for a quorum before it listens.
  const dead = cluster.nodes.filter(({ id }) => faults.killed.includes(id));
  const startFailed = await Promise.all(dead.map((node) => fails(() => node.start())));
  const killed = dead.filter((_, index) => startFailed[index]).map(({ id }) => id);

  const healCustom = async (fault: Fault): Promise<void> => {
    const nemesis = nemeses.find(({ name }) => name === fault.kind);
    if (nemesis === undefined) {
      throw new Error(`expected the system to define the fault "${fault.kind}", but it does not`);
    }
    await nemesis.heal(fault, cluster);
  };
  const custom: Fault[] = [];
  for (const fault of faults.custom ?? []) {
    if (await fails(() => healCustom(fault))) custom.push(fault);
  }

  return { remaining: { links, paused, killed, custom }, errors: [...errors] };
}
