import type { OpEvent } from '../../../core/history/event.ts';

/** An invoked operation, with its completion once that is known. */
export interface PendingOperation {
  readonly invoke: OpEvent;
  /** Undefined as long as the operation is open. */
  complete?: OpEvent;
  /**
   * The outcome. `given-up` means that it blocked other events for too long and is treated as
   * indeterminate.
   */
  end: 'in-flight' | 'returned' | 'failed' | 'crashed' | 'given-up';
  /** Its slot in the search while it is open. */
  slot: number;
}

export interface BufferedEvent {
  readonly kind: 'call' | 'return';
  readonly pending: PendingOperation;
}

/**
 * A FIFO buffer of one partition's events that wait for an earlier operation to complete. The
 * search must know a read's result when it adds the call.
 */
export interface EventBuffer {
  length(): number;
  push(event: BufferedEvent): void;
  /** The oldest event; undefined if there is none. */
  first(): BufferedEvent | undefined;
  shift(): void;
}

/** Creates a FIFO queue for the events that a streaming check cannot process yet. */
export function createEventBuffer(): EventBuffer {
  let events: BufferedEvent[] = [];
  let start = 0;
  return {
    length: () => events.length - start,
    push: (event) => void events.push(event),
    first: () => events[start],
    shift() {
      start++;
      if (start < 64 || 2 * start < events.length) return;
      events = events.slice(start);
      start = 0;
    },
  };
}
