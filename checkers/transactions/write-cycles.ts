import type { Work } from '../work.ts';
import type { Order } from './anomaly.ts';
import { type CycleSearchResult, searchCycles } from './cycle-search.ts';
import { createGraphBuilder, estimateGraphCost } from './dependency-graph.ts';
import { addProcessOrder, addRealTimeOrder } from './order-edges.ts';
import type { Budget } from './path-finder.ts';
import type { VersionEdges, VersionReason } from './version-edges.ts';
import type { Accesses } from './weak-order.ts';

/** The dependencies that a write cycle may use. */
export interface WriteOrder {
  readonly edges: VersionEdges;
  /** The reasons for the order of two versions that are accepted as proof. */
  readonly reasons: ReadonlySet<VersionReason>;
  readonly order: Order;
}

/**
 * Searches for G0 on registers: cycles of `ww` dependencies alone (Adya 1999, section 3.2.1). This needs
 * a separate graph, because the full graph represents a read-modify-write by its `wr` edge only.
 */
export function* findWriteCycles(
  { registers: { transactions, writer } }: Accesses,
  { edges, reasons, order }: WriteOrder,
  budget: Budget,
): Work<CycleSearchResult> {
  const builder = createGraphBuilder(transactions.count);
  for (let edge = 0; edge < edges.count; edge++) {
    if (!reasons.has(edges.reason(edge))) continue;
    builder.add(writer[edges.before[edge] ?? 0] ?? 0, writer[edges.after[edge] ?? 0] ?? 0, 'ww');
  }
  if (order !== '') addProcessOrder(builder, transactions);
  if (order === '-realtime') addRealTimeOrder(builder, transactions);
  const graph = builder.build();
  yield estimateGraphCost(graph);
  return yield* searchCycles(graph, budget);
}
