import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { tries } from '../../core/testing/tries.ts';
import type { DependencyKind } from '../../core/verdict/evidence.ts';
import { runToCompletion } from '../work.ts';
import {
  type Anomaly,
  classifyCycle,
  cycleBases,
  listImpliedAnomalies,
  orders,
} from './anomaly.ts';
import { type CycleSearchResult, searchCycles } from './cycle-search.ts';
import {
  type DependencyGraph,
  createGraphBuilder,
  allKindsMask,
  kindBit,
  kindOf,
} from './dependency-graph.ts';
import type { Cycle } from './path-finder.ts';
import { cyclicComponents, findStrongComponents } from './strong-components.ts';

type Edge = readonly [from: number, to: number, kind: DependencyKind];

const kinds: readonly DependencyKind[] = ['ww', 'wr', 'rw', 'process', 'realtime'];

function graphOf(transactions: number, edges: readonly Edge[]): DependencyGraph {
  const builder = createGraphBuilder(transactions);
  for (const [from, to, kind] of edges) builder.add(from, to, kind);
  return builder.build();
}

const search = (graph: DependencyGraph): CycleSearchResult =>
  runToCompletion(searchCycles(graph, { steps: 1e6 }));

/** Finds every simple cycle of up to five transactions by exhaustive search. */
function* allCycles(
  nodes: number,
  edges: readonly Edge[],
  path: readonly Edge[],
): Generator<Cycle> {
  const first = path[0]?.[0] ?? 0;
  const last = path.at(-1)?.[1] ?? first;
  if (path.length > 0 && last === first) {
    yield path.map(([transaction, , kind]) => ({ transaction, kind }));
    return;
  }
  if (path.length >= nodes) return;
  for (const edge of edges) {
    const isNext = path.length === 0 || edge[0] === last;
    const isNew =
      edge[1] === (path.length === 0 ? edge[0] : first) || !path.some(([from]) => from === edge[1]);
    if (isNext && isNew) yield* allCycles(nodes, edges, [...path, edge]);
  }
}

const anyGraph = fc.integer({ min: 2, max: 5 }).chain((nodes) => {
  const node = fc.nat(nodes - 1);
  const edge = fc.tuple(node, node, fc.constantFrom(...kinds)) as fc.Arbitrary<Edge>;
  return fc.record({ nodes: fc.constant(nodes), edges: fc.array(edge, { maxLength: 10 }) });
});

/**
 * Leaves out graphs with cycles of only real-time and process edges: these are orders, so such
 * cycles do not exist.
 */
const isOrdered = (edges: readonly Edge[]): boolean =>
  edges.every(([from, to, kind]) => kindBit[kind] < kindBit.process || from < to);

