/**
 * A segment tree that counts how often each point is covered and finds uncovered points. Each node
 * stores the minimum count in its subtree, excluding its ancestors' additions.
 */
export interface CoverTree {
  /** Changes the counts of the points from `first` up to, but not including, `end`. */
  add(first: number, end: number, change: number): void;
  /**
   * Returns the first uncovered point at or after `from`, or the number of points if there is none.
   */
  firstFree(from: number): number;
}

/**
 * Creates a segment tree over the given counts that supports changing a range of them and finding
 * positions whose count is zero.
 */
export function createCoverTree(counts: Int32Array): CoverTree {
  let leaves = 1;
  while (leaves < counts.length) leaves *= 2;
  const minimum = new Int32Array(2 * leaves);
  const added = new Int32Array(2 * leaves);
  minimum.set(counts, leaves);
  for (let node = leaves - 1; node > 0; node--) updateNode(node);

  function updateNode(node: number): void {
    const left = minimum[2 * node] ?? 0;
    const right = minimum[2 * node + 1] ?? 0;
    minimum[node] = Math.min(left, right) + (added[node] ?? 0);
  }

  function change(node: number, by: number): void {
    minimum[node] = (minimum[node] ?? 0) + by;
    added[node] = (added[node] ?? 0) + by;
  }

  return {
    add(first, end, by) {
      let left = first + leaves;
      let right = end + leaves;
      if (left >= right) return;
      const leftmost = left;
      const rightmost = right - 1;
      for (; left < right; left >>= 1, right >>= 1) {
        if ((left & 1) === 1) change(left++, by);
        if ((right & 1) === 1) change(--right, by);
      }
      for (let node = leftmost >> 1; node > 0; node >>= 1) updateNode(node);
      for (let node = rightmost >> 1; node > 0; node >>= 1) updateNode(node);
    },
    firstFree(from) {
      // Go up until a node to the right has a free point, and then down to the first one.
      if (from >= counts.length) return counts.length;
      let node = from + leaves;
      while (!isFree(node)) {
        while ((node & 1) === 1) node >>= 1;
        if (node === 0) return counts.length;
        node++;
      }
      while (node < leaves) node = isFree(2 * node) ? 2 * node : 2 * node + 1;
      return Math.min(node - leaves, counts.length);
    },
  };

  /** Whether a node has a free point below it, counting what its ancestors hold. */
  function isFree(node: number): boolean {
    let count = minimum[node] ?? 0;
    for (let above = node >> 1; above > 0; above >>= 1) count += added[above] ?? 0;
    return count === 0;
  }
}
