/**
 * Vector clocks (Mattern 1989): a transaction's clock counts the transactions that it sees in each
 * session. A clock's memory is reused after its last use.
 */
export interface VectorClocks {
  /** Creates a zero clock for a transaction. */
  readonly open: (transaction: number) => Uint32Array;
  /** Adds another transaction and everything that its clock sees. */
  readonly merge: (into: Uint32Array, transaction: number) => void;
  readonly of: (transaction: number) => Uint32Array;
  /** Marks a clock as final. */
  readonly close: (transaction: number) => void;
  /** Counts one use of a clock. */
  readonly release: (transaction: number) => void;
}

/**
 * Creates a pool of vector clocks, one per transaction. A clock is recycled after its number of
 * `uses`.
 */
export function createVectorClocks(sessions: number, uses: Uint32Array): VectorClocks {
  const left = uses.slice();
  const living = new Map<number, Uint32Array>();
  const free: Uint32Array[] = [];
  const of = (transaction: number): Uint32Array => {
    const clock = living.get(transaction);
    if (clock !== undefined) return clock;
    throw new Error(
      `expected a clock that is still in use, got none for transaction ${transaction}`,
    );
  };
  const end = (transaction: number): void => {
    free.push(of(transaction));
    living.delete(transaction);
  };
  return {
    open(transaction) {
      const clock = free.pop()?.fill(0) ?? new Uint32Array(sessions);
      living.set(transaction, clock);
      return clock;
    },
    merge(into, transaction) {
      const other = of(transaction);
      for (let session = 0; session < sessions; session++) {
        const seen = other[session] ?? 0;
        if (seen > (into[session] ?? 0)) into[session] = seen;
      }
    },
    of,
    close(transaction) {
      if (left[transaction] === 0) end(transaction);
    },
    release(transaction) {
      const uses = (left[transaction] ?? 0) - 1;
      left[transaction] = uses;
      if (uses === 0) end(transaction);
    },
  };
}
