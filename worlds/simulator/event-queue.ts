/** Events ordered by time. Simultaneous events run in insertion order. */
export interface EventQueue {
  size(): number;
  add(timeNs: number, act: () => void, isQuiet: boolean): QueuedEvent;
  /** Removes and returns the next event that is not cancelled, or undefined if there is none. */
  take(): QueuedEvent | undefined;
}

export interface QueuedEvent {
  readonly timeNs: number;
  readonly order: number;
  /** Null once cancelled. The event stays in the heap and is skipped. */
  act: (() => void) | null;
  /** True if the action settles no promise. */
  readonly isQuiet: boolean;
}

/**
 * Creates a queue of simulation events ordered by time, backed by a binary heap. Ties are broken by
 * insertion order, so that runs are deterministic.
 */
export function createEventQueue(): EventQueue {
  const heap: QueuedEvent[] = [];
  let added = 0;
  return {
    size: () => heap.length,
    add(timeNs, act, isQuiet) {
      const event: QueuedEvent = { timeNs, order: added++, act, isQuiet };
      siftUp(heap, heap.length, event);
      return event;
    },
    take() {
      let first = takeFirst(heap);
      while (first?.act === null) first = takeFirst(heap);
      return first;
    },
  };
}

function takeFirst(heap: QueuedEvent[]): QueuedEvent | undefined {
  const first = heap[0];
  const last = heap.pop();
  if (last !== undefined && heap.length > 0) siftDown(heap, last);
  return first;
}

function isBefore(one: QueuedEvent, other: QueuedEvent): boolean {
  return one.timeNs === other.timeNs ? one.order < other.order : one.timeNs < other.timeNs;
}

/** Moves the hole at `from` up to where the event belongs. */
function siftUp(heap: QueuedEvent[], from: number, event: QueuedEvent): void {
  let hole = from;
  while (hole > 0) {
    const above = (hole - 1) >> 1;
    const parent = heap[above] as QueuedEvent;
    if (!isBefore(event, parent)) break;
    heap[hole] = parent;
    hole = above;
  }
  heap[hole] = event;
}

/** Moves a hole at the top down to where the event belongs. */
function siftDown(heap: QueuedEvent[], event: QueuedEvent): void {
  let hole = 0;
  for (;;) {
    const left = 2 * hole + 1;
    if (left >= heap.length) break;
    let child = heap[left] as QueuedEvent;
    const right = left + 1 < heap.length ? heap[left + 1] : undefined;
    const isRight = right !== undefined && isBefore(right, child);
    if (isRight) child = right;
    if (!isBefore(child, event)) break;
    heap[hole] = child;
    hole = isRight ? left + 1 : left;
  }
  heap[hole] = event;
}
