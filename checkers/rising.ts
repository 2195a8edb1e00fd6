import type { OpEvent } from '../core/history/event.ts';
import { type Operation } from '../core/history/history.ts';
import { successOf } from './violations.ts';

/** A successful operation's numeric value and its completion event. */
export interface Reading<Value = number> {
  readonly event: OpEvent;
  readonly value: Value;
}

/** A reading, and the highest one that had ended before it began. */
export interface RisingPair<Value = number> {
  readonly reading: Reading<Value>;
  readonly before: Reading<Value> | undefined;
}

/**
 * Yields each successful operation, in completion order, with the highest value that completed
 * before it began. Skips operations for which `valueOf` returns null. Time is O(n log n).
 */
export function* pairWithPriorMaximum<Value extends number | bigint>(
  operations: readonly Operation[],
  valueOf: (operation: Operation, event: OpEvent) => Value | null,
): Generator<RisingPair<Value>> {
  const moments = operations
    .flatMap((operation) => {
      const complete = successOf(operation);
      if (complete === null) return [];
      return [operation.invoke, complete].map((event) => ({ operation, event }));
    })
    .sort((one, other) => one.event.index - other.event.index);
  const began = new Map<Operation, Reading<Value> | undefined>();
  let highest: Reading<Value> | undefined;
  for (const { operation, event } of moments) {
    if (event.phase === 'invoke') {
      began.set(operation, highest);
      continue;
    }
    const before = began.get(operation);
    began.delete(operation);
    const value = valueOf(operation, event);
    if (value === null) continue;
    const reading = { event, value };
    yield { reading, before };
    if (highest === undefined || value > highest.value) highest = reading;
  }
}
