import { type HistoryEvent, isFaultEvent } from '../../core/history/event.ts';
import type { Json, JsonObject } from '../../core/json.ts';
import { BadInput, type SourceLocation } from '../bad-input.ts';
import type { HistoryFormat } from './format.ts';
import { readJsonRecords } from './json-records.ts';
import { createNativeAudit } from './native-audit.ts';
import { createProcessOrder } from '../events/process-order.ts';

/** dtest's native `history.jsonl`: the record of its test, then one `HistoryEvent` per line. Unknown fields are preserved. */
export const dtestJsonl: HistoryFormat = {
  name: 'dtest-jsonl',
  summary: "dtest's history.jsonl: one event per line with index, timeNs, process and phase",
  details: [
    'dtest guesses nothing in this format, so it checks the result of a `delete` only if that is labelled with its meaning, as in `{"existed": true}`.',
  ],
  *read(chunks, options) {
    const assertProcessOrder = createProcessOrder();
    let last = -1;
    const audit = options.onUnrecognized === undefined ? undefined : createNativeAudit(options);
    try {
      for (const record of readJsonRecords(chunks, options)) {
        const { fields, where } = record;
        audit?.take(fields, where.line);
        const problem = validateEvent(fields);
        if (problem !== null) throw new BadInput(where, problem, record.text);
        const event = fields as unknown as HistoryEvent;
        if (event.index <= last) throw createIndexError(last, event, where);
        if (!isFaultEvent(event)) assertProcessOrder(event, where);
        last = event.index;
        yield event;
      }
    } finally {
      audit?.finish();
    }
  },
};

const opPhases: readonly unknown[] = ['invoke', 'ok', 'fail', 'info'];
const faultPhases: readonly unknown[] = ['begin', 'active', 'heal', 'end', 'failed'];

/**
 * Returns the expectation that an event violates, or null if it is valid. A missing value is set to
 * null in place, because copying millions of events would cost as much as reading them.
 */
function validateEvent(event: Record<string, Json | undefined>): string | null {
  if (!Number.isSafeInteger(event.index) || Number(event.index) < 0) {
    return 'an index that is a non-negative integer';
  }
  roundTimes(event);
  if (!Number.isFinite(event.timeNs)) return 'a timeNs that is a number';
  event.value ??= null;
  return event.process === 'nemesis' ? validateFault(event) : validateOperation(event);
}

/** A Unix time in nanoseconds has 19 digits. Rounding it to a double is harmless. */
function roundTimes(event: Record<string, Json | undefined>): void {
  if (isDecimal(event.timeNs)) event.timeNs = Number(event.timeNs);
  if (isDecimal(event.dueNs)) event.dueNs = Number(event.dueNs);
}

function isDecimal(value: Json | undefined): boolean {
  return typeof value === 'string' && /^-?\d+$/.test(value);
}

function validateOperation({ process, phase, op, key }: JsonObject): string | null {
  if (!Number.isSafeInteger(process)) return 'a process that is an integer or "nemesis"';
  if (!opPhases.includes(phase)) return `a phase, one of ${opPhases.join(', ')}`;
  if (typeof op !== 'string') return 'the name of an op';
  const isKey = key === undefined || typeof key === 'string' || typeof key === 'number';
  return isKey ? null : 'a key that is a number or a string';
}

function validateFault({ phase, fault }: JsonObject): string | null {
  if (!faultPhases.includes(phase)) return `a fault's phase, one of ${faultPhases.join(', ')}`;
  return typeof fault === 'string' ? null : 'the name of a fault';
}

function createIndexError(last: number, { index }: HistoryEvent, where: SourceLocation): BadInput {
  return new BadInput(where, `an index above ${last}`, String(index));
}
