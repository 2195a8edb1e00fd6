import type { OpEvent } from '../../core/history/event.ts';
import { formatInstant } from '../../core/time/format-instant.ts';
import { type Operation, findRespondingNode } from '../../core/history/history.ts';
import { hasUsableTimes } from '../event-times.ts';
import type { Model } from '../models/model.ts';
import { getTimedOperation } from './operations.ts';
import type { Partition } from './partition.ts';

type EventTime = Pick<OpEvent, 'index' | 'timeNs'>;

/** Formats the time of an event, or its index if the history's timestamps are too coarse. */
export interface TimeFormatter {
  /** `at 4.9200 s`, or `at event 12`. */
  at(event: EventTime): string;
  /** How long before a later event: `1.1 ms before`, or `at event 3`. */
  before(event: EventTime, later: EventTime): string;
}

/**
 * Creates formatters for when an event happened, absolutely or relative to a later event. They use
 * event indexes if the operations have no usable timestamps.
 */
export function createTimeFormatter(part: Partition): TimeFormatter {
  const isTimed = hasUsableTimes(part.records());
  const at = ({ index, timeNs }: EventTime): string =>
    isTimed ? `at ${formatInstant(timeNs)}` : `at event ${index}`;
  return {
    at,
    before: (event, later) =>
      isTimed ? `${formatDuration(later.timeNs - event.timeNs)} before` : at(event),
  };
}

/** Formats a duration with two significant digits: `1.1 ms`. */
function formatDuration(ns: number): string {
  if (ns < 1e3) return 'less than 1 µs';
  const [size, unit] = ns >= 1e9 ? [1e9, 's'] : ns >= 1e5 ? [1e6, 'ms'] : [1e3, 'µs'];
  const amount = ns / size;
  return `${amount >= 10 ? Math.round(amount) : Number(amount.toPrecision(2))} ${unit}`;
}

/** Formats an operation: `read → 7`. */
export function formatOperationAt(model: Model, part: Partition, at: number): string {
  const operation = getTimedOperation(part.operations, at)?.operation;
  return operation === undefined ? '' : model.describeOperation(operation);
}

/** Formats an operation's process and node: `process 4 on n3`. */
export function describeProcess(operation: Operation): string {
  const node = findRespondingNode(operation);
  // Initial values are recorded as operations of a negative process.
  if (operation.invoke.process < 0) return 'before the history began';
  return `process ${operation.invoke.process}${node === undefined ? '' : ` on ${node}`}`;
}

/** The node that responded, or `the system` if the history does not name nodes. */
export function describeResponder(operation: Operation): string {
  return findRespondingNode(operation) ?? 'the system';
}

/**
 * Describes when an operation completed, relative to a later event: `write 7 on n3 had been
 * acknowledged 1.1 ms before`. Names the process if the history has no nodes.
 */
export function describeEarlierCompletion(
  model: Model,
  part: Partition,
  at: number,
  later: EventTime,
): string {
  const record = part.records()[at];
  const label = formatOperationAt(model, part, at);
  if (record?.complete === undefined) return `${label} had ended before`;
  const place = describePlace(record);
  const operation = part.operations.operation(at);
  const isRead =
    model.readOnly?.(operation) === true || (operation.input === null && operation.output !== null);
  const when = createTimeFormatter(part).before(record.complete, later);
  return `${label} ${place} had ${isRead ? 'returned' : 'been acknowledged'} ${when}`;
}

/**
 * Formats where an operation ran: `on n3`, or `by process 4` if the history does not name nodes.
 */
export function describePlace(operation: Operation): string {
  const node = findRespondingNode(operation);
  return node === undefined ? `by process ${operation.invoke.process}` : `on ${node}`;
}
