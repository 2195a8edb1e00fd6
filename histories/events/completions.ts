import { pushAll } from '../../core/collections/arrays.ts';
import { type HistoryEvent, type OpEvent, isFaultEvent } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import type { Batches } from '../batches.ts';
import { operationsWithInput, definiteRefusals, isRefusal } from '../mapping/conventions.ts';
import { type ResultOptions, UpdateResults } from './update-results.ts';

export interface CompletionOptions extends ResultOptions {
  readonly hasCustomModel?: boolean | undefined;
  /** Called with missing information that could explain an apparent violation. */
  readonly onDoubt?: ((doubt: string) => void) | undefined;
}

/** Operations that are indeterminate if they return `false`. */
const indeterminateIfFalse: ReadonlySet<string> = new Set(['write', 'put', 'append', 'delete']);

/**
 * Finds the operations for which an invocation without an input means that it was not recorded: it
 * appears only in the completions, because each client chose its value itself, or only after a success.
 */
function findOperationsWithoutInput(beginning: readonly HistoryEvent[]): ReadonlySet<string> {
  const invokedWithInput = new Set<string>();
  const completedWithValue = new Set<string>();
  const inputs = new Map<number, Json>();
  const succeededWithNull = new Set<string>();
  const invokedWithNull = new Set<string>();
  for (const event of beginning) {
    if (isFaultEvent(event) || !operationsWithInput.has(event.op)) continue;
    const { op, phase, process, value } = event;
    if (phase === 'invoke') {
      (value === null ? invokedWithNull : invokedWithInput).add(op);
      inputs.set(process, value);
    } else if (hasValue(event)) completedWithValue.add(op);
    if (phase === 'ok' && inputs.get(process) === null) succeededWithNull.add(op);
  }
  const isUnrecorded = (op: string): boolean =>
    invokedWithInput.has(op) ? !succeededWithNull.has(op) : completedWithValue.has(op);
  return new Set([...invokedWithNull].filter(isUnrecorded));
}

/**
 * Yields the events with three corrections: the results of updates are labeled, an input that only the completion has
 * is copied to its invocation, and an `ok` completion with the result `false` becomes `fail` or `info`.
 */
export function* interpretCompletions(
  events: Batches<HistoryEvent>,
  beginning: readonly HistoryEvent[],
  options: CompletionOptions,
): Generator<readonly HistoryEvent[]> {
  const { onNote, onDoubt } = options;
  const results = options.hasCustomModel === true ? null : new UpdateResults(beginning, options);
  const withoutInput = findOperationsWithoutInput(beginning);
  const waiting = createInputBuffer(withoutInput);
  /** Processes whose open invocation has the input `false`, which the completion may repeat. */
  const hasFalseInput = new Set<number>();
  let refused = 0;
  const interpretBatch = (batch: readonly HistoryEvent[]): readonly HistoryEvent[] => {
    const interpreted = batch.slice();
    for (let index = 0; index < batch.length; index++) {
      const recorded = batch[index] as HistoryEvent;
      if (isFaultEvent(recorded)) continue;
      const converted = results === null ? recorded : results.convert(recorded);
      const event = interpretRefusal(converted, hasFalseInput);
      if (event !== converted) refused++;
      if (event !== recorded) interpreted[index] = event;
    }
    if (withoutInput.size === 0) return interpreted;
    const ready: HistoryEvent[] = [];
    for (const event of interpreted) {
      if (waiting.concerns(event)) pushAll(ready, waiting.take(event));
      else ready.push(event);
    }
    return ready;
  };
  for (const batch of events.arrays()) yield interpretBatch(batch);
  yield waiting.rest();
  if (refused > 0) onNote?.(describeRefusals(refused));
  const { filled, missing } = waiting.counts();
  if (filled > 0)
    onNote?.(`${filled} inputs appear only in completions, and were copied to their invocations`);
  if (missing === 0) return;
  onDoubt?.(
    `${missing} operations may have taken effect with values that the file does not have (supply them with --write-mapping)`,
  );
}

function describeRefusals(count: number): string {
  const operations = count === 1 ? '1 operation' : `${count} operations`;
  return `${operations} completed ok with the result false, which is treated as a failure`;
}

function interpretRefusal(event: OpEvent, hasFalseInput: Set<number>): OpEvent {
  const { op, phase, process, value } = event;
  if (phase === 'invoke') {
    if (value === false) hasFalseInput.add(process);
    else if (hasFalseInput.size > 0) hasFalseInput.delete(process);
    return event;
  }
  if (phase !== 'ok' || !isRefusal(value) || hasFalseInput.has(process)) return event;
  if (definiteRefusals.has(op)) return { ...event, phase: 'fail', error: 'returned false' };
  return indeterminateIfFalse.has(op)
    ? { ...event, phase: 'info', error: 'returned false' }
    : event;
}

/** Buffers events while an invocation waits for its input. */
interface InputBuffer {
  /** Whether the event must pass through the buffer. */
  concerns(event: HistoryEvent): boolean;
  /** Adds an event, and returns the events that no longer have to wait, in order. */
  take(event: HistoryEvent): Iterable<HistoryEvent>;
  rest(): readonly HistoryEvent[];
  /** The numbers of invocations that did and did not get an input from their completion. */
  counts(): { readonly filled: number; readonly missing: number };
}

/** The size of the buffer. An invocation that waits longer keeps a null input. */
const maxBufferedEvents = 200_000;

function createInputBuffer(operations: ReadonlySet<string>): InputBuffer {
  let held: HistoryEvent[] = [];
  /** The position in `held` of the waiting invocation of each process. */
  const invocations = new Map<number, number>();
  let [filled, missing] = [0, 0];
  const release = (): readonly HistoryEvent[] => {
    const all = held;
    held = [];
    missing += invocations.size;
    invocations.clear();
    return all;
  };
  const settle = (event: OpEvent): void => {
    const position = invocations.get(event.process);
    if (position === undefined) return;
    invocations.delete(event.process);
    if (hasValue(event)) {
      held[position] = { ...(held[position] as OpEvent), value: event.value };
      filled++;
    } else if (event.phase !== 'fail') missing++;
  };
  const needsValue = (event: HistoryEvent): event is OpEvent =>
    event.phase === 'invoke' && event.value === null && operations.has(event.op);
  return {
    concerns: (event) => invocations.size > 0 || needsValue(event),
    take(event) {
      if (!isFaultEvent(event)) settle(event);
      if (needsValue(event)) invocations.set(event.process, held.length);
      held.push(event);
      return invocations.size === 0 || held.length > maxBufferedEvents ? release() : [];
    },
    rest: release,
    counts: () => ({ filled, missing }),
  };
}

/** `true` and `OK` are acknowledgements, not values. */
function hasValue({ value }: OpEvent): boolean {
  if (value === null || typeof value === 'boolean') return false;
  return typeof value !== 'string' || value.toLowerCase() !== 'ok';
}
