import {
  type OutcomeCounts,
  countErrors,
  countMismatches,
  countOpMismatches,
} from '../core/errors.ts';
import type { LatencyStats, RunStats } from '../core/run.ts';
import { count, duration, formatFields, plural } from './format.ts';

/** The outcome columns of tables. A mismatch is a definite negative response, not an error. */
export const outcomeTitles = ['ok', 'mismatch', 'fail', 'info'] as const;

/**
 * Returns a run's numbers of ok, mismatch, failed and indeterminate operations, in the order of
 * `outcomeTitles`.
 */
export function outcomeCounts(stats: RunStats): readonly number[] {
  return splitMismatches(stats.counts, countMismatches(stats));
}

function splitMismatches(
  { ok, fail, info }: RunStats['counts'],
  mismatches: number,
): readonly number[] {
  return [ok, mismatches, fail - mismatches, info];
}

/** Formats the counts: `38,846 ok, 4,694 mismatch, 166 fail, 16 info`. */
export function formatOutcomes(stats: RunStats): string {
  return outcomeCounts(stats)
    .map((number, at) => `${count(number)} ${outcomeTitles[at] ?? ''}`)
    .join(', ');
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
  readonly outcomes: readonly number[];
  readonly latencyMs: LatencyStats;
}

/** Builds a row for each operation type, up to `maxKinds`, and a row for all of them. */
export function buildMetricRows(stats: RunStats, maxKinds: number): readonly MetricsRow[] {
  const kinds = Object.entries(stats.byOp).slice(0, maxKinds);
  return [
    ...kinds.map(([name, each]) => ({
      name,
      outcomes: splitMismatches(each, countOpMismatches(name, each)),
      latencyMs: each.latencyMs,
    })),
    { name: 'all', outcomes: outcomeCounts(stats), latencyMs: stats.latencyMs },
  ];
}
