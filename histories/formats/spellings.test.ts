import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { HistoryEvent, OpEvent } from '../../core/history/event.ts';
import { anyHistory } from '../../checkers/testing/any-history.ts';
import type { ReadingOrder } from '../events/read-options.ts';
import { guessFormat } from './guess.ts';
import { getFormat } from './index.ts';
import { OutOfOrder, createOrderWatch } from '../events/order/order-watch.ts';

/** Histories of a register, with a millisecond between any two events. */
const histories = anyHistory(
  fc.oneof(
    fc.nat(9).map((value) => ({ op: 'write', value, answer: value })),
    fc.nat(9).map((answer) => ({ op: 'read', value: null, answer })),
  ),
).map((events) => events.map((event): OpEvent => ({ ...event, timeNs: event.index * 1e6 })));

/** The conventions of one program's history files. */
const spellings = fc.record({
  process: fc.constantFrom('process', 'client', 'clientId', 'session_id', 'THREAD', 'worker'),
  type: fc.constantFrom('type', 'phase', 'event', 'kind'),
  f: fc.constantFrom('f', 'op', 'operation', 'Method'),
  value: fc.constantFrom('value', 'val', 'args'),
  time: fc.constantFrom('time', 'timestamp', 'ts'),
  words: fc.constantFrom(
    { invoke: 'invoke', ok: 'ok', fail: 'fail', info: 'info' },
    { invoke: 'CALL', ok: 'OK', fail: 'FAILED', info: 'TIMEOUT' },
    { invoke: 'Begin', ok: 'End', fail: 'Reject', info: 'Unknown' },
  ),
  /** The name of a process. */
  called: fc.constantFrom<(process: number) => unknown>(
    (process) => process,
    (process) => String(process),
    (process) => `client ${String(process)}`,
  ),
  /** The timestamp of an event. */
  clock: fc.constantFrom<(timeNs: number) => unknown>(
    (timeNs) => timeNs,
    (timeNs) => 1_766_000_000_000 + timeNs / 1e6,
    (timeNs) => 1_766_000_000 + timeNs / 1e9,
    (timeNs) => new Date(1_766_000_000_000 + timeNs / 1e6).toISOString(),
  ),
  layout: fc.constantFrom<(records: readonly object[]) => string>(
    (records) => records.map((record) => `${JSON.stringify(record)}\n`).join(''),
    (records) => records.map((record) => `${JSON.stringify(record, null, 2)}\r\n`).join(''),
    (records) => JSON.stringify(records),
    (records) => JSON.stringify(records, null, '\t'),
  ),
});

type Spelling = typeof spellings extends fc.Arbitrary<infer Value> ? Value : never;

function recordOf({ process, phase, op, value, timeNs }: OpEvent, spelling: Spelling): object {
  return {
    [spelling.process]: spelling.called(process),
    [spelling.type]: spelling.words[phase],
    [spelling.f]: op,
    [spelling.value]: value,
    [spelling.time]: spelling.clock(timeNs),
  };
}

function read(text: string, order: ReadingOrder = 'file', isWatched = false): HistoryEvent[] {
  const guess = guessFormat('h', text);
  if (guess.kind === 'unknown') throw new Error(guess.reason);
  const watch = isWatched ? createOrderWatch() : undefined;
  return [...getFormat(guess.name).read([text], { file: 'h', order, watch })];
}

/** Named processes are numbered in order of appearance. */
function essence(events: readonly HistoryEvent[]): unknown[] {
  const numbers = new Map<unknown, number>();
  return events.map(({ process, timeNs, phase, value, ...event }) => {
    if (!numbers.has(process)) numbers.set(process, numbers.size);
    const op = 'op' in event ? event.op : null;
    return [event.index, Math.round(timeNs / 1e6), numbers.get(process), phase, op, value];
  });
}

const startingAtOnce = (events: readonly OpEvent[]): OpEvent[] =>
  events.map((event) => ({ ...event, timeNs: event.timeNs - (events[0]?.timeNs ?? 0) }));

describe('a history', () => {
  it('reads the same under any naming convention', async () => {
    await fc.assert(
      fc.property(histories, spellings, (events, spelling) => {
        const text = spelling.layout(events.map((event) => recordOf(event, spelling)));
        expect(essence(read(text, 'file', true))).toEqual(essence(startingAtOnce(events)));
      }),
      { numRuns: 500 },
    );
  });

  /** Reads a file as `dtest check` does. */
  const readInOrder = (text: string): HistoryEvent[] => {
    try {
      return read(text, 'file', true);
    } catch (error) {
      if (!(error instanceof OutOfOrder)) throw error;
      return read(text, 'arranged');
    }
  };

  it('reads the same if the logs of its clients are concatenated', async () => {
    await fc.assert(
      fc.property(histories, spellings, (events, spelling) => {
        const logs = [...Map.groupBy(events, ({ process }) => process).values()].reverse().flat();
        const text = spelling.layout(logs.map((event) => recordOf(event, spelling)));
        const found = readInOrder(text);
        expect(found.map(({ phase, value }) => [phase, value])).toEqual(
          events.map(({ phase, value }) => [phase, value]),
        );
      }),
      { numRuns: 500 },
    );
  });

  it('reads the same when its numbered events are shuffled', async () => {
    await fc.assert(
      fc.property(histories, fc.iterator(fc.nat(), { minLength: Infinity }), (events, draws) => {
        const shuffled = events
          .map((event) => ({ event, place: draws.next().value as number }))
          .sort((one, other) => one.place - other.place)
          .map(({ event: { phase: type, op: f, timeNs: time, ...event } }) => {
            return { ...event, type, f, time };
          });
        const text = shuffled.map((record) => `${JSON.stringify(record)}\n`).join('');
        expect(essence(readInOrder(text))).toEqual(essence(startingAtOnce(events)));
      }),
      { numRuns: 500 },
    );
  });
});
