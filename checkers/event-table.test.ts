import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { HistoryEvent, OpEvent } from '../core/history/event.ts';
import type { Json } from '../core/json.ts';
import { EventTable } from './event-table.ts';

const numbers = fc.constantFrom(0, -0, 1, -1, -2, -3, 0.5, 2 ** 31 - 1, 2 ** 31, 2 ** 32, 2 ** 53);
const rarely = <Value>(value: Value): fc.Arbitrary<Value | undefined> =>
  fc.nat(4).map((roll) => (roll === 2 ? value : undefined));

/** A new field of events must be added here, and then to the table. */
const opFields: { readonly [Name in keyof OpEvent]-?: fc.Arbitrary<OpEvent[Name] | undefined> } = {
  index: rarely(7),
  timeNs: numbers,
  dueNs: rarely(5),
  timedOutNs: rarely(7),
  process: numbers,
  phase: fc.constantFrom('invoke', 'ok', 'fail', 'info'),
  op: fc.constantFrom('read', 'write'),
  key: fc.oneof(numbers, fc.constantFrom('k', undefined)),
  value: fc.oneof(numbers, fc.constantFrom<Json>(null, false, '', [1, 2], { a: 1 })),
  reason: rarely('timeout' as const),
  mayBeRefusal: rarely(true as const),
  isUnparsed: rarely(true as const),
  isFromLeader: rarely(true as const),
  error: fc.option(fc.string(), { nil: undefined, freq: 2 }),
  node: fc.constantFrom('n1', 'n2', undefined),
  final: rarely(true as const),
  stage: rarely('recovery' as const),
  raw: rarely({ request: 'GET' }),
};

const fault = { timeNs: 1, process: 'nemesis', phase: 'end', fault: 'kill', faultId: 1, value: 1 };

function createEvent(fields: object, index: number): HistoryEvent {
  const defined = Object.entries(fields).filter(([, value]) => value !== undefined);
  return { index, ...Object.fromEntries(defined) } as HistoryEvent;
}

it('returns the events that were added, across several blocks', async () => {
  const records = fc.oneof(
    { arbitrary: fc.record(opFields), weight: 20 },
    { arbitrary: fc.constant(fault), weight: 1 },
  );
  const events = (await fc.sample(records, { numRuns: 9_000, seed: 1 })).map(createEvent);
  const table = new EventTable();
  for (const event of events) table.push(event);
  expect([...table]).toStrictEqual(events);
  expect([table.length, table.at(events.length), table.at(Infinity)]).toEqual([
    events.length,
    undefined,
    undefined,
  ]);
});
