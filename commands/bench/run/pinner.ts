import type { Pinning } from '../../../core/run/bench.ts';
import type { Node } from '../../../core/cluster/cluster.ts';
import { hasCpuControl } from '../../../core/cluster/cpu-control.ts';
import { messageOf } from '../../../core/message-of.ts';

/** Keeps the load generator and the nodes on separate cores, if that is possible. */
export interface Pinner {
  /** The assignment of the CPUs, or the reason why there is none. */
  getPinning(): Pinning;
  /**
   * Pins the nodes of a new cluster, and resolves with the CPUs for the load threads, if they need
   * to be set. A failure ends pinning for all systems, so that they are still treated alike.
   */
  pin(nodes: readonly Node[]): Promise<readonly number[] | undefined>;
}

/** Creates a pinner that applies the given plan to each cluster. */
export function createPinner(planned: Pinning): Pinner {
  let pinning = planned;
  return {
    getPinning: () => pinning,
    async pin(nodes) {
      if ('whyNot' in planned) return undefined;
      const { generatorCpus, nodeCpus } = planned;
      const allCpus = [...nodeCpus, ...generatorCpus];
      if ('whyNot' in pinning) return allCpus;
      try {
        for (const node of nodes.filter(hasCpuControl)) await node.pinToCpus(nodeCpus);
        return generatorCpus;
      } catch (error) {
        pinning = { whyNot: `a node could not be pinned: ${messageOf(error)}` };
        return allCpus;
      }
    },
  };
}
