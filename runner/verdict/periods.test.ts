import { expect, it } from 'vitest';
import type { HistoryEvent } from '../../core/history/event.ts';
import { historyOf } from '../../core/history/history.ts';
import type { TimeRange } from '../../core/run/run.ts';
import { computePeriods } from './periods.ts';
import { findEndOfRequests } from './stats.ts';

interface Scenario {
  readonly faultAtMs?: number;
  readonly holds?: readonly TimeRange[];
  readonly unissued?: number;
  readonly outage?: TimeRange;
  /** The time between due operations. Default: a closed loop. */
  readonly intervalMs?: number;
}

/** One client works for 30 s. An operation takes 20 ms in the first 10 s, and then 10 ms. */
function measure({ faultAtMs, holds = [], outage, intervalMs, unissued = 0 }: Scenario) {
  const events: Record<string, string | number>[] = [];
  const skip = (atMs: number, ranges: readonly TimeRange[]): number =>
    ranges.find(({ fromMs, toMs }) => fromMs <= atMs && atMs < toMs)?.toMs ?? atMs;
  for (let nowMs = 1, dueMs = 1; nowMs < 29_990; dueMs += intervalMs ?? 0) {
    const sentMs = skip(Math.max(nowMs, dueMs), holds);
    nowMs = skip(sentMs + (sentMs < 10_000 ? 20 : 10), outage ? [outage] : []);
    const due = intervalMs === undefined ? {} : { dueNs: dueMs * 1e6 };
    events.push(
      { process: 0, op: 'read', phase: 'invoke', timeNs: sentMs * 1e6, ...due },
      { process: 0, op: 'read', phase: 'ok', timeNs: nowMs * 1e6 },
    );
  }
  for (const phase of faultAtMs === undefined ? [] : ['begin', 'active']) {
    events.push({ process: 'nemesis', fault: 'kill', faultId: 0, phase, timeNs: faultAtMs! * 1e6 });
  }
  const ordered = events
    .sort((a, b) => Number(a.timeNs) - Number(b.timeNs))
    .map((event, index) => ({ ...event, index, value: {} }) as HistoryEvent);
  return computePeriods({ history: historyOf(ordered), mainEndNs: 30e9, unissued, holds }, false);
}

it('the period before the first fault measures what a run without faults does', () => {
  const faulty = measure({ faultAtMs: 16_000, outage: { fromMs: 16_000, toMs: 23_000 } });
  for (const { withoutFaults } of [faulty, measure({})]) {
    expect(withoutFaults?.throughput).toBeCloseTo(100, 0);
    expect(withoutFaults?.latencyMs.max).toBeLessThan(21);
  }
  expect(faulty.underFaults?.throughput).toBeCloseTo(50, 0);
  expect(faulty.underFaults?.longestGap).toMatchObject({ fromMs: 16_000, toMs: 23_000 });
});

it('a quiet part of the recovery stands in for a period before the faults', () => {
  const history = createHistory([
    [10, 30, 'ok'],
    [1100, 1101, 'ok'],
    [2000, 2040, 'ok'],
    [2400, 2440, 'ok'],
    [2490, 2600, 'info'],
  ]);
  const addStage = (event: HistoryEvent): HistoryEvent => {
    const stage = event.timeNs < 2e9 ? 'readback' : 'restart';
    return event.timeNs < 1e9 ? event : ({ ...event, stage } as HistoryEvent);
  };
  const fault = { process: 'nemesis', fault: 'kill', faultId: 0, timeNs: 0, value: {} };
  const faults = ['begin', 'active'].map((phase) => ({ ...fault, phase }) as HistoryEvent);
  const { withoutFaults, underFaults } = computePeriods(
    {
      history: historyOf([...faults, ...[...history.events()].map(addStage)]),
      mainEndNs: 1e9,
      unissued: 0,
      holds: [],
      quiet: { fromMs: 2000, toMs: 2500 },
    },
    false,
  );
  expect(withoutFaults).toMatchObject({ throughput: 4, counts: { ok: 2, fail: 0, info: 0 } });
  expect(underFaults?.counts.ok).toBe(1);
});

