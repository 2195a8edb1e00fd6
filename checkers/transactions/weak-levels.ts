import type { Work } from '../work.ts';
import { inferCausalOrder } from './causal-order.ts';
import { type DependencyGraph, createGraphBuilder, estimateGraphCost } from './dependency-graph.ts';
import { indexLastWrites } from './last-writes.ts';
import { addProcessOrder } from './order-edges.ts';
import { type FaultyRead, classifyReads } from './register-reads.ts';
import type { Registers } from './registers.ts';
import { buildSessions } from './sessions.ts';
import {
  type Accesses,
  type SkippedWriteHandler,
  addSkippedWriteEdge,
  addReadsFrom,
  inferReadAtomicOrder,
  inferReadCommittedOrder,
  inferSessionOrder,
} from './weak-order.ts';
import { isCyclic } from './rw-cycles.ts';

/** The levels that reads and sessions alone decide, the weakest first. */
export const weakLevels = ['read-committed', 'read-atomic', 'causal'] as const;

export type WeakLevel = (typeof weakLevels)[number];

/** The reason why a history violates a level. */
export interface WeakViolation {
  readonly level: WeakLevel;
  /** The reads that are wrong in any order; empty if the order is the reason. */
  readonly faulty: readonly FaultyRead[];
  /** The order that the level demands. It has a cycle if the order is the reason. */
  readonly graph: DependencyGraph;
  readonly accesses: Accesses;
}

export interface WeakLevelResult {
  /** The strongest level that holds; null if none does. */
  readonly holds: WeakLevel | null;
  /** Why the next level does not hold; null if all do. */
  readonly violation: WeakViolation | null;
}

/**
 * Finds the strongest of read committed, read atomic and causal consistency that a history
 * satisfies. It satisfies a level if there is an order of its transactions with two properties.
 * Each transaction comes after the earlier ones of its session and after those that it read from.
 * And for every read, all visible writers of the key come before the writer of the version that was
 * read (Biswas & Enea, "On the Complexity of Checking Transactional Consistency", 2019, section
 * 2.2). At these levels, what is visible does not depend on the order, so there is such an order
 * exactly if these constraints have no cycle.
 */
export function* checkWeakLevels(registers: Registers): Work<WeakLevelResult> {
  const checkLevel = createLevelChecker(registers);
  let violation: WeakViolation | null = null;
  for (const level of weakLevels.toReversed()) {
    const found = yield* checkLevel(level);
    if (found === null) return { holds: level, violation };
    violation = found;
  }
  return { holds: null, violation };
}

function createLevelChecker(
  registers: Registers,
): (level: WeakLevel) => Work<WeakViolation | null> {
  const { external, faulty } = classifyReads(registers);
  const accesses: Accesses = { registers, reads: external, writes: indexLastWrites(registers) };
  const sessions = buildSessions(registers.transactions);
  const base = buildLevelGraph(accesses, () => undefined);
  const baseFails = isCyclic(base);
  const orders: Readonly<Record<WeakLevel, (report: SkippedWriteHandler) => void>> = {
    'read-committed': (report) => inferReadCommittedOrder(accesses, report),
    'read-atomic': (report) => {
      inferReadAtomicOrder(accesses, report);
      inferSessionOrder(accesses, sessions, report);
    },
    causal: (report) => inferCausalOrder(accesses, { sessions, graph: base }, report),
  };
  return function* (level) {
    // Only read committed allows a transaction to read a key twice with different results.
    const faults = faulty.filter(
      ({ fault }) => fault !== 'unrepeatable' || level !== 'read-committed',
    );
    if (faults.length > 0 || baseFails) return { level, faulty: faults, graph: base, accesses };
    yield estimateGraphCost(base);
    const graph = buildLevelGraph(accesses, orders[level]);
    yield estimateGraphCost(graph);
    return isCyclic(graph) ? { level, faulty: [], graph, accesses } : null;
  };
}

/** The order of sessions and reads, and what else the level demands. */
function buildLevelGraph(
  accesses: Accesses,
  order: (report: SkippedWriteHandler) => void,
): DependencyGraph {
  const { transactions } = accesses.registers;
  const builder = createGraphBuilder(transactions.count);
  addProcessOrder(builder, transactions);
  addReadsFrom(builder, accesses);
  order((skipped) => addSkippedWriteEdge(builder, accesses.registers, skipped));
  return builder.build();
}
