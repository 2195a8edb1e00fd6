// Threads share an array of integers. The first is the next new key, and each further one is the lowest
// key that one thread has taken but not yet inserted. All keys below the minimum therefore exist.

/** Greater than any key. */
const noKey = 2 ** 31 - 1;

/** Creates the memory that the threads of a round share, for a store with `count` preloaded keys. */
export function createKeyCounters(count: number, threads: number): SharedArrayBuffer {
  const memory = new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT * (1 + threads));
  new Int32Array(memory).fill(noKey)[0] = count;
  return memory;
}

/**
 * Hands out the keys of one thread's inserts. As in YCSB, a key may be read only after its insert
 * has been acknowledged, because a read of an absent key costs a store less.
 */
export class InsertedKeys {
  readonly #counters: Int32Array;
  readonly #own: number;
  /** In ascending order. */
  readonly #pending = new Set<number>();
  readonly #failed: number[] = [];

  constructor(memory: SharedArrayBuffer, thread: number) {
    this.#counters = new Int32Array(memory);
    this.#own = 1 + thread;
  }

  /** Returns the key of the next insert. That of a failed one comes first, so that no gap remains. */
  take(): number {
    const failed = this.#failed.shift();
    if (failed !== undefined) return failed;
    // Other threads must not count the new key between these two steps.
    if (this.#pending.size === 0)
      Atomics.store(this.#counters, this.#own, Atomics.load(this.#counters, 0));
    const key = Atomics.add(this.#counters, 0, 1);
    this.#pending.add(key);
    return key;
  }

  /** Records the end of an insert. */
  finish(key: number, isOk: boolean): void {
    if (!isOk) {
      this.#failed.push(key);
      return;
    }
    this.#pending.delete(key);
    const [lowest = noKey] = this.#pending;
    Atomics.store(this.#counters, this.#own, lowest);
  }

  /** Returns the number of keys, from the first on, that are known to exist. */
  count(): number {
    let count = noKey;
    for (let at = 0; at < this.#counters.length; at++)
      count = Math.min(count, Atomics.load(this.#counters, at));
    return count;
  }
}
