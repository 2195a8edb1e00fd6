import { describe, expect, it } from 'vitest';
import type { Reason } from '../../../../core/history/reason.ts';
import { decodeLatencies } from '../../../../reports/benchmark/latencies.ts';
import type { ThreadSummary } from '../job.ts';
import { partFlag, preloadFlag, encodeTag } from '../../../../results/op-log/codes.ts';
import type { Columns } from '../../../../results/op-log/columns.ts';
import { decodeJournals } from '../../../../results/op-log/decoder.ts';
import { createJournalEncoder } from '../../../../results/op-log/encoder.ts';
import { summarizeHealth } from './generator-health.ts';
import { createLatencies } from './latencies.ts';
import { encodeLatencies, measurePeriod } from './measurement.ts';
import { listSuccessTimes, buildWindows } from './windows.ts';

interface Happened {
  readonly tag?: number;
  /** All in milliseconds. */
  readonly due: number;
  readonly called?: number;
  /** Negative if the operation never completed. */
  readonly ended: number;
  /** The reason for a failure. */
  readonly reason?: Reason;
}

/** Sequential operations, each from a different client. */
function columnsOf(all: readonly Happened[]): Columns {
  const moments = all.flatMap(
    ({ tag = encodeTag('read'), due, called = due, ended, reason }, index) => [
      {
        atMs: called,
        act: () => encoder.invoke(tag, { index, key: 0, value: -1, dueNs: due * 1e6 }),
      },
      ...(ended < 0
        ? []
        : [
            {
              atMs: ended,
              act: () =>
                reason === undefined
                  ? encoder.ok(tag, index, -1)
                  : encoder.lost(tag, index, { phase: 'fail', reason, error: 'BUSY' }),
            },
          ]),
    ],
  );
  const chunks: Uint8Array[] = [];
  let nowMs = 0;
  const header = { schema: 1, thread: 0, threads: 1, slots: all.length } as const;
  const encoder = createJournalEncoder(
    header,
    () => nowMs * 1e6,
    (bytes) => chunks.push(bytes),
  );
  for (const { atMs, act } of moments.sort((one, other) => one.atMs - other.atMs)) {
    nowMs = atMs;
    act();
  }
  encoder.flush();
  return decodeJournals([Buffer.concat(chunks)]);
}

describe('the measurement', () => {
  it('covers operations that completed in the period, with latency from their due time', () => {
    const columns = columnsOf([
      { due: 10, ended: 90 },
      { due: 50, called: 140, ended: 150 },
      { due: 160, ended: 199 },
      { due: 190, ended: 210 },
    ]);
    const { counts, all } = measurePeriod(columns, 100e6, 200e6);
    expect(counts).toEqual({ ok: 2, fail: 0, info: 0 });
    expect(all.maxMs).toBeCloseTo(100, 0);
  });

  it('groups errors by reason and message, and counts incomplete operations as indeterminate', () => {
    const columns = columnsOf([
      { due: 110, ended: 120, reason: 'refused' },
      { due: 111, ended: 121, reason: 'refused' },
      { due: 112, ended: -1 },
    ]);
    const { counts, reasons, commonestError } = measurePeriod(columns, 100e6, 200e6);
    expect(counts).toEqual({ ok: 0, fail: 2, info: 1 });
    expect(reasons).toEqual({ refused: 2 });
    expect(commonestError).toBe('BUSY (2 times)');
  });

  it('counts each operation once, excluding scan parts and preload writes', () => {
    const columns = columnsOf([
      { tag: encodeTag('scan'), due: 110, ended: 140 },
      { tag: encodeTag('read', partFlag), due: 110, ended: 120 },
      { tag: encodeTag('write', preloadFlag), due: 110, ended: 120 },
    ]);
    const measured = measurePeriod(columns, 100e6, 200e6);
    expect(measured.counts.ok).toBe(1);
    expect(Object.keys(measured.latencies)).toEqual(['scan']);
  });
});

