import { describe, expect, it } from 'vitest';
import type { Json } from '../json.ts';
import { type Rng, rngOf } from '../math/rng.ts';
import { EventLog } from './event-log.ts';
import type { PageStore } from './event-pages.ts';
import { type HistoryEvent, type OpEvent, isFaultEvent } from './event.ts';
import { historyOf, operationsOf } from './history.ts';
import { listFaultEvents, listKeyGroups, selectPeriod } from './read-history.ts';

const store: PageStore = {
  save(data) {
    const copy = structuredClone(data);
    return () => structuredClone(copy);
  },
};

const values: readonly Json[] = [
  null,
  0,
  -0,
  -1,
  -2,
  1.5,
  2 ** 60,
  NaN,
  '',
  '7',
  true,
  [1, null],
  { a: [] },
];

/** Keys drift upwards, and some return. Fields have the order in which a run records them. */
function generateEvents(rng: Rng, length: number): HistoryEvent[] {
  const open = new Map<number, OpEvent>();
  return Array.from({ length }, (_, index): HistoryEvent => {
    const place = { index, timeNs: Math.floor(index / 3) * 10 };
    const value = rng.pick(values);
    if (rng.float() < 0.01)
      return { ...place, process: 'nemesis', phase: 'begin', fault: 'kill', faultId: index, value };
    const process = rng.int(0, 5);
    const invoke = open.get(process);
    if (invoke !== undefined) {
      open.delete(process);
      const { dueNs: _dueNs, ...call } = invoke;
      const error = { reason: 'timeout', error: 'late', raw: { request: `GET ${index}` } } as const;
      const outcome = rng.pick([{ phase: 'ok' }, { phase: 'info', ...error }] as const);
      return { ...call, ...place, value, ...outcome };
    }
    const number = rng.int(rng.float() < 0.1 ? -2 : index >> 6, 2 + (index >> 6));
    const event: OpEvent = {
      ...place,
      process,
      op: rng.pick(['read', 'write', 'write n1']),
      ...(rng.float() < 0.99 && { key: rng.pick([number, String(number)]) }),
      ...(rng.float() < 0.5 && { node: rng.pick(['n1', 'n2', 'undefined']) }),
      ...(rng.float() < 0.1 && { stage: 'recovery' }),
      phase: 'invoke',
      value,
      ...(rng.float() < 0.5 && { dueNs: place.timeNs - 5 }),
    };
    open.set(process, event);
    return event;
  });
}

describe('a history in pages', () => {
  const rng = rngOf(Number(process.env.DTEST_PROPERTY_SEED ?? 1), 'event log');
  const events = generateEvents(rng, 7000);
  const log = new EventLog({ store, maxResidentEvents: 500, eventsPerGroup: 300 });
  for (const event of events) log.append(event);

  it('has the same events as an array, with the same JSON', () => {
    expect([...log.events()]).toStrictEqual(events);
    expect(JSON.stringify([...log.events()])).toBe(JSON.stringify(events));
    expect(listFaultEvents(log)).toEqual(events.filter(isFaultEvent));
  });

  it.each([0, 1, 2047, 2048, 2049, 6144, 6999, 7000])('has the events from %i on', (position) => {
    expect(log.since(position)).toEqual(events.slice(position));
  });

  it.each([
    [-Infinity, 0],
    [6820, 6820],
    [6830, 14_000],
    [23_000, Infinity],
  ])('has the events from %d to %d ns', (fromNs, toNs) => {
    const expected = [...selectPeriod(historyOf(events), fromNs, toNs)];
    expect(expected).not.toEqual([]);
    expect([...selectPeriod(log, fromNs, toNs)]).toEqual(expected);
  });

  it('has all operations on a key in one group, and all faults in each', () => {
    const groups = listKeyGroups(log);
    expect(groups.length).toBeGreaterThan(10);
    const byKey = Map.groupBy(operationsOf(historyOf(events)), ({ invoke }) => invoke.key);
    const found = groups.flatMap((group) => [
      ...Map.groupBy(operationsOf(group), ({ invoke }) => invoke.key),
    ]);
    expect(found).toHaveLength(byKey.size);
    expect(new Map(found)).toEqual(byKey);
    for (const group of groups) expect(listFaultEvents(group)).toEqual(listFaultEvents(log));
  });

  it('counts a key that is never replaced as memory that its check will need', () => {
    const single = new EventLog({ store, maxResidentEvents: 500, eventsPerGroup: 300 });
    for (const event of events) single.append(isFaultEvent(event) ? event : { ...event, key: 1 });
    expect(listKeyGroups(single)).toHaveLength(1);
    expect(single.estimatePagedBytes()).toBeGreaterThan(5 * log.estimatePagedBytes());
  });
});
