import type { Link } from '../../core/cluster/cluster.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { History } from '../../core/history/history.ts';
import { selectPeriod } from '../../core/history/read-history.ts';
import type { FaultWindow } from '../faults/fault-windows.ts';

/**
 * Finds a side of a partition to which no client sent a request while the links were cut. Whatever its
 * nodes would have answered is then untested. A side without a node for clients needs no request.
 */
export function findUnaskedSide(
  { cut = [], activeNs = 0, healNs = Infinity }: FaultWindow,
  history: History,
  clientNodes: readonly NodeId[],
): readonly NodeId[] | undefined {
  const asked = new Set<NodeId | undefined>();
  for (const event of selectPeriod(history, activeNs, healNs)) {
    if (event.phase === 'invoke') asked.add(event.node);
  }
  const sides = Map.groupBy(clientNodes, (node) => listCutPeers(node, cut).join());
  sides.delete('');
  return [...sides.values()].find((side) => !side.some((node) => asked.has(node)));
}

/** Nodes are on one side if they are cut off from the same peers. */
function listCutPeers(node: NodeId, cut: readonly Link[]): NodeId[] {
  const peers = cut.flatMap(({ from, to }) => (from === node ? to : to === node ? from : []));
  return [...new Set(peers)].sort();
}
