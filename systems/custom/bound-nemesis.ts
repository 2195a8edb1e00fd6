import type { Cluster } from '../../core/cluster.ts';
import type { Nemesis } from '../../core/nemesis.ts';
import type { Directory } from './directory.ts';
import { toPeers } from './nodes.ts';
import type { NamedNode } from './peer.ts';

/** A cluster that carries its nodes as the system file describes them. */
interface DescribedCluster extends Cluster {
  readonly namedNodes?: readonly NamedNode[];
}

/** Lets a custom fault see the names, roles and URLs that its system gives the nodes. */
export function bindNemesis(nemesis: Nemesis, { complete }: Directory): Nemesis {
  const describe = (cluster: Cluster): DescribedCluster => ({
    ...cluster,
    namedNodes: toPeers(cluster.nodes).map(complete),
  });
  return {
    ...nemesis,
    inject: (fault, cluster) => nemesis.inject(fault, describe(cluster)),
    heal: (fault, cluster) => nemesis.heal(fault, describe(cluster)),
  };
}

/** Describes the nodes of a cluster to a custom fault. */
export function listNamedNodes({ nodes, namedNodes }: DescribedCluster): readonly NamedNode[] {
  return namedNodes ?? toPeers(nodes).map((peer) => ({ ...peer, name: peer.id }));
}
