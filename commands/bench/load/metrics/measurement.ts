import { type Reasons, reasonCounts } from '../../../../core/history/errors.ts';
import type { Reason } from '../../../../core/history/reason.ts';
import { getTimedOutMs, isEarlyTimeout } from '../../../../core/run/latency.ts';
import {
  type Columns,
  isCounted,
  isOk,
  nameAt,
  reasonAt,
} from '../../../../results/op-log/columns.ts';
import { phaseCodes } from '../../../../results/op-log/codes.ts';
import { type Latencies, createLatencies } from './latencies.ts';
import type { BenchRound } from '../../../../core/run/bench.ts';

/** Statistics of the operations that completed in the measured part of a round. */
export interface Measurement {
  readonly counts: { readonly ok: number; readonly fail: number; readonly info: number };
  readonly reasons: Reasons;
  /** Latencies of successful operations by type, measured from their due time. */
  readonly latencies: Readonly<Record<string, Latencies>>;
  /** The same for the operations that were in flight at the end, and then succeeded. */
  readonly lateLatencies: Readonly<Record<string, Latencies>>;
  /** The least latencies of the operations that timed out, including those in flight at the end. */
  readonly timeouts: Readonly<Record<string, Latencies>>;
  /** The latencies of the timeouts that were reported before the client's own. */
  readonly earlyTimeouts: Readonly<Record<string, Latencies>>;
  /** `latencies` of all operation types. */
  readonly all: Latencies;
  /** The most frequent error and its count, or `null` if there were no errors. */
  readonly commonestError: string | null;
}

export interface MeasurementOptions {
  /** The clients' timeout. Default: a timeout counts as the time until it was reported. */
  readonly timeoutMs?: number;
  /** Default: all processes. */
  readonly includesProcess?: (process: number) => boolean;
}

/** Returns whether the operation in a row timed out. */
export function isTimeout(columns: Columns, at: number): boolean {
  return !isOk(columns, at) && reasonAt(columns, at) === 'timeout';
}

function getWaitedMs(columns: Columns, at: number): number {
  return ((columns.endNs[at] ?? 0) - (columns.callNs[at] ?? 0)) / 1e6;
}

/** Returns the latency of a completed operation from its due time. One without a response took at least the timeout. */
export function getLatencyNs(columns: Columns, at: number, timeoutMs: number): number {
  const endNs = isTimeout(columns, at)
    ? (columns.callNs[at] ?? 0) + 1e6 * getTimedOutMs(getWaitedMs(columns, at), timeoutMs)
    : (columns.endNs[at] ?? 0);
  return endNs - (columns.dueNs[at] ?? 0);
}

/**
 * Summarizes the operations that completed in a period. Selecting by completion time keeps
 * operations that a stall delayed. Operations that never completed count as `info`.
 */
export function measurePeriod(
  columns: Columns,
  fromNs: number,
  untilNs: number,
  { timeoutMs = 0, includesProcess }: MeasurementOptions = {},
): Measurement {
  const counts = { ok: 0, fail: 0, info: 0 };
  const reasons = new Map<Reason, number>();
  const byName = new Map<string, Latencies>();
  const late = new Map<string, Latencies>();
  const timeouts = new Map<string, Latencies>();
  const earlyTimeouts = new Map<string, Latencies>();
  const record = (histograms: Map<string, Latencies>, at: number): void => {
    const name = nameAt(columns, at);
    let histogram = histograms.get(name);
    if (histogram === undefined) histograms.set(name, (histogram = createLatencies()));
    histogram.add(getLatencyNs(columns, at, timeoutMs));
  };
  const all = createLatencies();
  const errors = new Map<number, number>();
  for (let at = 0; at < columns.count; at++) {
    if (!isCounted(columns, at) || includesProcess?.(columns.process[at] ?? 0) === false) continue;
    const endNs = columns.endNs[at] ?? Infinity;
    if (endNs < fromNs) continue;
    if (isTimeout(columns, at))
      record(isEarlyTimeout(getWaitedMs(columns, at), timeoutMs) ? earlyTimeouts : timeouts, at);
    if (endNs >= untilNs && endNs !== Infinity) {
      if (isOk(columns, at) && (columns.dueNs[at] ?? 0) < untilNs) record(late, at);
      continue;
    }
    if (!isOk(columns, at)) {
      counts[columns.phase[at] === phaseCodes.fail ? 'fail' : 'info']++;
      const error = columns.error[at] ?? 0;
      errors.set(error, (errors.get(error) ?? 0) + 1);
      const reason = reasonAt(columns, at);
      if (reason !== undefined) reasons.set(reason, (reasons.get(reason) ?? 0) + 1);
      continue;
    }
    counts.ok++;
    record(byName, at);
    all.add(getLatencyNs(columns, at, timeoutMs));
  }
  const [commonest] = [...errors].sort(([, one], [, other]) => other - one);
  return {
    counts,
    reasons: reasonCounts(reasons),
    all,
    latencies: Object.fromEntries(byName),
    lateLatencies: Object.fromEntries(late),
    timeouts: Object.fromEntries(timeouts),
    earlyTimeouts: Object.fromEntries(earlyTimeouts),
    commonestError:
      commonest === undefined
        ? null
        : `${columns.words[commonest[0]] ?? ''} (${commonest[1]} times)`,
  };
}

/** Encodes the histograms of a measurement, as a saved round has them. */
export function encodeLatencies({
  latencies,
  lateLatencies,
  timeouts,
  earlyTimeouts,
}: Measurement): Pick<BenchRound, 'latencies' | 'lateLatencies' | 'timeouts' | 'earlyTimeouts'> {
  const encode = (all: Measurement['latencies']): Record<string, string> =>
    Object.fromEntries(Object.entries(all).map(([name, each]) => [name, each.encoded()]));
  return {
    latencies: encode(latencies),
    ...(Object.keys(lateLatencies).length > 0 && { lateLatencies: encode(lateLatencies) }),
    ...(Object.keys(timeouts).length > 0 && { timeouts: encode(timeouts) }),
    ...(Object.keys(earlyTimeouts).length > 0 && { earlyTimeouts: encode(earlyTimeouts) }),
  };
}
