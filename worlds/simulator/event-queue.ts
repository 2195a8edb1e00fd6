/** Events ordered by time. Simultaneous events run in insertion order. */
export interface EventQueue {
  size(): number;
  add(timeNs: number, act: () => void, isQuiet: boolean): void;
  /** Adds an event that may be canceled. */
  addTimer(timeNs: number, act: () => void, isQuiet: boolean): QueuedEvent;
  /** Removes a timer. It has no effect if the timer was already taken or canceled. */
  cancel(timer: QueuedEvent): void;
  /** Removes and returns the next event, or undefined if there is none. */
  take(): QueuedEvent | undefined;
}

export interface QueuedEvent {
  readonly timeNs: number;
  readonly order: number;
  readonly act: () => void;
  /** True if the action settles no promise. */
  readonly isQuiet: boolean;
  /** The index in its heap, while it is queued. */
  position: number;
}

/**
 * Creates a queue of simulation events ordered by time. Ties are broken by insertion order, so that
 * runs are deterministic. Timers have their own binary heap: most are distant timeouts, which every
 * message would otherwise have to pass on its way in and out.
 */
export function createEventQueue(): EventQueue {
  const events: QueuedEvent[] = [];
  const timers: QueuedEvent[] = [];
  let added = 0;
  return {
    size: () => events.length + timers.length,
    add(timeNs, act, isQuiet) {
      siftUp(events, events.length, { timeNs, order: added++, act, isQuiet, position: 0 });
    },
    addTimer(timeNs, act, isQuiet) {
      const timer = { timeNs, order: added++, act, isQuiet, position: 0 };
      siftUp(timers, timers.length, timer);
      return timer;
    },
    cancel(timer) {
      const { position } = timer;
      if (position < timers.length && timers[position] === timer) removeAt(timers, position);
    },
    take() {
      if (timers.length === 0) return events.length === 0 ? undefined : removeAt(events, 0);
      const isTimerNext =
        events.length === 0 || isBefore(timers[0] as QueuedEvent, events[0] as QueuedEvent);
      return removeAt(isTimerNext ? timers : events, 0);
    },
  };
}

function removeAt(heap: QueuedEvent[], position: number): QueuedEvent {
  const removed = heap[position] as QueuedEvent;
  const last = heap.pop() as QueuedEvent;
  if (last === removed) return removed;
  if (isBefore(last, removed)) siftUp(heap, position, last);
  else siftDown(heap, position, last);
  return removed;
}

function isBefore(one: QueuedEvent, other: QueuedEvent): boolean {
  return one.timeNs === other.timeNs ? one.order < other.order : one.timeNs < other.timeNs;
}

function place(heap: QueuedEvent[], position: number, event: QueuedEvent): void {
  heap[position] = event;
  event.position = position;
}

/** Moves the hole at `from` up to where the event belongs. */
function siftUp(heap: QueuedEvent[], from: number, event: QueuedEvent): void {
  let hole = from;
  while (hole > 0) {
    const above = (hole - 1) >> 1;
    const parent = heap[above] as QueuedEvent;
    if (!isBefore(event, parent)) break;
    place(heap, hole, parent);
    hole = above;
  }
  place(heap, hole, event);
}

/** Moves the hole at `from` down to where the event belongs. */
function siftDown(heap: QueuedEvent[], from: number, event: QueuedEvent): void {
  let hole = from;
  for (;;) {
    const left = 2 * hole + 1;
    if (left >= heap.length) break;
    let child = heap[left] as QueuedEvent;
    const right = left + 1 < heap.length ? heap[left + 1] : undefined;
    const isRight = right !== undefined && isBefore(right, child);
    if (isRight) child = right;
    if (!isBefore(child, event)) break;
    place(heap, hole, child);
    hole = isRight ? left + 1 : left;
  }
  place(heap, hole, event);
}