it('cold nodes give no figure without faults', () => {
  const periods = measure({ faultAtMs: 3000 });
  expect(periods.warmUpMs).toBe(3000);
  expect(periods.withoutFaults).toBeUndefined();
});

it.each([
  ['a closed loop', {}, 100],
  ['an open loop, with their backlog,', { intervalMs: 25, unissued: 40 }, 40],
])('the holds of %s change no figure', (_, load, throughput) => {
  const holds = [
    { fromMs: 17_000, toMs: 19_000 },
    { fromMs: 19_500, toMs: 21_000 },
    { fromMs: 29_000, toMs: 31_000 },
  ];
  const periods = measure({ ...load, faultAtMs: 16_000, holds });
  const { underFaults } = periods;
  expect(Math.abs(underFaults!.throughput - throughput)).toBeLessThan(1);
  expect(underFaults!.latencyMs.max).toBeLessThan(21);
  expect(underFaults!.longestGap.durationMs).toBeLessThan(26);
  expect(underFaults!.unissued).toBe(0);
  expect(periods.holds.at(-1)?.toMs).toBe(30_000);
});

it('a hold hides neither a long outage nor an overload', () => {
  const load = { faultAtMs: 16_000, holds: [{ fromMs: 18_000, toMs: 18_100 }] };
  const outage = { fromMs: 16_000, toMs: 23_000 };
  expect(measure({ ...load, outage }).underFaults?.longestGap.durationMs).toBe(6900);
  const overloaded = measure({ ...load, intervalMs: 11, unissued: 200 }).underFaults;
  expect(overloaded).toMatchObject({ durationMs: 13_500, unissued: 200 });
  expect(overloaded?.throughput).toBeCloseTo(100, 0);
});

/** Each operation has its own client, and is given by its start, its end and its outcome. */
function createHistory(operations: readonly (readonly [number, number, string])[]) {
  const events = operations
    .flatMap(([fromMs, toMs, phase], process) => [
      { process, op: 'read', phase: 'invoke', timeNs: fromMs * 1e6 },
      { process, op: 'read', phase, timeNs: toMs * 1e6 },
    ])
    .sort((one, other) => one.timeNs - other.timeNs);
  return historyOf(events.map((event, index) => ({ ...event, index }) as HistoryEvent));
}

it.for([
  { name: 'the wait for the last timeout', last: [990, 2990, 'info'], endMs: 2990, gapMs: 20 },
  { name: 'a response after the end', last: [990, 1800, 'ok'], endMs: 1800, gapMs: 20 },
  { name: 'the timeout after an early end', last: [400, 900, 'info'], endMs: 900, gapMs: 20 },
  { name: 'a pause of the load', last: [950, 980, 'ok'], endMs: 1000, gapMs: 30 },
] as const)('the longest gap does not count $name', ({ last, endMs, gapMs }) => {
  const history = createHistory([[10, 30, 'ok'], [300, 305, 'ok'], last]);
  const mainEndNs = findEndOfRequests(history, endMs * 1e6, 1000);
  const { withoutFaults } = computePeriods({ history, mainEndNs, unissued: 0, holds: [] }, true);
  expect(withoutFaults?.longestGap.durationMs).toBe(gapMs);
  expect(withoutFaults?.durationMs).toBeLessThanOrEqual(1000);
});

it.for([
  { name: 'a request that hangs', failed: [[100, 900, 'info']] },
  {
    name: 'requests that fail at once',
    failed: [
      [100, 101, 'fail'],
      [500, 501, 'fail'],
    ],
  },
] as const)('a gap begins with $name', ({ failed }) => {
  const history = createHistory([[10, 30, 'ok'], ...failed, [690, 700, 'ok'], [700, 900, 'ok']]);
  const periods = computePeriods({ history, mainEndNs: 1e9, unissued: 0, holds: [] }, true);
  expect(periods.withoutFaults?.longestGap).toEqual({ fromMs: 100, toMs: 700, durationMs: 600 });
});
