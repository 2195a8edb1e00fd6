import {
  type Anomaly,
  type CycleAnomaly,
  type Order,
  type PlainAnomaly,
  classifyCycle,
  listImpliedAnomalies,
  orders,
  listExhibitedAnomalies,
} from './anomaly.ts';
import type { Work } from '../work.ts';
import {
  type DependencyGraph,
  allKindsMask,
  kindBit,
  estimateGraphCost,
} from './dependency-graph.ts';
import { type Budget, type Cycle, createPathFinder, edgesInside } from './path-finder.ts';
import {
  type StrongComponents,
  cyclicComponents,
  findStrongComponents,
} from './strong-components.ts';
import { createNodeMap, extractSubgraph, withoutAdjacentRw } from './subgraph.ts';

/** The result of a search for cycles. */
export interface CycleSearchResult {
  /** For each kind, example cycles (shortest first) and the number of components that have one. */
  readonly found: ReadonlyMap<CycleAnomaly, CyclesOfKind>;
  /** Cycles that exhibit another anomaly besides their class. */
  readonly shown: ReadonlyMap<PlainAnomaly, CyclesOfKind>;
  /** The kinds that could not be ruled out within the budget. */
  readonly undecided: ReadonlySet<CycleAnomaly>;
}

export interface CyclesOfKind {
  count: number;
  readonly examples: Cycle[];
}

/** Keeps this many cycles of each kind, and counts the others. */
const maxCycles = 16;

/** Tries this many edges of a component to find a shorter cycle. */
const maxTries = 32;

/** Default step budget per component, in addition to the work that is linear in its size. */
export const defaultCycleSteps = 50_000_000;

/**
 * Searches for cycles of every kind. For all kinds except G-single, strongly connected components
 * decide existence in linear time. G-single needs a return path for some rw edge, which is searched
 * within the budget. If the budget runs out and there is a cycle without adjacent rw edges,
 * G-single is `undecided`. A component reports a kind only if it has no more severe one.
 */
export function* searchCycles(graph: DependencyGraph, budget: Budget): Work<CycleSearchResult> {
  const found = new Map<CycleAnomaly, CyclesOfKind>();
  const shown = new Map<PlainAnomaly, CyclesOfKind>();
  const undecided = new Set<CycleAnomaly>();
  const places = createNodeMap(graph);
  for (const members of cyclicComponents(findStrongComponents(graph, allKindsMask))) {
    const { graph: part, original } = extractSubgraph(graph, members, places);
    const explained = new Set<Anomaly>();
    const keep = (cycle: Cycle): void => {
      const named = cycle.map(({ transaction, kind }) => ({
        transaction: original[transaction] ?? 0,
        kind,
      }));
      const anomaly = classifyCycle(cycle);
      keepCycle(found, anomaly, named);
      for (const each of listExhibitedAnomalies(cycle)) keepCycle(shown, each, named);
      for (const each of listImpliedAnomalies(anomaly)) explained.add(each);
    };
    yield* searchComponent({ graph: part, budget, keep, explained, undecided });
  }
  for (const anomaly of found.keys()) undecided.delete(anomaly);
  return { found, shown, undecided };
}

function keepCycle(found: Map<Anomaly, CyclesOfKind>, anomaly: Anomaly, cycle: Cycle): void {
  let kept = found.get(anomaly);
  if (kept === undefined) found.set(anomaly, (kept = { count: 0, examples: [] }));
  kept.count++;
  kept.examples.push(cycle);
  kept.examples.sort((one, other) => one.length - other.length);
  if (kept.examples.length > maxCycles) kept.examples.pop();
}

interface Component {
  readonly graph: DependencyGraph;
  readonly budget: Budget;
  readonly keep: (cycle: Cycle) => void;
  /** The kinds that the search can skip. */
  readonly explained: ReadonlySet<Anomaly>;
  readonly undecided: Set<CycleAnomaly>;
}

/** The order of a process is part of real time, if times are known. */
const orderBits: Readonly<Record<Order, number>> = {
  '': 0,
  '-process': kindBit.process,
  '-realtime': kindBit.process | kindBit.realtime,
};

/**
 * Starts with the kinds that allow the fewest edge types, so that broader kinds do not report the
 * same cycles again.
 */
