import { describe, expect, it } from 'vitest';
import type { HistoryEvent, OpEvent } from '../../core/history/event.ts';
import { historyOf } from '../../core/history/history.ts';
import { getTimes } from '../../core/run/latency.ts';
import { computeRunStats } from './stats.ts';

let index = 0;
function op(
  process: number,
  phase: OpEvent['phase'],
  timeMs: number,
  more: Partial<OpEvent> = {},
): HistoryEvent {
  return { index: index++, timeNs: timeMs * 1e6, process, phase, op: 'read', value: null, ...more };
}

describe('the metrics of a run', () => {
  it('count latency from when an operation was due, not from when a worker was free', () => {
    const events = [op(0, 'invoke', 100, { dueNs: 20e6 }), op(0, 'ok', 110)];
    const stats = computeRunStats(historyOf(events), 1e9);
    expect(stats.latencyMs.max).toBeCloseTo(90, 0);
    expect(stats.throughput).toBe(1);
  });

  it.each([
    ['an immediate response that reports a timeout is not slow', [5, 1], 40, undefined],
    ['many such responses do not hide the slow successes', [900, 1], 40, undefined],
    ['a late response that reports a timeout takes its time', [5, 800], 800, undefined],
    ['a request without a response takes at least the timeout', [5, 1999], 2000, 2000],
  ] as const)('show that %s', (_, [timeouts, waitedMs], p99, lowerBoundFrom) => {
    const durationsMs = [...Array<number>(95).fill(10), ...Array<number>(5).fill(40)];
    const events = [
      ...durationsMs.flatMap((ms) => [op(0, 'invoke', 0), op(0, 'ok', ms)]),
      ...Array.from({ length: timeouts }, () => [
        op(0, 'invoke', 0),
        op(0, 'info', waitedMs, { reason: 'timeout' }),
      ]).flat(),
    ];
    const { latencyMs } = getTimes(computeRunStats(historyOf(events), 1e10, 0, 2000));
    expect(latencyMs.p99 / p99).toBeCloseTo(1, 2);
    expect(latencyMs.lowerBoundFrom).toBe(lowerBoundFrom);
  });

  it('count a late response as the timeout that its client saw', () => {
    const events = [op(0, 'invoke', 10), op(0, 'ok', 900, { timedOutNs: 500e6 })];
    const stats = computeRunStats(historyOf(events), 1e9);
    expect(stats).toMatchObject({ counts: { ok: 0, fail: 1 }, reasons: { timeout: 1 } });
  });

  it('exclude operations after the main phase, and count unfinished ones as indeterminate', () => {
    const events = [op(0, 'invoke', 10), op(1, 'invoke', 1500), op(1, 'ok', 1501)];
    const stats = computeRunStats(historyOf(events), 1e9);
    expect(stats.counts).toEqual({ ok: 0, fail: 0, info: 1 });
    expect(stats.byOp.read?.info).toBe(1);
  });

  it('give the reasons for failures, counting a failed cas without one as a mismatch', () => {
    const events = [
      op(0, 'invoke', 1),
      op(0, 'fail', 2, { reason: 'unreachable' }),
      op(0, 'invoke', 3, { op: 'cas' }),
      op(0, 'fail', 4, { op: 'cas' }),
      op(0, 'invoke', 5, { op: 'cas' }),
      op(0, 'info', 6, { op: 'cas', reason: 'timeout' }),
    ];
    const stats = computeRunStats(historyOf(events), 1e9);
    expect(stats.reasons).toEqual({ mismatch: 1, unreachable: 1, timeout: 1 });
    expect(stats.byOp.cas?.reasons).toEqual({ mismatch: 1, timeout: 1 });
  });

  it('keep the 99th percentile apart from the rest', () => {
    const events = Array.from({ length: 100 }, (_, at) => [
      op(0, 'invoke', at * 10),
      op(0, 'ok', at * 10 + (at === 50 ? 9 : 1)),
    ]).flat();
    const { latencyMs } = computeRunStats(historyOf(events), 1e9);
    expect(latencyMs.p50).toBeCloseTo(1, 1);
    expect(latencyMs.p99).toBeCloseTo(1, 1);
    expect(latencyMs.max).toBeCloseTo(9, 1);
  });
});

it('separates the service time from the delay behind the schedule', () => {
  const call = { process: 0, op: 'read', value: null };
  const history = historyOf([
    { ...call, index: 0, phase: 'invoke', dueNs: 0, timeNs: 900e6 },
    { ...call, index: 1, phase: 'ok', timeNs: 1000e6 },
  ]);
  const { latencyMs, serviceTimeMs, scheduleDelayMs, byOp } = computeRunStats(history, 2e9);
  const times = [latencyMs, serviceTimeMs, scheduleDelayMs, byOp.read?.serviceTimeMs];
  expect(times.map((each) => each?.mean)).toEqual([1000, 100, 900, 100]);
});
