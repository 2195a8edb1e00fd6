// Orders the appends that no read observed. Snapshot isolation allows some cycles, so the order of
// two such appends to a key can decide whether it holds.
import type { Work } from '../work.ts';
import { type Anomaly, type CycleAnomaly, orders } from './anomaly.ts';
import { type CycleSearchResult, searchCycles } from './cycle-search.ts';
import { estimateGraphCost } from './dependency-graph.ts';
import { findRuledOutLevels } from './levels.ts';
import {
  type ListHistory,
  type WriteOrder,
  buildListGraph,
  orderUnobservedWrites,
} from './list-graph.ts';
import type { Budget } from './path-finder.ts';

/**
 * Searches for cycles. If a transaction read a key's last version and appended to it, every other
 * unobserved append to the key came later, or else the two form a G-single cycle. A second search
 * assumes that order, and adds its cycles if they rule out more levels.
 */
export function* searchListCycles(
  history: ListHistory,
  plain: readonly Anomaly[],
  budget: Budget,
): Work<CycleSearchResult> {
  function* search(assumed: readonly WriteOrder[]): Work<CycleSearchResult> {
    const graph = buildListGraph(history, assumed);
    yield estimateGraphCost(graph);
    return yield* searchCycles(graph, budget);
  }
  const direct = yield* search([]);
  // Each assumed edge is parallel to an rw edge, so it closes no cycle in an acyclic graph.
  const assumed = direct.found.size === 0 ? [] : orderUnobservedWrites(history);
  if (assumed.length === 0) return direct;
  const more = yield* search(assumed);
  const ruledOut = findRuledOutLevels([...plain, ...direct.found.keys()]);
  const isNew = (anomaly: Anomaly): boolean => !findRuledOutLevels([anomaly]).isSubsetOf(ruledOut);
  const found = [...more.found]
    .map(([anomaly, examples]) => [limitToGSingle(anomaly), examples] as const)
    .filter(([anomaly]) => isNew(anomaly));
  return {
    found: new Map([...direct.found, ...found]),
    shown: direct.shown,
    undecided: new Set([...direct.undecided, ...[...more.undecided].filter(isNew)]),
  };
}

/** A cycle through an assumed edge proves no more than its alternative does. */
function limitToGSingle(anomaly: CycleAnomaly): CycleAnomaly {
  const order = orders.find((each) => anomaly === `G0${each}` || anomaly === `G1c${each}`);
  return order === undefined ? anomaly : `G-single${order}`;
}