function* searchComponent(component: Component): Work<void> {
  const { graph, explained } = component;
  for (const order of orders) {
    const writes = kindBit.ww | orderBits[order];
    const flow = writes | kindBit.wr;
    const all = flow | kindBit.rw;
    const components = findStrongComponents(graph, all);
    yield { steps: graph.targets.length };
    if (components.count === graph.nodes) continue;
    if (!explained.has(`G0${order}`)) yield* searchThrough(component, 'ww', writes);
    if (!explained.has(`G1c${order}`)) yield* searchThrough(component, 'wr', flow);
    if (!explained.has(`G-single${order}`)) yield* searchNonAdjacent(component, order, flow);
    if (!explained.has(`G2-item${order}`)) yield* searchThrough(component, 'rw', all);
  }
}

/** Finds one short cycle through an edge of the kind in each component that has one. */
function* searchThrough(
  { graph, budget, keep }: Component,
  kind: 'ww' | 'wr' | 'rw',
  mask: number,
): Work<void> {
  const components = findStrongComponents(graph, mask);
  yield { steps: graph.targets.length };
  for (const cycle of yield* cyclesThrough({ graph, components, kind, mask }, budget)) keep(cycle);
}

interface CycleQuery {
  readonly graph: DependencyGraph;
  readonly components: StrongComponents;
  readonly kind: 'ww' | 'wr' | 'rw';
  readonly mask: number;
}

/**
 * Finds a cycle per component. Its first edge always has a return path; the others are tried while
 * steps remain.
 */
function* cyclesThrough(
  { graph, components, kind, mask }: CycleQuery,
  budget: Budget,
): Work<Cycle[]> {
  const best = new Map<number, { cycle: Cycle; tries: number }>();
  const finder = createPathFinder(graph);
  for (const { from, to } of edgesInside(graph, components, kind)) {
    const own = components.of[from] ?? 0;
    const known = best.get(own);
    const search = { from, to, kind: kindBit[kind], mask, components };
    if (known === undefined) {
      const unbounded = { steps: Number.MAX_SAFE_INTEGER };
      const cycle = finder.cycle({ ...search, longest: graph.nodes }, unbounded);
      yield { steps: Number.MAX_SAFE_INTEGER - unbounded.steps };
      if (cycle !== null) best.set(own, { cycle, tries: 1 });
    } else if (known.cycle.length > 2 && known.tries++ < maxTries && budget.steps > 0) {
      const before = budget.steps;
      const shorter = finder.cycle({ ...search, longest: known.cycle.length - 1 }, budget);
      yield { steps: before - budget.steps };
      if (shorter !== null) known.cycle = shorter;
    }
  }
  return [...best.values()].map(({ cycle }) => cycle);
}

/** Finds cycles without adjacent rw edges: G-single if possible, else G-nonadjacent. */
function* searchNonAdjacent(component: Component, order: Order, flow: number): Work<void> {
  const { graph, budget, keep, explained, undecided } = component;
  const sparse = withoutAdjacentRw(graph);
  const all = flow | kindBit.rw;
  const components = findStrongComponents(sparse, all);
  yield estimateGraphCost(sparse);
  const antiDependencies = [...edgesInside(sparse, components, 'rw')];
  if (antiDependencies.length === 0) return;
  // A cycle whose other edges are all wr exhibits more anomalies, so it is searched first.
  const single =
    (yield* findGSingle(component, flow & ~kindBit.ww, antiDependencies)) ??
    (yield* findGSingle(component, flow, antiDependencies));
  if (single !== null) {
    keep(single);
    return;
  }
  if (budget.steps < 0) undecided.add(`G-single${order}`);
  if (explained.has(`G-nonadjacent${order}`)) return;
  const through = { graph: sparse, components, kind: 'rw', mask: all } as const;
  for (const cycle of yield* cyclesThrough(through, budget)) {
    keep(cycle.map(({ transaction, kind }) => ({ transaction: transaction >> 1, kind })));
  }
}

/** Finds a cycle with exactly one rw edge, chosen from `antiDependencies`. */
function* findGSingle(
  { graph, budget }: Component,
  flow: number,
  antiDependencies: readonly { readonly from: number; readonly to: number }[],
): Work<Cycle | null> {
  const components = findStrongComponents(graph, flow);
  const finder = createPathFinder(graph);
  let best: Cycle | null = null;
  let tries = 0;
  for (const { from, to } of antiDependencies) {
    if (budget.steps < 0 || best?.length === 2 || tries > maxTries) break;
    const query = { from: from >> 1, to: to >> 1, kind: kindBit.rw, mask: flow, components };
    const longest: number = best === null ? graph.nodes : best.length - 1;
    const before = budget.steps;
    best = finder.cycle({ ...query, longest }, budget) ?? best;
    yield { steps: before - budget.steps };
    if (best !== null) tries++;
  }
  return best;
}
