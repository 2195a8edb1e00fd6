import {
  type OutcomeCounts,
  countErrors,
  countMismatches,
  countOpMismatches,
} from '../core/history/errors.ts';
import type { LatencyStats, RunStats } from '../core/run/run.ts';
import { count, duration, formatFields, plural } from './format.ts';
import { getTimes } from '../core/run/latency.ts';

/** The outcome columns of tables. A mismatch is a definite negative response, not an error. */
export const outcomeTitles = ['ok', 'mismatch', 'fail', 'info'] as const;

function splitMismatches(
  { ok, fail, info }: RunStats['counts'],
  mismatches: number,
): readonly number[] {
  return [ok, mismatches, fail - mismatches, info];
}

/**
 * Formats the errors: `182 errors: unreachable 140, timeout 42`. Empty if there are none or no
 * reasons were recorded.
 */
export function formatErrors(ends: OutcomeCounts): string {
  const { mismatch: _, ...reasons } = ends.reasons ?? {};
  const why = formatFields(reasons, 200);
  return why === '' ? '' : `${plural(countErrors(ends), 'error')}: ${why}`;
}

/**
 * Describes how long in-doubt transactions kept keys locked. Empty if they never did or it was not
 * measured.
 */
export function formatInDoubt({ inDoubt }: Pick<RunStats, 'inDoubt'>): string {
  if (inDoubt === undefined || inDoubt.parts === 0) return '';
  const { parts, lockedMs, longestMs } = inDoubt;
  const why = "because a transaction's coordinator did not end it";
  if (parts === 1) return `keys stayed locked once ${why}: for ${duration(longestMs)}`;
  return `keys stayed locked ${count(parts)} times ${why}: for ${duration(lockedMs / parts)} on average, ${duration(longestMs)} at most`;
}

export interface MetricsRow {
  readonly name: string;
  /** The counts in the order of `outcomeTitles`. They are empty in a row that has only times. */
  readonly outcomes: readonly string[];
  readonly latencyMs: LatencyStats;
}

/**
 * Builds a row for each operation type, up to `maxKinds`, and a row for all of them. In an open
 * loop they have service times, and two more rows have the delay behind the schedule and the total.
 */
export function buildMetricRows(stats: RunStats, maxKinds: number): readonly MetricsRow[] {
  const { scheduleDelayMs } = stats;
  const { latencyMs, serviceTimeMs } = getTimes(stats);
  const kinds = Object.entries(stats.byOp).slice(0, maxKinds);
  const rows = [
    ...kinds.map(([name, each]) => ({
      name,
      outcomes: splitMismatches(each, countOpMismatches(name, each)).map(count),
      latencyMs: getTimes(each).serviceTimeMs ?? getTimes(each).latencyMs,
    })),
    {
      name: 'all',
      outcomes: splitMismatches(stats.counts, countMismatches(stats)).map(count),
      latencyMs: serviceTimeMs ?? latencyMs,
    },
  ];
  if (scheduleDelayMs === undefined) return rows;
  const outcomes = outcomeTitles.map(() => '');
  return [
    ...rows,
    { name: 'schedule delay', outcomes, latencyMs: scheduleDelayMs },
    { name: 'total latency', outcomes, latencyMs },
  ];
}

/** Says what the rows cover, and in an open loop what their times are. */
export function explainMetricRows({
  durationMs,
  loadMs = durationMs,
  scheduleDelayMs,
}: RunStats): string {
  const scope = `This table and thresholds cover all ${duration(loadMs)} of the workload. A checker counts differently: it includes the operations after healing, and may leave out those that had no effect.`;
  return scheduleDelayMs === undefined
    ? scope
    : `${scope} Operations show service time. Total latency, which thresholds use, includes the schedule delay.`;
}
