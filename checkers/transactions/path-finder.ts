import { type DependencyGraph, kindBit, kindOf } from './dependency-graph.ts';
import type { DependencyKind } from '../../core/verdict/evidence.ts';
import { type StrongComponents, maskAt } from './strong-components.ts';

/** A cycle of transactions, each with the kind of dependency that leads to the next. */
export type Cycle = readonly CycleStep[];

export interface CycleStep {
  readonly transaction: number;
  readonly kind: DependencyKind;
}

/** A query for the shortest cycle through an edge. */
export interface ReturnPathQuery {
  /** The edge `from` → `to` of this kind closes the cycle. */
  readonly from: number;
  readonly to: number;
  readonly kind: number;
  /** The edge kinds allowed on the path from `to` to `from`. */
  readonly mask: number;
  /** The strongly connected components for those edge kinds, used to prune the search. */
  readonly components: StrongComponents;
  /** Maximum number of transactions in the cycle. */
  readonly longest: number;
}

/** The remaining steps. Visiting an edge costs one. */
export interface Budget {
  steps: number;
}

/** Finds cycles in one graph; all of its searches share their memory. */
export interface PathFinder {
  /** The shortest cycle along the edge; null if there is none or the budget is used up. */
  readonly cycle: (search: ReturnPathQuery, budget: Budget) => Cycle | null;
}

/**
 * Creates a reusable breadth-first search for the shortest dependency cycle through a given edge.
 * Only transactions count toward its length, not the graph's auxiliary nodes (waypoints).
 */
export function createPathFinder(graph: DependencyGraph): PathFinder {
  const cameFrom = new Uint32Array(graph.nodes);
  const cameBy = new Uint8Array(graph.nodes);
  const seen = new Uint32Array(graph.nodes);
  let search = 0;
  return {
    cycle({ from, to, kind, mask, components, longest }, budget) {
      search++;
      const floor = components.of[from] ?? 0;
      if ((components.of[to] ?? 0) < floor) return null;
      /** Follows the edges out of a node; true if one of them closes the cycle. */
      const expand = (node: number, into: number[]): boolean => {
        const follow = maskAt(graph, node, mask);
        const end = graph.offsets[node + 1] ?? 0;
        for (let edge = graph.offsets[node] ?? 0; edge < end; edge++) {
          budget.steps--;
          const by = graph.kinds[edge] ?? 0;
          const target = graph.targets[edge] ?? 0;
          if ((by & follow) === 0 || seen[target] === search) continue;
          if ((components.of[target] ?? 0) < floor) continue;
          seen[target] = search;
          cameFrom[target] = node;
          cameBy[target] = by;
          if (target === from) return true;
          into.push(target);
        }
        return false;
      };
      seen[to] = search;
      let now = [to];
      for (let length = 2; now.length > 0 && length <= longest + 1; length++) {
        const later: number[] = [];
        let back = false;
        for (let at = 0; at < now.length && !back; at++) {
          const node = now[at] ?? 0;
          if (node >= graph.transactions) back = expand(node, now);
        }
        for (let at = 0; at < now.length && !back && length <= longest; at++) {
          const node = now[at] ?? 0;
          if (node < graph.transactions) back = expand(node, later);
          if (budget.steps < 0) return null;
        }
        if (back) return cycleOf(from, to, kind);
        now = later;
      }
      return null;
    },
  };

  function cycleOf(from: number, to: number, kind: number): Cycle {
    const steps: CycleStep[] = [];
    for (let node = from; node !== to;) {
      const before = cameFrom[node] ?? 0;
      if (before < graph.transactions) {
        steps.push({ transaction: before, kind: kindOf(cameBy[node] ?? 0) });
      }
      node = before;
    }
    steps.push({ transaction: from, kind: kindOf(kind) });
    return steps.reverse();
  }
}

/** The edges of one kind within components, in the order of their sources. */
export function* edgesInside(
  graph: DependencyGraph,
  { of }: StrongComponents,
  kind: keyof typeof kindBit,
): Generator<{ readonly from: number; readonly to: number }> {
  for (let from = 0; from < graph.transactions; from++) {
    const end = graph.offsets[from + 1] ?? 0;
    for (let edge = graph.offsets[from] ?? 0; edge < end; edge++) {
      const to = graph.targets[edge] ?? 0;
      if (graph.kinds[edge] === kindBit[kind] && of[from] === of[to]) yield { from, to };
    }
  }
}