it('a window has the counts and quantiles of operations that completed in it, without mismatches', () => {
  const columns = columnsOf([
    { due: 1000, ended: 1010 },
    { due: 1000, ended: 1030 },
    { due: 1000, ended: 1150, reason: 'refused' },
    { due: 900, ended: 1160 },
    { tag: encodeTag('cas'), due: 1000, ended: 1170, reason: 'mismatch' },
    { tag: encodeTag('cas'), due: 1000, ended: 1180, reason: 'disconnected' },
  ]);
  const windows = buildWindows(columns, { fromNs: 1000e6, windowMs: 100, count: 3 });
  expect(windows.map(({ atMs, ok, errors }) => [atMs, ok, errors])).toEqual([
    [0, 2, 0],
    [100, 1, 2],
    [200, 0, 0],
  ]);
  expect(windows.map(({ p50Ms, p99Ms }) => [Math.round(p50Ms), Math.round(p99Ms)])).toEqual([
    [10, 30],
    [260, 260],
    [0, 0],
  ]);
  expect([...listSuccessTimes(columns, 1000e6, 20)].map(Math.round)).toEqual([30, 160]);
});

it('histograms can be merged and decoded', () => {
  const one = createLatencies();
  const other = createLatencies();
  for (let ms = 1; ms <= 100; ms++) (ms % 2 === 0 ? one : other).add(ms * 1e6);
  const merged = decodeLatencies([
    {
      latencies: { read: one.encoded(), write: other.encoded() },
    },
  ]);
  expect(merged.count).toBe(100);
  expect(merged.percentileMs(50)).toBeCloseTo(50, 0);
  expect(merged.maxMs).toBeCloseTo(100, 0);
});

describe('the generator', () => {
  const thread = (busyShare: number, lateP99Ms = 0, cpuMs = 500): ThreadSummary => ({
    unissued: 0,
    journal: null,
    health: { wallMs: 1000, cpuMs, busyShare, eventLoopDelayP99Ms: 1, lateP99Ms },
  });
  const about = { operations: 1000, p50Ms: 4, isOpen: true };

  it('is not the bottleneck while its threads mostly wait for responses', () => {
    const health = summarizeHealth([thread(0.5), thread(0.6)], about);
    expect(health).toMatchObject({ threads: 2, cpuShare: 0.5, busyShare: 0.6, limitedBy: null });
    expect(health.cpuPerOperationUs).toBe(1000);
  });

  it('is the bottleneck if any thread is saturated', () => {
    expect(summarizeHealth([thread(0.2), thread(0.95)], about).limitedBy).toContain(
      'busy for 95 %',
    );
  });

  it('is the bottleneck if operations start late by more than a quarter of the median latency', () => {
    expect(summarizeHealth([thread(0.2, 1)], about).limitedBy).toBeNull();
    expect(summarizeHealth([thread(0.2, 1.1)], about).limitedBy).toContain(
      'began up to 1.1 ms late',
    );
    expect(summarizeHealth([thread(0.2, 1.1)], { ...about, isOpen: false }).limitedBy).toBeNull();
  });
});

it.each([
  ['an immediate response that reports a timeout is not slow', [5, 1], 40, false],
  ['many such responses do not hide the slow successes', [900, 1], 40, false],
  ['a late response that reports a timeout takes its time', [5, 800], 800, false],
  ['a request without a response takes at least the timeout', [5, 1999], 2000, true],
] as const)('a saved round shows that %s', (_, [timeouts, ended], p99Ms, isLowerBound) => {
  const columns = columnsOf([
    ...Array<Happened>(95).fill({ due: 0, ended: 10 }),
    ...Array<Happened>(5).fill({ due: 0, ended: 40 }),
    ...Array<Happened>(timeouts).fill({ due: 0, ended, reason: 'timeout' }),
  ]);
  const measured = measurePeriod(columns, 0, 1e10, { timeoutMs: 2000 });
  const latencies = decodeLatencies([encodeLatencies(measured)]);
  expect(latencies.percentileMs(99) / p99Ms).toBeCloseTo(1, 2);
  expect(latencies.lowerBoundFromMs < Infinity).toBe(isLowerBound);
  const [window] = buildWindows(columns, { fromNs: 0, windowMs: 5000, count: 1, timeoutMs: 2000 });
  expect(window?.p99WithTimeoutsMs).toBe(p99Ms);
});
