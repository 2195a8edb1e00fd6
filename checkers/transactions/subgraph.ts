import { type Column, createUint8Column, createUint32Column } from './column.ts';
import { type DependencyGraph, buildGraph, kindBit } from './dependency-graph.ts';

/** An induced subgraph with renumbered nodes. */
export interface Subgraph {
  readonly graph: DependencyGraph;
  /** For each node, its number in the whole graph. */
  readonly original: Uint32Array;
}

/** Maps nodes to their numbers in a subgraph; one array serves many small subgraphs. */
export type NodeMap = Uint32Array;

/** Creates a reusable map from the nodes of a graph to their numbers in a subgraph. */
export function createNodeMap(graph: DependencyGraph): NodeMap {
  return new Uint32Array(graph.nodes);
}

/**
 * Extracts and renumbers the subgraph induced by `members`, using `places` as scratch space.
 * `members` must be in ascending order, so that transactions stay before auxiliary nodes.
 */
export function extractSubgraph(
  graph: DependencyGraph,
  members: Uint32Array,
  places: NodeMap,
): Subgraph {
  let transactions = 0;
  members.forEach((node, place) => {
    places[node] = place + 1;
    if (node < graph.transactions) transactions++;
  });
  const edges = newEdges();
  members.forEach((node, place) => {
    const end = graph.offsets[node + 1] ?? 0;
    for (let edge = graph.offsets[node] ?? 0; edge < end; edge++) {
      const target = places[graph.targets[edge] ?? 0] ?? 0;
      if (target !== 0) addEdge(edges, [place, target - 1], graph.kinds[edge] ?? 0);
    }
  });
  for (const node of members) places[node] = 0;
  const size = { transactions, nodes: members.length };
  return { graph: builtFrom(size, edges), original: members };
}

/**
 * Builds the graph of the walks that never take two rw edges in a row. Node `v` becomes `2v` (the
 * last edge was not rw) and `2v + 1` (it was), and an rw edge only leads from the first to the
 * second. Snapshot isolation forbids exactly the closed walks of this graph (Cerone & Gotsman,
 * "Analyzing Snapshot Isolation", 2018).
 */
export function withoutAdjacentRw(graph: DependencyGraph): DependencyGraph {
  const edges = newEdges();
  for (let node = 0; node < graph.nodes; node++) {
    const end = graph.offsets[node + 1] ?? 0;
    for (let edge = graph.offsets[node] ?? 0; edge < end; edge++) {
      const target = 2 * (graph.targets[edge] ?? 0);
      const kind = graph.kinds[edge] ?? 0;
      const plain = 2 * node;
      const after = 2 * node + 1;
      if (node >= graph.transactions) {
        addEdge(edges, [plain, target], kind);
        addEdge(edges, [after, target + 1], kind);
      } else if (kind === kindBit.rw) addEdge(edges, [plain, target + 1], kind);
      else {
        addEdge(edges, [plain, target], kind);
        addEdge(edges, [after, target], kind);
      }
    }
  }
  return builtFrom({ transactions: 2 * graph.transactions, nodes: 2 * graph.nodes }, edges);
}

interface Edges {
  readonly sources: Column<Uint32Array>;
  readonly targets: Column<Uint32Array>;
  readonly kinds: Column<Uint8Array>;
}

const newEdges = (): Edges => ({
  sources: createUint32Column(),
  targets: createUint32Column(),
  kinds: createUint8Column(),
});

function addEdge(edges: Edges, [from, to]: readonly [number, number], kind: number): void {
  edges.sources.push(from);
  edges.targets.push(to);
  edges.kinds.push(kind);
}

function builtFrom(
  size: { readonly transactions: number; readonly nodes: number },
  { sources, targets, kinds }: Edges,
): DependencyGraph {
  return buildGraph(size, sources.values(), { targets: targets.values(), kinds: kinds.values() });
}
