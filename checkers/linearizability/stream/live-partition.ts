import type { Model, ModelOperation } from '../../models/model.ts';
import { type FailedCas, isIndeterminateRead, toTimedOperation } from '../partition.ts';
import { type BufferedEvent, type PendingOperation, createEventBuffer } from './event-buffer.ts';
import {
  type PartitionChecker,
  type IdlePartition,
  type StreamBudget,
  createPartitionChecker,
} from './partition-checker.ts';

/** One partition of a history that is still being written. */
export interface LivePartition {
  readonly key: string | null;
  readonly checker: PartitionChecker;
  /** The number of buffered events. */
  held(): number;
  /** Whether no event waits and no operation is open. */
  isIdle(): boolean;
  hold(event: BufferedEvent): void;
  /** Checks all events that are not blocked. */
  advance(): void;
  /** Stops waiting for the operation that blocks the buffer. */
  giveUpWaiting(): void;
}

export interface LivePartitionOptions {
  readonly model: Model;
  readonly key: string | null;
  readonly failedCas: FailedCas;
  readonly budget: StreamBudget;
  /** The state to resume from. */
  readonly from: IdlePartition;
}

/**
 * Creates the streaming check of one sub-history (usually one key's), which buffers events until
 * the results of their operations are known and then checks them in order.
 */
export function createLivePartition(options: LivePartitionOptions): LivePartition {
  const { model, key, failedCas, budget, from } = options;
  const events = createEventBuffer();
  const checker = createPartitionChecker(model, budget, from);
  const checkEvent = ({ kind, pending }: BufferedEvent): void => {
    if (kind === 'return') {
      if (pending.slot >= 0) checker.finish(pending);
      return;
    }
    const operation = toModelOperation(model, pending, failedCas);
    if (operation !== null) checker.call(pending, operation);
  };
  return {
    key,
    checker,
    held: () => events.length(),
    isIdle: () => events.length() === 0 && checker.open() === 0,
    hold(event) {
      if (checker.outcome === 'open') events.push(event);
    },
    advance() {
      for (let event = events.first(); event !== undefined; event = events.first()) {
        if (checker.outcome === 'open' && event.pending.end === 'in-flight') return;
        events.shift();
        // Once the outcome is known, events are discarded.
        if (checker.outcome === 'open') checkEvent(event);
      }
    },
    giveUpWaiting() {
      const first = events.first();
      if (first?.pending.end === 'in-flight') first.pending.end = 'given-up';
    },
  };
}

/** Converts an operation for the search. Returns null if it is omitted. */
function toModelOperation(
  model: Model,
  { invoke, complete, end }: PendingOperation,
  failedCas: FailedCas,
): ModelOperation | null {
  const isKnown = (end === 'returned' || end === 'failed') && complete !== undefined;
  const timed = toTimedOperation(isKnown ? { invoke, complete } : { invoke }, failedCas);
  return timed === null || isIndeterminateRead(model, timed.operation) ? null : timed.operation;
}
