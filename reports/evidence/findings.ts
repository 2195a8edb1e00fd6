import type { Json } from '../../core/json.ts';
import { isFiniteNumber, isList, isObject } from './json.ts';

/** The violations of one kind that a checker found: their count, and descriptions of the worst. */
export interface Findings {
  readonly kind: string;
  readonly total: number;
  readonly words: readonly string[];
}

/**
 * Parses the anomaly counts and example descriptions in a verdict's details, one entry per kind
 * that occurred, in order. Returns an empty list for details in another format.
 */
export function parseFindings(details: Json): Findings[] {
  if (!isObject(details)) return [];
  return Object.entries(details).flatMap(([kind, found]) => {
    if (!isObject(found)) return [];
    const { count: total, examples } = found;
    if (!isFiniteNumber(total) || total === 0 || !isList(examples)) return [];
    const words = examples.map((each) => (isObject(each) ? each.words : null));
    return [{ kind, total, words: words.filter((each) => typeof each === 'string') }];
  });
}
