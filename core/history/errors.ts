import { type Reason, reasons } from './reason.ts';

/** The number of operations that ended for each reason. A missing reason means zero. */
export type Reasons = Readonly<Partial<Record<Reason, number>>>;

/**
 * Converts a map of operation counts by failure reason to an object, omitting zeros. The key order
 * is fixed, so that equal runs have equal results.
 */
export function reasonCounts(counts: ReadonlyMap<Reason, number>): Reasons {
  const pairs = reasons.map((reason) => [reason, counts.get(reason) ?? 0] as const);
  return Object.fromEntries(pairs.filter(([, count]) => count > 0));
}

/** Adds up counts of failed and indeterminate operations by reason. */
export function sumReasons(all: readonly Reasons[]): Reasons {
  const sumOf = (reason: Reason): number =>
    all.reduce((sum, counts) => sum + (counts[reason] ?? 0), 0);
  return reasonCounts(new Map(reasons.map((reason) => [reason, sumOf(reason)])));
}

/** The outcome counts of a run or a benchmark round. */
export interface OutcomeCounts {
  readonly counts: { readonly ok: number; readonly fail: number; readonly info: number };
  readonly reasons?: Reasons | undefined;
  readonly byOp?: Readonly<Record<string, { readonly fail: number }>>;
}

/**
 * Counts mismatches: operations that the system rejected because of the current value, such as a
 * cas whose comparison failed. Without recorded reasons, every failed cas counts.
 */
export function countMismatches({ reasons, byOp }: Omit<OutcomeCounts, 'counts'>): number {
  return reasons === undefined ? (byOp?.cas?.fail ?? 0) : (reasons.mismatch ?? 0);
}

/**
 * Counts the operations of one type that the system rejected because of the current value, such as
 * a cas whose comparison failed.
 */
export function countOpMismatches(
  op: string,
  each: { readonly fail: number; readonly reasons?: Reasons },
): number {
  return countMismatches({ reasons: each.reasons, byOp: { [op]: each } });
}

/**
 * Counts the operations that failed or were indeterminate, excluding ordinary rejections such as a
 * cas whose comparison failed.
 */
export function countErrors(ends: OutcomeCounts): number {
  return ends.counts.fail - countMismatches(ends) + ends.counts.info;
}

/**
 * Returns errors and unsent operations as a percentage of all due operations; null if none was due.
 */
export function errorPercent(ends: OutcomeCounts & { readonly unissued: number }): number | null {
  const { counts, unissued } = ends;
  const all = counts.ok + counts.fail + counts.info + unissued;
  return all === 0 ? null : (100 * (countErrors(ends) + unissued)) / all;
}
