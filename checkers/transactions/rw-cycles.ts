import type { Work } from '../work.ts';
import { type CycleAnomaly, type Order, type PlainAnomaly, orders } from './anomaly.ts';
import { type CycleSearchResult, type CyclesOfKind, searchCycles } from './cycle-search.ts';
import {
  type DependencyGraph,
  allKindsMask,
  kindBit,
  estimateGraphCost,
} from './dependency-graph.ts';
import type { Budget, Cycle } from './path-finder.ts';
import { type RegisterGraphOptions, buildRegisterGraph } from './register-graph.ts';
import { findStrongComponents } from './strong-components.ts';
import type { VersionEdges, VersionReason } from './version-edges.ts';
import type { Accesses } from './weak-order.ts';
import { findWriteCycles } from './write-cycles.ts';

/** The known order of versions, and the reasons that hold at all levels. */
export interface KnownVersions {
  readonly edges: VersionEdges;
  /** `update`, and the reasons that the user assumes. */
  readonly certain: ReadonlySet<VersionReason>;
}

/**
 * A cycle with the name of the anomaly that it proves, which may be weaker than its edges suggest.
 */
export interface NamedCycle {
  readonly anomaly: CycleAnomaly;
  readonly cycle: Cycle;
}

/**
 * The version order inferences that are valid with each order. They hold only at levels that forbid
 * G-single, where a transaction must observe everything that is visible to it.
 */
const inferredAt: Readonly<Record<Order, readonly VersionReason[]>> = {
  '': ['update', 'seen'],
  '-process': ['update', 'seen', 'process', 'causal'],
  '-realtime': ['update', 'seen', 'process', 'causal', 'realtime'],
};

/**
 * Returns the rules that may be used to infer version order: the certain ones, plus those that hold
 * at every level that forbids G-single. `order` selects the variant of G-single: plain, with
 * process order or with real time.
 */
export function reasonsAt(order: Order, { certain }: KnownVersions): ReadonlySet<VersionReason> {
  return certain.union(new Set(inferredAt[order]));
}

/**
 * Builds the graph with all known edges, including real time. If it is acyclic, so are all the
 * others.
 */
export function buildFullGraph(accesses: Accesses, known: KnownVersions): DependencyGraph {
  const all = reasonsAt('-realtime', known);
  const reasons = { forReaders: all, forWriters: all };
  return buildRegisterGraph(accesses, {
    edges: known.edges,
    ...reasons,
    process: true,
    realtime: true,
  });
}

export function isCyclic(graph: DependencyGraph): boolean {
  return findStrongComponents(graph, allKindsMask).count < graph.nodes;
}

/** The cycles, and the order of versions that they follow from. */
export interface FoundCycles {
  readonly searchResult: CycleSearchResult;
  /** The cycles whose name is weaker than their edges suggest. */
  readonly inferred: readonly NamedCycle[];
  readonly known: KnownVersions;
}

/**
 * Finds cycles with data dependencies alone, then with process order, then with real time. Each
 * stage first uses only the certain version order, and then the inferred order unless that adds
 * nothing. A cycle that needs an inferred order is classified as G-single or weaker, because all
 * levels known to forbid it forbid G-single.
 */
