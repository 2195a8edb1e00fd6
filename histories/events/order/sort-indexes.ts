import { freeArray } from '../free-array.ts';

/** Runs of this length are sorted by insertion before they are merged. */
const runLength = 32;

/**
 * Sorts indexes by their keys, in place and stably. This merge sort moves only the items that are out of
 * order, so it takes linear time on a log that is almost sorted. The built-in sort of typed arrays does not.
 */
export function sortIndexes(indexes: Int32Array, keys: Float64Array): Int32Array {
  const { length } = indexes;
  for (let from = 0; from < length; from += runLength) {
    sortByInsertion(indexes, keys, from, Math.min(from + runLength, length));
  }
  const spare = new Int32Array(length);
  for (let width = runLength; width < length; width *= 2) {
    for (let middle = width; middle < length; middle += 2 * width) {
      const runs = { from: middle - width, middle, to: Math.min(middle + width, length) };
      merge(indexes, keys, runs, spare);
    }
  }
  freeArray(spare);
  return indexes;
}

function sortByInsertion(indexes: Int32Array, keys: Float64Array, from: number, to: number): void {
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

/** Two sorted runs, of which the second starts at `middle`. */
interface Runs {
  readonly from: number;
  readonly middle: number;
  readonly to: number;
}

function merge(
  indexes: Int32Array,
  keys: Float64Array,
  { from, middle, to }: Runs,
  spare: Int32Array,
): void {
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
