/** Runs up to this length are sorted by insertion before they are merged. */
const runLength = 32;

/**
 * Sorts indexes by their keys, in place and stably. This merge sort moves only the items that are out of
 * order, so it takes linear time on a log that is almost sorted. The built-in sort of typed arrays does not.
 */
export function sortIndexes(keys: Float64Array, indexes = listIndexes(keys)): Int32Array {
  sortRange({ indexes, keys, spare: new Int32Array(indexes.length >> 1) }, 0, indexes.length);
  return indexes;
}

/** Returns 0, 1, 2 and so on, one for each item. */
export function listIndexes({ length }: ArrayLike<unknown>): Int32Array {
  const indexes = new Int32Array(length);
  for (let index = 0; index < length; index++) indexes[index] = index;
  return indexes;
}

interface Arrays {
  readonly indexes: Int32Array;
  readonly keys: Float64Array;
  readonly spare: Int32Array;
}

function sortRange(arrays: Arrays, from: number, to: number): void {
  if (to - from <= runLength) {
    sortByInsertion(arrays, from, to);
    return;
  }
  const middle = from + ((to - from) >> 1);
  sortRange(arrays, from, middle);
  sortRange(arrays, middle, to);
  merge(arrays, from, middle, to);
}

function sortByInsertion({ indexes, keys }: Arrays, from: number, to: number): void {
  for (let next = from + 1; next < to; next++) {
    const index = indexes[next] as number;
    const key = keys[index] as number;
    let place = next;
    for (; place > from && getKey(indexes, keys, place - 1) > key; place--) {
      indexes[place] = indexes[place - 1] as number;
    }
    indexes[place] = index;
  }
}

/** Merges two sorted runs, of which the second starts at `middle`. */
function merge({ indexes, keys, spare }: Arrays, from: number, middle: number, to: number): void {
  const smallestOfSecond = getKey(indexes, keys, middle);
  let place = middle;
  // The end of the first run moves to `spare` in reverse order.
  let left = 0;
  while (place > from && getKey(indexes, keys, place - 1) > smallestOfSecond) {
    spare[left++] = indexes[--place] as number;
  }
  for (let right = middle; left > 0; place++) {
    const takesRight = right < to && getKey(indexes, keys, right) < getKey(spare, keys, left - 1);
    indexes[place] = (takesRight ? indexes[right++] : spare[--left]) as number;
  }
}

function getKey(indexes: Int32Array, keys: Float64Array, place: number): number {
  return keys[indexes[place] as number] as number;
}
