/** A map from small integers to numbers that can be cleared in O(1). */
export interface SparseMap {
  readonly has: (index: number) => boolean;
  /** Returns the value at an index; 0 if it is not set. */
  readonly get: (index: number) => number;
  readonly set: (index: number, value: number) => void;
  /** The indexes that are set, in insertion order. */
  readonly indexes: () => readonly number[];
  readonly clear: () => void;
}

/** Creates a map from integers below `size` to integers that is cleared in constant time. */
export function createSparseMap(size: number): SparseMap {
  const round = new Uint32Array(size);
  const values = new Int32Array(size);
  let now = 1;
  let indexes: number[] = [];
  const has = (index: number): boolean => round[index] === now;
  return {
    has,
    get: (index) => (has(index) ? (values[index] ?? 0) : 0),
    set(index, value) {
      if (!has(index)) indexes.push(index);
      round[index] = now;
      values[index] = value;
    },
    indexes: () => indexes,
    clear() {
      now++;
      if (indexes.length > 0) indexes = [];
    },
  };
}
