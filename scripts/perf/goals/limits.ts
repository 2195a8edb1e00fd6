import type { RowResult } from '../run-row.ts';
import type { Limit } from './row.ts';

/** `open` means that there is no measurement or no reference to compare with. */
export type LimitStatus = 'met' | 'missed' | 'open';

/**
 * Compares a benchmark result with its CPU time and memory limits, and returns `met`, `missed`, or
 * `open` if the input or the time limit is unavailable. A wrong or missing verdict counts as
 * `missed`.
 */
export function checkLimit(limit: Limit, result: RowResult): LimitStatus {
  const { ours } = result;
  if (ours === null) return result.row.work.kind === 'absent' ? 'open' : 'missed';
  if (ours.verdicts.right < ours.verdicts.files) return 'missed';
  const maxMs = maxCpuMs(limit, result);
  if (maxMs === null) return 'open';
  return ours.cpuMs <= maxMs && ours.peakMb <= (limit.peakMb ?? Infinity) ? 'met' : 'missed';
}

/**
 * Resolves the CPU limit in ms. A relative limit uses the other checker's time if it finished,
 * otherwise the baseline. Returns null if there is neither, and `Infinity` if time is unlimited.
 */
function maxCpuMs(limit: Limit, { row, other }: RowResult): number | null {
  const { cpuMs = Infinity, share } = limit;
  if (share === undefined) return cpuMs;
  const theirMs = other?.verdicts.unknown === 0 ? other.cpuMs : row.baselineMs;
  return theirMs === null ? null : Math.min(cpuMs, share * theirMs);
}
