/** A range-maximum index: finds the position of the greatest number in a range. */
export interface RangeMax {
  set(index: number, to: number): void;
  clear(index: number): void;
  /** Returns the position of the maximum in [`first`, `end`), or -1 if the range has no number. */
  within(first: number, end: number): number;
}

/**
 * Creates an empty tournament tree with `size` positions, which finds the position of the greatest
 * number in a range.
 */
export function createRangeMax(size: number): RangeMax {
  const winners = new Int32Array(2 * size).fill(-1);
  const numbers = new Float64Array(size);

  const winnerOf = (one: number, other: number): number => {
    if (one === -1 || other === -1) return Math.max(one, other);
    return (numbers[other] ?? 0) > (numbers[one] ?? 0) ? other : one;
  };
  const put = (index: number, winner: number): void => {
    let node = index + size;
    winners[node] = winner;
    for (node >>= 1; node > 0; node >>= 1) {
      winners[node] = winnerOf(winners[2 * node] ?? -1, winners[2 * node + 1] ?? -1);
    }
  };
  return {
    set(index, to) {
      numbers[index] = to;
      put(index, index);
    },
    clear(index) {
      put(index, -1);
    },
    within(first, end) {
      let best = -1;
      let left = first + size;
      let right = end + size;
      for (; left < right; left >>= 1, right >>= 1) {
        if ((left & 1) === 1) best = winnerOf(best, winners[left++] ?? -1);
        if ((right & 1) === 1) best = winnerOf(best, winners[--right] ?? -1);
      }
      return best;
    },
  };
}