describe('cycle search', () => {
  it('finds and rules out the same kinds as trying all cycles', async () => {
    const seen = new Map<string, number>();
    await fc.assert(
      fc.property(anyGraph, ({ nodes, edges }) => {
        const sound = edges.filter((edge) => edge[0] !== edge[1] && isOrdered([edge]));
        const { found, undecided } = search(graphOf(nodes, sound));
        const expected = new Set<Anomaly>();
        for (const cycle of allCycles(nodes, sound, [])) {
          for (const each of listImpliedAnomalies(classifyCycle(cycle))) expected.add(each);
        }
        const shown = new Set([...found.keys()].flatMap((each) => [...listImpliedAnomalies(each)]));
        for (const base of cycleBases) {
          for (const order of orders) {
            const anomaly = `${base}${order}` as const;
            if (expected.has(anomaly)) seen.set(anomaly, (seen.get(anomaly) ?? 0) + 1);
            // A walk that takes no two rw edges in a row may pass a transaction twice, where a
            // cycle cannot.
            if (base === 'G-nonadjacent' && !expected.has(anomaly)) continue;
            expect([anomaly, shown.has(anomaly)]).toEqual([anomaly, expected.has(anomaly)]);
          }
        }
        expect(undecided.size).toBe(0);
      }),
      { numRuns: tries(10_000) },
    );
    expect([...seen.values()].every((count) => count > tries(20))).toBe(true);
    expect(seen.size).toBe(cycleBases.length * orders.length);
  });

  it('returns real cycles with the correct classification', async () => {
    await fc.assert(
      fc.property(anyGraph, ({ nodes, edges }) => {
        const graph = graphOf(nodes, edges);
        for (const [anomaly, { examples }] of search(graph).found) {
          for (const cycle of examples) {
            expect(classifyCycle(cycle)).toBe(anomaly);
            cycle.forEach(({ transaction, kind }, at) => {
              const to = cycle[(at + 1) % cycle.length]?.transaction;
              expect(edges).toContainEqual([transaction, to, kind]);
            });
          }
        }
      }),
      { numRuns: tries(2000) },
    );
  });

  it('finds the shortest of several cycles', () => {
    const ring = [0, 1, 2, 3, 4].map((at): Edge => [at, (at + 1) % 5, 'ww']);
    const { found } = search(graphOf(5, [...ring, [2, 0, 'ww']]));
    expect(found.get('G0')?.examples).toEqual([
      [0, 1, 2].map((transaction) => ({ transaction, kind: 'ww' })),
    ]);
  });

  it('searches every component for every kind', () => {
    const pair = (at: number, kind: DependencyKind): Edge[] => [
      [at, at + 1, 'ww'],
      [at + 1, at, kind],
    ];
    const edges = [...pair(0, 'ww'), ...pair(2, 'wr'), ...pair(4, 'rw'), ...pair(6, 'realtime')];
    const { found } = search(graphOf(8, edges));
    expect([...found.keys()]).toEqual(['G0', 'G1c', 'G-single', 'G0-realtime']);
  });

  it('counts the cycles that it does not keep', () => {
    const edges = Array.from({ length: 40 }, (_, at): Edge[] => [
      [2 * at, 2 * at + 1, 'ww'],
      [2 * at + 1, 2 * at, 'ww'],
    ]).flat();
    const { found } = search(graphOf(80, edges));
    expect([found.get('G0')?.count, found.get('G0')?.examples.length]).toEqual([40, 16]);
  });

  it('handles a chain of a hundred thousand transactions without a stack overflow', () => {
    const length = 100_000;
    const edges = Array.from({ length }, (_, at): Edge => [at, (at + 1) % length, 'wr']);
    const { found } = search(graphOf(length, edges));
    expect(found.get('G1c')?.examples[0]?.length).toBe(length);
  });
});

describe('waypoints', () => {
  it('count as one dependency between the transactions on both sides', () => {
    const builder = createGraphBuilder(3);
    const first = builder.waypoint();
    const second = builder.waypoint();
    builder.add(0, first, 'rw');
    builder.add(first, second, 'rw');
    builder.add(second, 1, 'rw');
    builder.add(1, 2, 'wr');
    builder.add(2, 0, 'ww');
    const { found } = search(builder.build());
    expect(found.get('G-single')?.examples).toEqual([
      [
        { transaction: 0, kind: 'rw' },
        { transaction: 1, kind: 'wr' },
        { transaction: 2, kind: 'ww' },
      ],
    ]);
  });
});

describe('strongly connected components', () => {
  it('are the sets of nodes in which each reaches all others', async () => {
    await fc.assert(
      fc.property(anyGraph, fc.integer({ min: 1, max: allKindsMask }), ({ nodes, edges }, mask) => {
        const { of } = findStrongComponents(graphOf(nodes, edges), mask);
        const reaches = Array.from({ length: nodes }, (_, at) => new Set([at]));
        for (let round = 0; round < nodes; round++) {
          for (const [from, to, kind] of edges) {
            if ((kindBit[kind] & mask) === 0) continue;
            for (const own of reaches) if (own.has(from)) own.add(to);
          }
        }
        for (let one = 0; one < nodes; one++) {
          for (let other = 0; other < nodes; other++) {
            const there = reaches[one]!.has(other);
            expect(of[one] === of[other]).toBe(there && reaches[other]!.has(one));
            // Component numbers decrease along edges, so a search can prune early.
            if (there) expect(of[one]!).toBeGreaterThanOrEqual(of[other]!);
          }
        }
      }),
      { numRuns: tries(2000) },
    );
  });

  it('have a cycle if they have several nodes', () => {
    const graph = graphOf(4, [
      [0, 1, 'ww'],
      [1, 3, 'ww'],
      [3, 1, 'rw'],
      [1, 2, 'wr'],
    ]);
    const components = cyclicComponents(findStrongComponents(graph, allKindsMask));
    expect(components.map((each) => [...each])).toEqual([[1, 3]]);
  });
});

it('every kind of dependency has a distinct bit', () => {
  expect(kinds.map((kind) => kindOf(kindBit[kind]))).toEqual(kinds);
  expect(() => kindOf(3)).toThrow(/bits of kindBit, got 3/);
});
