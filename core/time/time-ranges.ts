import { findPartitionPoint } from '../collections/binary-search.ts';
import type { TimeRange } from '../run/run.ts';

/** Returns the total length of ranges that do not overlap. */
export function sumLengthsMs(ranges: readonly TimeRange[]): number {
  return ranges.reduce((sum, { fromMs, toMs }) => sum + (toMs - fromMs), 0);
}

/** Finds the first of the ordered ranges that has a moment in common with the given one. */
export function findOverlap<Range extends TimeRange>(
  ranges: readonly Range[],
  fromMs: number,
  toMs: number,
): Range | undefined {
  const next =
    ranges[findPartitionPoint(ranges.length, (at) => (ranges[at] as Range).toMs < fromMs)];
  return next !== undefined && next.fromMs <= toMs ? next : undefined;
}

/** Returns what remains of a range without the given ones, which must be in order. */
export function subtractRanges(whole: TimeRange, removed: readonly TimeRange[]): TimeRange[] {
  const between = [-Infinity, ...removed.map(({ toMs }) => toMs)].map((fromMs, at) => ({
    fromMs,
    toMs: removed[at]?.fromMs ?? Infinity,
  }));
  return clipRanges(between, whole);
}

/** Returns the parts of the ranges that are within the bounds. */
export function clipRanges(ranges: readonly TimeRange[], bounds: TimeRange): TimeRange[] {
  return ranges
    .map(({ fromMs, toMs }) => ({
      fromMs: Math.max(bounds.fromMs, fromMs),
      toMs: Math.min(bounds.toMs, toMs),
    }))
    .filter(({ fromMs, toMs }) => fromMs < toMs);
}

/** Returns the range from the beginning of the first range to the end of the last. */
export function spanRanges(ranges: readonly TimeRange[]): TimeRange {
  return { fromMs: ranges[0]?.fromMs ?? 0, toMs: ranges.at(-1)?.toMs ?? 0 };
}

/** Divides ranges into consecutive groups of the same total length. */
export function divideRanges(ranges: readonly TimeRange[], count: number): TimeRange[][] {
  const groupMs = sumLengthsMs(ranges) / count;
  return Array.from({ length: count }, (_, group) => {
    let skippedMs = group * groupMs;
    return ranges.flatMap((range) => {
      const fromMs = range.fromMs + skippedMs;
      skippedMs -= range.toMs - range.fromMs;
      return clipRanges([range], { fromMs, toMs: fromMs + groupMs });
    });
  });
}
