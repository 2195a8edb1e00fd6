import type { JsonObject } from '../../core/json.ts';
import type { SourceLocation } from './bad-input.ts';

/** One record of a file, before its fields are interpreted. */
export interface HistoryRecord {
  readonly fields: JsonObject;
  readonly where: SourceLocation;
  /** The original text, for error messages. */
  readonly text: string;
}

/** The layout of a file is inferred from this many records. */
export const sampleRecords = 1_000;

/**
 * Returns the first items, and an iterable of all items including those. Stopping it early closes
 * the source.
 */
export function peekItems<Item>(
  items: Iterable<Item>,
  limit: number,
): { readonly beginning: readonly Item[]; readonly all: Iterable<Item> } {
  const rest = items[Symbol.iterator]();
  const beginning: Item[] = [];
  while (beginning.length < limit) {
    const next = rest.next();
    if (next.done === true) break;
    beginning.push(next.value);
  }
  return { beginning, all: prepend(beginning, rest) };
}

/**
 * Yields the items of `beginning`, then those of `rest`. Stopping early also stops `rest`. This is
 * not a generator, because resuming one for each of millions of items is slow.
 */
export function prepend<Item>(beginning: readonly Item[], rest: Iterator<Item>): Iterable<Item> {
  let index = 0;
  const iterator: Iterator<Item> = {
    next: () =>
      index < beginning.length ? { value: beginning[index++] as Item, done: false } : rest.next(),
    return: () => rest.return?.() ?? { value: undefined, done: true },
  };
  return { [Symbol.iterator]: () => iterator };
}

/** Creates an iterable when it is first iterated. This is cheaper than an additional generator. */
export function lazily<Item>(make: () => Iterable<Item>): Iterable<Item> {
  return { [Symbol.iterator]: () => make()[Symbol.iterator]() };
}
