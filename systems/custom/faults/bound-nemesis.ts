import type { Node } from '../../../core/cluster/cluster.ts';
import type { FaultCluster } from '../../../core/faults/fault-cluster.ts';
import type { Nemesis } from '../../../core/faults/nemesis.ts';
import type { NodeStatus } from '../../../core/cluster/node-status.ts';
import { type CompleteNemesis, completeNemesis } from '../../../core/faults/complete-nemesis.ts';
import type { SetupTarget } from '../peer.ts';
import type { NemesisContext } from './nemesis-context.ts';

/** What a system file says about its nodes: their names, roles and URLs, and how to query them. */
export interface NodeKnowledge {
  readonly createTarget: (node: Node, signal: AbortSignal) => SetupTarget;
  inspect(node: Node): Promise<NodeStatus>;
}

export interface DescribedCluster extends FaultCluster {
  readonly system: NodeKnowledge;
  /** Returns the function that calls a hook where the client runs. Absent if that is always in dtest. */
  readonly placeHook?: ((name: 'inject' | 'heal', hook: FaultHook) => FaultHook) | undefined;
}

type FaultHook = (context: NemesisContext) => unknown;

/** Gives a custom fault what its system knows, since the fault is defined before the system. */
export function bindNemesis(
  nemesis: Nemesis,
  system: NodeKnowledge,
  placeHook?: DescribedCluster['placeHook'],
): CompleteNemesis {
  const describe = (cluster: FaultCluster): DescribedCluster => ({ ...cluster, system, placeHook });
  return {
    ...completeNemesis(nemesis),
    inject: (fault, cluster, signal) => nemesis.inject(fault, describe(cluster), signal),
    heal: (fault, cluster) => nemesis.heal(fault, describe(cluster)),
  };
}
