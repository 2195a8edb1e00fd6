import type { HistoryEvent } from '../../../core/history/event.ts';
import type { HistoryOptions } from './history-options.ts';
import { createAlternatingReads, mutate } from './mutations.ts';
import { type SimulatedEvent, simulate } from './simulate.ts';
import type { SimulatedOperation } from './simulated.ts';

/**
 * Yields a history as lines in dtest's `jsonl` format, without line breaks. The output is
 * deterministic. Only a mutated history is held in memory.
 */
export function* generateLines(options: HistoryOptions): Generator<string> {
  for (const moment of simulateAndMutate(options))
    yield formatLine(moment, options.times !== false);
}

/**
 * Yields a deterministic generated history as event objects, for streaming checkers. It is the
 * history that `generateLines` yields as text for the same options.
 */
export function* generateEvents(options: HistoryOptions): Generator<HistoryEvent> {
  let index = 0;
  for (const { atNs, operation, isCall } of simulateAndMutate(options)) {
    const { process, op, key } = operation;
    yield {
      index: index++,
      timeNs: Math.round(atNs),
      process,
      phase: isCall ? 'invoke' : operation.phase,
      op,
      ...(key === null ? {} : { key }),
      value: isCall ? operation.input : resultOf(operation),
    };
  }
}

function simulateAndMutate(options: HistoryOptions): Iterable<SimulatedEvent> {
  if (options.mutation === undefined) return simulate(options);
  const moments = [...simulate(options)];
  const operations = moments.filter(({ isCall }) => isCall).map(({ operation }) => operation);
  if (options.mutation === 'alternating-reads') {
    const reads = createAlternatingReads(operations, moments.at(-1)?.atNs ?? 0);
    return moments.concat(
      reads.flatMap((operation) => [
        { atNs: operation.calledAtNs, operation, isCall: true },
        { atNs: operation.returnedAtNs, operation, isCall: false },
      ]),
    );
  }
  mutate(options.mutation, operations, options.mutateAt ?? 0.95);
  return moments;
}

function formatLine({ atNs, operation, isCall }: SimulatedEvent, hasTimes: boolean): string {
  const { process, op, key, input } = operation;
  const type = isCall ? 'invoke' : operation.phase;
  const keyed = key === null ? '' : `,"key":${key}`;
  const value = JSON.stringify(isCall ? input : resultOf(operation));
  const time = hasTimes ? `,"time":${Math.round(atNs)}` : '';
  return `{"process":${process},"type":"${type}","f":"${op}"${keyed},"value":${value}${time}}`;
}

/** An operation without a result echoes its input. */
function resultOf({ phase, op, input, output }: SimulatedOperation): SimulatedOperation['output'] {
  return phase === 'ok' && (output !== null || operationsWithResult.has(op)) ? output : input;
}

const operationsWithResult = new Set(['read', 'dequeue', 'pop', 'txn', 'contains']);
