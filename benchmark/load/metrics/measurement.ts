import { type Reasons, reasonCounts } from '../../../core/history/errors.ts';
import type { Reason } from '../../../core/history/reason.ts';
import {
  type Columns,
  isCounted,
  isOk,
  nameAt,
  reasonAt,
} from '../../../results/op-log/columns.ts';
import { phaseCodes } from '../../../results/op-log/codes.ts';
import { type Latencies, createLatencies } from './latencies.ts';

/** Statistics of the operations that completed in the measured part of a round. */
export interface Measurement {
  readonly counts: { readonly ok: number; readonly fail: number; readonly info: number };
  readonly reasons: Reasons;
  /** Latencies of successful operations by type, measured from their due time. */
  readonly latencies: Readonly<Record<string, Latencies>>;
  /** Latencies of all operation types. */
  readonly all: Latencies;
  /** The most frequent error and its count, or `null` if there were no errors. */
  readonly commonestError: string | null;
}

/**
 * Summarizes the operations that completed in a period. Selecting by completion time keeps
 * operations that a stall delayed. Operations that never completed count as `info`.
 */
export function measurePeriod(
  columns: Columns,
  fromNs: number,
  untilNs: number,
  includesProcess?: (process: number) => boolean,
): Measurement {
  const counts = { ok: 0, fail: 0, info: 0 };
  const reasons = new Map<Reason, number>();
  const byName = new Map<string, Latencies>();
  const all = createLatencies();
  const errors = new Map<number, number>();
  for (let at = 0; at < columns.count; at++) {
    if (!isCounted(columns, at) || includesProcess?.(columns.process[at] ?? 0) === false) continue;
    const endNs = columns.endNs[at] ?? Infinity;
    if (endNs < fromNs || (endNs >= untilNs && endNs !== Infinity)) continue;
    if (!isOk(columns, at)) {
      counts[columns.phase[at] === phaseCodes.fail ? 'fail' : 'info']++;
      const error = columns.error[at] ?? 0;
      errors.set(error, (errors.get(error) ?? 0) + 1);
      const reason = reasonAt(columns, at);
      if (reason !== undefined) reasons.set(reason, (reasons.get(reason) ?? 0) + 1);
      continue;
    }
    counts.ok++;
    const latencyNs = endNs - (columns.dueNs[at] ?? 0);
    const name = nameAt(columns, at);
    let histogram = byName.get(name);
    if (histogram === undefined) byName.set(name, (histogram = createLatencies()));
    histogram.add(latencyNs);
    all.add(latencyNs);
  }
  const [commonest] = [...errors].sort(([, one], [, other]) => other - one);
  return {
    counts,
    reasons: reasonCounts(reasons),
    all,
    latencies: Object.fromEntries(byName),
    commonestError:
      commonest === undefined
        ? null
        : `${columns.words[commonest[0]] ?? ''} (${commonest[1]} times)`,
  };
}
