import { findPartitionPoint } from '../../core/collections/binary-search.ts';
import type { Json } from '../../core/json.ts';
import { toCanonicalJson } from './value.ts';

/**
 * A set or multiset as a sorted array of its elements' JSON, so that equal contents give equal
 * arrays. Joined by newlines, which JSON does not contain, it is a state key.
 */
export type SortedElements = readonly string[];

/** Sorts the elements of an initial value or an output. Throws if it is not an array. */
export function toSortedElements(list: Json | undefined, what: string): SortedElements {
  if (list === undefined || list === null) return [];
  if (!Array.isArray(list)) {
    throw new Error(`expected ${what} to be a list of elements, got ${JSON.stringify(list)}`);
  }
  return (list as readonly Json[]).map(toCanonicalJson).sort();
}

/** Returns a string that is equal for equal sets. */
export function keyOf(sorted: SortedElements): string {
  return sorted.join('\n');
}

/** Returns whether the set contains the element, by binary search. */
export function has(sorted: SortedElements, element: string): boolean {
  return sorted[lowerBound(sorted, element)] === element;
}

/** Returns a copy of a sorted multiset with one more occurrence of the element. */
export function withElement(sorted: SortedElements, element: string): SortedElements {
  return sorted.toSpliced(lowerBound(sorted, element), 0, element);
}

/**
 * Returns a copy of a sorted multiset without one occurrence of the element, which must be present.
 */
export function withoutElement(sorted: SortedElements, element: string): SortedElements {
  return sorted.toSpliced(lowerBound(sorted, element), 1);
}

/** Formats a set, showing at most 12 elements. */
export function describeSorted(sorted: SortedElements): string {
  const shown = sorted.slice(0, 12).join(', ');
  return sorted.length <= 12 ? `{${shown}}` : `{${shown}, … ${sorted.length - 12} more}`;
}

/** Returns the index of the first element that is not smaller. */
function lowerBound(sorted: SortedElements, element: string): number {
  return findPartitionPoint(sorted.length, (at) => (sorted[at] ?? '') < element);
}
