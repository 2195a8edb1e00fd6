/**
 * Returns whether to replace a map of pending requests with a copy, given the number of insertions
 * since the last time. The copies take amortized constant time per insertion.
 *
 * When V8 rehashes a `Map` or `Set`, the discarded table keeps its entries and points to the new
 * one. Once one table is in the old generation, all its successors therefore survive minor
 * collections, with every request that they held. Under load, that promoted a third of a node's
 * garbage. A copy starts a new chain in the young generation.
 */
export function isMapRenewalDue(insertions: number, size: number): boolean {
  return insertions > 1024 + size;
}
