/** A min-heap of open operations that have not taken effect, ordered by return time. */
export interface ReturnHeap {
  size(): number;
  add(operation: number): void;
  /** Removes the operation that returns first; -1 if the heap is empty. */
  take(): number;
}

/**
 * Creates a min-heap of operations ordered by return time. The return time of an indeterminate
 * operation is Infinity.
 */
export function createReturnHeap(returnOf: (operation: number) => number): ReturnHeap {
  const heap: number[] = [];
  const keyAt = (place: number): number => returnOf(heap[place] ?? -1);
  const swap = (one: number, other: number): void => {
    const kept = heap[one] ?? -1;
    heap[one] = heap[other] ?? -1;
    heap[other] = kept;
  };
  return {
    size: () => heap.length,
    add(operation) {
      heap.push(operation);
      for (let at = heap.length - 1; at > 0;) {
        const parent = (at - 1) >> 1;
        if (keyAt(parent) <= keyAt(at)) break;
        swap(parent, at);
        at = parent;
      }
    },
    take() {
      if (heap.length === 0) return -1;
      swap(0, heap.length - 1);
      const taken = heap.pop() ?? -1;
      for (let at = 0; ;) {
        let least = at;
        for (const child of [2 * at + 1, 2 * at + 2]) {
          if (child < heap.length && keyAt(child) < keyAt(least)) least = child;
        }
        if (least === at) return taken;
        swap(least, at);
        at = least;
      }
    },
  };
}
