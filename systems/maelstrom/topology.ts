import type { NodeId } from '../../core/cluster/node-id.ts';
import { oneOf } from '../../core/options/setting-kinds.ts';

/** For each topology, whether two node indices are neighbors. */
const topologies = {
  /** A square grid, possibly incomplete, with at most four neighbors per node. */
  grid: (one, other, count) => {
    const side = Math.ceil(Math.sqrt(count));
    const rows = Math.abs(Math.floor(one / side) - Math.floor(other / side));
    return rows + Math.abs((one % side) - (other % side)) === 1;
  },
  line: (one, other) => Math.abs(one - other) === 1,
  tree: (one, other) => isChild(one, other, 2) || isChild(other, one, 2),
  tree4: (one, other) => isChild(one, other, 4) || isChild(other, one, 4),
  total: (one, other) => one !== other,
} satisfies Readonly<Record<string, (one: number, other: number, count: number) => boolean>>;

function isChild(child: number, parent: number, branches: number): boolean {
  return child > 0 && Math.floor((child - 1) / branches) === parent;
}

export type TopologyName = keyof typeof topologies;

export const topologySetting = oneOf('topology', {
  summary: 'The topology that nodes receive in the broadcast workload.',
  values: Object.keys(topologies) as TopologyName[],
  default: 'grid',
});

/** Computes the neighbors of each node. */
export function buildTopology(
  name: TopologyName,
  nodes: readonly NodeId[],
): Readonly<Record<NodeId, readonly NodeId[]>> {
  const isNeighbor: (one: number, other: number, count: number) => boolean = topologies[name];
  return Object.fromEntries(
    nodes.map((id, at) => [id, nodes.filter((_, other) => isNeighbor(at, other, nodes.length))]),
  );
}
