// The stages of reading pass their items on in arrays, because resuming a generator for each of millions
// of items costs about as much as the work on it.
import { pushAll } from '../core/collections/arrays.ts';

/**
 * If 100 objects of a new literal all survive a collection, V8 allocates the following ones in the old
 * generation. A larger batch can trigger that by chance, and reading then takes far more time and memory.
 */
export const batchSize = 96;

/** A single pass over items that are produced in batches. Stopping it early closes the source. */
export class Batches<Item> implements IterableIterator<Item> {
  private readonly source: Iterator<readonly Item[]>;
  private batch: readonly Item[] = [];
  private index = 0;

  constructor(source: Iterable<readonly Item[]>) {
    this.source = source[Symbol.iterator]();
  }

  /** Starts a pass over any items, and groups them unless they already come in batches. */
  static from<Item>(items: Iterable<Item>): Batches<Item> {
    const iterator = items[Symbol.iterator]();
    if (iterator instanceof Batches) return iterator as Batches<Item>;
    return new Batches(groupItems({ [Symbol.iterator]: () => iterator }, batchSize));
  }

  /** Returns up to `limit` items without consuming them. */
  peek(limit: number): readonly Item[] {
    const buffered = this.batch.slice(this.index);
    while (buffered.length < limit && this.refill()) pushAll(buffered, this.batch);
    this.batch = buffered;
    this.index = 0;
    return buffered.slice(0, limit);
  }

  /** Replaces the next item, which `peek` has returned. */
  replaceNext(items: readonly Item[]): void {
    this.batch = [...items, ...this.batch.slice(this.index + 1)];
    this.index = 0;
  }

  /** Consumes the remaining items, one batch at a time. */
  *arrays(): Generator<readonly Item[]> {
    try {
      // After `peek`, the batch has thousands of items. V8 would optimize the loops over it in the middle,
      // before it has seen the code after them, and then discard that code at the end of every further batch.
      for (let at = this.index; at < this.batch.length; at += batchSize)
        yield this.batch.slice(at, at + batchSize);
      while (this.refill()) yield this.batch;
    } finally {
      this.return();
    }
  }

  /** Converts the remaining items lazily, one batch at a time. */
  mapBatches<Result>(convert: (batch: readonly Item[]) => readonly Result[]): Batches<Result> {
    return new Batches(mapLazily(this.arrays(), convert));
  }

  next(): IteratorResult<Item> {
    const done = this.index === this.batch.length && !this.refill();
    return { value: done ? undefined : this.batch[this.index++], done } as IteratorResult<Item>;
  }

  return(): IteratorResult<Item> {
    this.index = this.batch.length;
    this.source.return?.();
    return { value: undefined, done: true };
  }

  [Symbol.iterator](): this {
    return this;
  }

  /** Moves to the next batch that is not empty. Returns false if there is none. */
  private refill(): boolean {
    for (let next = this.source.next(); next.done !== true; next = this.source.next()) {
      if (next.value.length === 0) continue;
      this.batch = next.value;
      this.index = 0;
      return true;
    }
    return false;
  }
}

function* mapLazily<From, To>(items: Iterable<From>, convert: (item: From) => To): Generator<To> {
  for (const item of items) yield convert(item);
}

/** Yields the items in arrays of this size. The last one is shorter, and may be empty. */
export function* groupItems<Item>(items: Iterable<Item>, size: number): Generator<readonly Item[]> {
  let batch: Item[] = [];
  for (const item of items) {
    if (batch.push(item) < size) continue;
    yield batch;
    batch = [];
  }
  yield batch;
}