export function* findCycles(
  accesses: Accesses,
  known: KnownVersions,
  { lacksRealTime, ...budget }: Budget & { readonly lacksRealTime: boolean },
): Work<FoundCycles> {
  const found = new Map<CycleAnomaly, CyclesOfKind>();
  const shown = new Map<PlainAnomaly, CyclesOfKind>();
  const undecided = new Set<CycleAnomaly>();
  const inferred: NamedCycle[] = [];
  const before: DependencyGraph[] = [];
  const isNew = (cycle: Cycle): boolean => !before.some((earlier) => containsCycle(earlier, cycle));
  for (const order of orders) {
    if (lacksRealTime && order === '-realtime') continue;
    const more = { process: order !== '', realtime: order === '-realtime' };
    for (const reasons of listStages(known.certain, reasonsAt(order, known))) {
      const certain = reasons.forReaders === known.certain;
      if (!certain && found.has(`G-single${order}`)) continue;
      const graph = buildRegisterGraph(accesses, { edges: known.edges, ...reasons, ...more });
      yield estimateGraphCost(graph);
      const searchResult = yield* searchCycles(graph, budget);
      for (const each of searchResult.undecided) undecided.add(each);
      for (const [anomaly, { examples }] of searchResult.found) {
        for (const cycle of examples.filter(isNew)) {
          const name = certain ? anomaly : classifyInferredCycle(cycle, order);
          add(found, name, cycle);
          if (name !== anomaly) inferred.push({ anomaly: name, cycle });
        }
      }
      for (const [anomaly, { examples }] of certain ? searchResult.shown : []) {
        for (const cycle of examples.filter(isNew)) add(shown, anomaly, cycle);
      }
      before.push(graph);
    }
  }
  const writeCycles = yield* findWriteCycles(
    accesses,
    { edges: known.edges, reasons: known.certain, order: lacksRealTime ? '-process' : '-realtime' },
    budget,
  );
  // The graphs above show only those write cycles that need no read-modify-write.
  for (const [anomaly, cycles] of writeCycles.found) found.set(anomaly, cycles);
  return { searchResult: { found, shown, undecided }, inferred, known };
}

/**
 * First with the certain order of versions, then with what follows from it for readers, which gives
 * the simplest cycles, and at last with what follows for writers.
 */
function listStages(
  certain: Reasons,
  all: Reasons,
): readonly Pick<RegisterGraphOptions, 'forReaders' | 'forWriters'>[] {
  return [
    { forReaders: certain, forWriters: certain },
    { forReaders: all, forWriters: certain },
    { forReaders: all, forWriters: all },
  ];
}

type Reasons = ReadonlySet<VersionReason>;

function add<Name>(found: Map<Name, CyclesOfKind>, anomaly: Name, cycle: Cycle): void {
  const own = found.get(anomaly) ?? { count: 0, examples: [] };
  own.count++;
  own.examples.push(cycle);
  found.set(anomaly, own);
}

/**
 * Classifies a cycle that needs an inferred order: G-single or weaker, with the order that was
 * used.
 */
function classifyInferredCycle(cycle: Cycle, order: Order): CycleAnomaly {
  const antiDependencies = cycle.filter(({ kind }) => kind === 'rw').length;
  if (antiDependencies <= 1) return `G-single${order}`;
  const areAdjacent = cycle.some(
    ({ kind }, at) => kind === 'rw' && cycle.at(at - 1)?.kind === 'rw',
  );
  return `${areAdjacent ? 'G2-item' : 'G-nonadjacent'}${order}`;
}

/**
 * Whether a graph has all edges of a cycle. Its real-time edges are in every graph with real time.
 */
function containsCycle(graph: DependencyGraph, cycle: Cycle): boolean {
  return cycle.every(({ transaction, kind }, at) => {
    const to = cycle[(at + 1) % cycle.length]?.transaction ?? transaction;
    return hasEdge(graph, [transaction, to], kindBit[kind]);
  });
}

function hasEdge(
  { transactions, offsets, targets, kinds }: DependencyGraph,
  [from, to]: readonly [number, number],
  kind: number,
): boolean {
  const waiting = [from];
  const seen = new Set(waiting);
  for (let node = waiting.pop(); node !== undefined; node = waiting.pop()) {
    for (let edge = offsets[node] ?? 0; edge < (offsets[node + 1] ?? 0); edge++) {
      const target = targets[edge] ?? 0;
      if (node < transactions && kinds[edge] !== kind) continue;
      if (target === to) return true;
      if (target < transactions || seen.has(target)) continue;
      seen.add(target);
      waiting.push(target);
    }
  }
  return false;
}
