import type { OpEvent } from '../../core/history/event.ts';
import { phaseCodes, phaseNames } from './codes.ts';
import { type Columns, reasonAt } from './columns.ts';

import { decodeReadResult, isRead } from './rows.ts';

/**
 * Yields the events of the given rows in time order. Thread clocks agree to well under a
 * microsecond, which is less than the message delay between an invocation, its effect and its
 * completion, so clock error cannot create a false ordering that matters.
 */
export function* eventsAt(columns: Columns, rows: Uint32Array): Iterable<OpEvent> {
  const { callNs, endNs, phase } = columns;
  // Encodes each event as 2 × position for an invocation, plus 1 for a completion.
  const eventIds = new Float64Array(2 * rows.length);
  let count = 0;
  for (const [position, at] of rows.entries()) {
    eventIds[count++] = 2 * position;
    if (endNs[at] !== Infinity) eventIds[count++] = 2 * position + 1;
  }
  const timeOf = (eventId: number): number =>
    (eventId % 2 === 0 ? callNs : endNs)[rows[Math.floor(eventId / 2)] ?? 0] ?? 0;
  // At equal times, invocations come first, so that the operations count as concurrent.
  const inOrder = eventIds
    .subarray(0, count)
    .sort((one, other) => timeOf(one) - timeOf(other) || (one % 2) - (other % 2));
  for (const [index, eventId] of inOrder.entries()) {
    const at = rows[Math.floor(eventId / 2)] ?? 0;
    const when = { index, timeNs: timeOf(eventId) };
    yield eventId % 2 === 0
      ? { ...invocationAt(columns, at), ...when, phase: 'invoke' }
      : { ...completionAt(columns, at), ...when, phase: phaseNames[phase[at] ?? 3] ?? 'info' };
  }
}

type Event = Omit<OpEvent, 'index' | 'timeNs' | 'phase'>;

function invocationAt(columns: Columns, at: number): Event {
  const { process, key, value, dueNs } = columns;
  const reads = isRead(columns, at);
  return {
    process: process[at] ?? 0,
    op: reads ? 'read' : 'write',
    key: key[at] ?? 0,
    value: reads ? null : (value[at] ?? 0),
    dueNs: dueNs[at] ?? 0,
  };
}

function completionAt(columns: Columns, at: number): Event {
  const { phase, result, error, words } = columns;
  const reason = reasonAt(columns, at);
  const { dueNs: _, ...event } = invocationAt(columns, at);
  if (phase[at] !== phaseCodes.ok) {
    const why = reason === undefined ? {} : { reason };
    return { ...event, ...why, error: words[error[at] ?? 0] ?? '' };
  }
  return event.op === 'read' ? { ...event, value: decodeReadResult(result[at] ?? -1) } : event;
}
