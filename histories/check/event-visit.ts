import { setImmediate } from 'node:timers/promises';
import { getHeapStatistics } from 'node:v8';
import type { HistoryEvent } from '../../core/history/event.ts';
import { Batches } from '../batches.ts';

/** Cancellation and progress reporting for reading a long history. */
export interface VisitOptions {
  readonly signal: AbortSignal;
  /** Called periodically with the numbers of events and operations so far. */
  readonly onEvents?: (count: number, operations: number) => void;
}

/** Why reading stopped before the end of the history; null if it did not. */
export type StopReason = null | 'by its visitor' | 'by its signal' | 'because memory was full';

export interface VisitResult {
  readonly count: number;
  /** The number of invocations among the events. */
  readonly operations: number;
  readonly stopped: StopReason;
}

/** The interval at which the loop yields to timers, signals and progress output. */
const yieldIntervalMs = 50;
/**
 * Above this fraction of the heap limit, V8 spends most of its time on garbage collection and then
 * aborts the process.
 */
const maxHeapFraction = 0.9;

/** Visits events in order until `each` returns false, the signal aborts, or memory runs out. */
export async function visitEvents(
  events: Iterable<HistoryEvent>,
  { signal, onEvents }: VisitOptions,
  each: (event: HistoryEvent) => boolean,
): Promise<VisitResult> {
  let count = 0;
  let operations = 0;
  // V8 optimizes a loop in a function of its own once, and one in this function again after each pause.
  const visitBatch = (batch: readonly HistoryEvent[]): boolean => {
    for (const event of batch) {
      count++;
      if (event.phase === 'invoke') operations++;
      if (!each(event)) return false;
    }
    return true;
  };
  let yieldAtMs = performance.now() + yieldIntervalMs;
  for (const batch of Batches.from(events).arrays()) {
    if (!visitBatch(batch)) return { count, operations, stopped: 'by its visitor' };
    if (performance.now() < yieldAtMs) continue;
    onEvents?.(count, operations);
    await setImmediate();
    if (signal.aborted) return { count, operations, stopped: 'by its signal' };
    if (isMemoryFull()) return { count, operations, stopped: 'because memory was full' };
    yieldAtMs = performance.now() + yieldIntervalMs;
  }
  return { count, operations, stopped: null };
}

function isMemoryFull(): boolean {
  const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
  return used > maxHeapFraction * limit;
}

/** Yields the first `limit` items. */
export function* takeFirst<T>(items: Iterable<T>, limit: number): Generator<T> {
  let count = 0;
  for (const item of items) {
    if (count++ === limit) return;
    yield item;
  }
}
