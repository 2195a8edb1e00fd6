import type { NodeId } from '../../core/cluster/node-id.ts';

/**
 * Maelstrom names nodes from `n0`, and programs rely on that, for example to choose a leader.
 * dtest names them from `n1`, in flags, fault schedules and reports. Only messages use Maelstrom's names.
 */
export interface WireNames {
  /** Maelstrom's names of all nodes, in order. */
  readonly all: readonly string[];
  toWire(node: NodeId): string;
  /** Undefined if the name is not that of a node. */
  fromWire(name: string): NodeId | undefined;
}

/** Creates the mapping between dtest's node IDs (from `n1`) and Maelstrom's (from `n0`). */
export function createWireNames(nodes: readonly NodeId[]): WireNames {
  const byWireName = new Map(nodes.map((node, index) => [`n${index}`, node]));
  return {
    all: [...byWireName.keys()],
    toWire: (node) => `n${nodes.indexOf(node)}`,
    fromWire: (name) => byWireName.get(name),
  };
}
