import { findPartitionPoint } from '../../core/collections/binary-search.ts';

/** A range of event indexes. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

export interface Spans {
  add(span: Span): void;
  /** Whether any of the spans overlaps this one. */
  meet(span: Span): boolean;
}

/**
 * Creates a set of spans with logarithmic overlap queries: sorted by start, with a running maximum
 * of the ends.
 */
export function createSpans(): Spans {
  const spans: Span[] = [];
  let latest: readonly number[] | null = null;
  const latestEnds = (): readonly number[] => {
    spans.sort((one, other) => one.from - other.from);
    let most = -Infinity;
    return spans.map(({ to }) => (most = Math.max(most, to)));
  };
  return {
    add(span) {
      spans.push(span);
      latest = null;
    },
    meet({ from, to }) {
      latest ??= latestEnds();
      const begun = findPartitionPoint(spans.length, (at) => (spans[at]?.from ?? Infinity) <= to);
      return begun > 0 && (latest[begun - 1] ?? -Infinity) >= from;
    },
  };
}
