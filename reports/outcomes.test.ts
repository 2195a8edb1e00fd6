import { describe, expect, it } from 'vitest';
import type { OpStats, RunStats } from '../core/run/run.ts';
import { formatErrors, buildMetricRows, formatInDoubt } from './outcomes.ts';

const latencyMs = { p50: 1, p90: 1, p99: 1, p999: 1, max: 1, mean: 1 };
const cas: OpStats = { ok: 10, fail: 50, info: 2, latencyMs };
const read: OpStats = { ok: 90, fail: 3, info: 0, latencyMs };
const silent: RunStats = {
  durationMs: 1000,
  counts: { ok: 100, fail: 53, info: 2 },
  unissued: 0,
  byOp: { cas, read },
  throughput: 100,
  latencyMs,
};
const telling: RunStats = {
  ...silent,
  reasons: { mismatch: 40, unreachable: 13, timeout: 2 },
  byOp: {
    cas: { ...cas, reasons: { mismatch: 40, unreachable: 10, timeout: 2 } },
    read: { ...read, reasons: { unreachable: 3 } },
  },
};

describe('outcome formatting', () => {
  it('separates mismatches from failures', () => {
    expect(
      buildMetricRows(telling, 9).map(({ name, outcomes }) => [name, ...outcomes.map(Number)]),
    ).toEqual([
      ['cas', 10, 40, 10, 2],
      ['read', 90, 0, 3, 0],
      ['all', 100, 40, 13, 2],
    ]);
  });

  it('lists the reasons for errors', () => {
    expect(formatErrors(telling)).toBe('15 errors: unreachable 13, timeout 2');
  });

  it('reports how long in-doubt transactions kept keys locked', () => {
    const inDoubt = { parts: 4, lockedMs: 2000, longestMs: 1200 };
    expect(formatInDoubt({ inDoubt })).toBe(
      "keys stayed locked 4 times because a transaction's coordinator did not end it: for 500 ms on average, 1.2 s at most",
    );
    expect(formatInDoubt({ inDoubt: { parts: 0, lockedMs: 0, longestMs: 0 } })).toBe('');
  });

  it('treats every failed cas as a mismatch if the results have no reasons', () => {
    expect(
      buildMetricRows(silent, 9).map(({ name, outcomes }) => [name, ...outcomes.map(Number)]),
    ).toEqual([
      ['cas', 10, 50, 0, 2],
      ['read', 90, 0, 3, 0],
      ['all', 100, 50, 3, 2],
    ]);
    expect(formatErrors(silent)).toBe('');
  });
});
