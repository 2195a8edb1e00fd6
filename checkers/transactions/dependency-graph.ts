import type { DependencyKind } from '../../core/verdict/evidence.ts';
import type { WorkCost } from '../work.ts';
import { createUint8Column, createUint32Column } from './column.ts';

/** One bit for each kind of dependency, so that a set of kinds is a mask. */
export const kindBit: Readonly<Record<DependencyKind, number>> = {
  ww: 1,
  wr: 2,
  rw: 4,
  process: 8,
  realtime: 16,
};

export const allKindsMask = 31;

/** Returns the dependency kind that a bit of an edge mask stands for. */
export function kindOf(bit: number): DependencyKind {
  const kind = (Object.keys(kindBit) as DependencyKind[]).find((each) => kindBit[each] === bit);
  if (kind === undefined) throw new Error(`expected one of the bits of kindBit, got ${bit}`);
  return kind;
}

/**
 * The dependency graph in compressed sparse row form. Nodes below `transactions` are transactions.
 * The others are *waypoints*: auxiliary nodes for a time or version between two groups of
 * transactions, so that ordering m transactions before n others takes m + n edges instead of m · n.
 * Only the edge into a waypoint is a dependency and has a kind; an edge out of it continues that
 * dependency.
 */
export interface DependencyGraph {
  readonly transactions: number;
  readonly nodes: number;
  /** The edges out of `node` are from `offsets[node]` up to `offsets[node + 1]`. */
  readonly offsets: Uint32Array;
  readonly targets: Uint32Array;
  /** One bit of `kindBit` for each edge. */
  readonly kinds: Uint8Array;
}

/** Estimates the cost of building a graph: its arrays, plus about as much temporary memory. */
export function estimateGraphCost({ offsets, targets, kinds }: DependencyGraph): WorkCost {
  const bytes = offsets.byteLength + targets.byteLength + kinds.byteLength;
  return { steps: 10 * targets.length, bytes: 2 * bytes };
}

export interface GraphBuilder {
  readonly add: (from: number, to: number, kind: DependencyKind) => void;
  /** Adds a waypoint. */
  readonly waypoint: () => number;
  readonly build: () => DependencyGraph;
}

/** Creates a builder for a graph with this many transactions. Self-loops are ignored. */
export function createGraphBuilder(transactions: number): GraphBuilder {
  const sources = createUint32Column();
  const targets = createUint32Column();
  const kinds = createUint8Column();
  let nodes = transactions;
  return {
    add(from, to, kind) {
      if (from === to) return;
      sources.push(from);
      targets.push(to);
      kinds.push(kindBit[kind]);
    },
    waypoint: () => nodes++,
    build: () =>
      buildGraph({ transactions, nodes }, sources.values(), {
        targets: targets.values(),
        kinds: kinds.values(),
      }),
  };
}

/** Builds a graph from edge arrays, with a counting sort by source. */
export function buildGraph(
  size: { readonly transactions: number; readonly nodes: number },
  sources: Uint32Array,
  edges: { readonly targets: Uint32Array; readonly kinds: Uint8Array },
): DependencyGraph {
  const offsets = new Uint32Array(size.nodes + 1);
  for (const source of sources) offsets[source + 1] = (offsets[source + 1] ?? 0) + 1;
  for (let node = 0; node < size.nodes; node++) {
    offsets[node + 1] = (offsets[node + 1] ?? 0) + (offsets[node] ?? 0);
  }
  const next = offsets.slice();
  const targets = new Uint32Array(sources.length);
  const kinds = new Uint8Array(sources.length);
  for (let edge = 0; edge < sources.length; edge++) {
    const source = sources[edge] ?? 0;
    const place = next[source] ?? 0;
    next[source] = place + 1;
    targets[place] = edges.targets[edge] ?? 0;
    kinds[place] = edges.kinds[edge] ?? 0;
  }
  return { ...size, offsets, targets, kinds };
}
