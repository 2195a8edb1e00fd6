import { isFaultEvent } from '../../core/history/event.ts';
import type { Periods, TimeRange } from '../../core/run/run.ts';
import { clipRanges, subtractRanges } from '../../core/time/time-ranges.ts';
import { listFaultWindows } from '../faults/fault-windows.ts';
import { type RecordedLoad, measurePeriods } from './stats.ts';

/** Compilers, caches and connection pools of real nodes need about this long on a small machine. */
const fullWarmUpMs = 10_000;
/** A shorter time before the first fault says too little. */
const minQuietMs = 1000;
/** A system at 80 % of its capacity needs this many times the length of a hold to catch up. */
const maxCatchUpFactor = 4;

/**
 * Divides the main phase into the warm-up, the holds, and the periods without and under faults. If the faults
 * began at once, the `quiet` part of the recovery check is the period without them.
 */
export function computePeriods(
  load: RecordedLoad & { readonly quiet?: TimeRange | undefined },
  isSimulated: boolean,
): Periods {
  const endMs = load.mainEndNs / 1e6;
  const first = listFaultWindows(load.history).find(({ activeNs }) => activeNs !== undefined);
  const faultsFromMs = Math.min(endMs, (first?.beginNs ?? Infinity) / 1e6);
  const warmUpMs = chooseWarmUpMs(isSimulated ? 0 : fullWarmUpMs, faultsFromMs, endMs);
  const holds = clipRanges(includeBacklogs(load), { fromMs: warmUpMs, toMs: endMs });
  const [beforeFaults, underFaults] = measurePeriods({ ...load, holds }, [
    subtractRanges({ fromMs: warmUpMs, toMs: faultsFromMs }, holds),
    subtractRanges({ fromMs: faultsFromMs, toMs: endMs }, holds),
  ]).map((period) => (period.durationMs > 0 ? period : undefined));
  const withoutFaults = beforeFaults ?? (load.quiet && measurePeriods(load, [[load.quiet]])[0]);
  return {
    warmUpMs,
    holds,
    ...(withoutFaults && { withoutFaults }),
    ...(underFaults && { underFaults }),
  };
}

function chooseWarmUpMs(neededMs: number, faultsFromMs: number, endMs: number): number {
  if (faultsFromMs === endMs) return Math.min(neededMs, endMs / 3);
  return faultsFromMs < neededMs + minQuietMs ? faultsFromMs : neededMs;
}

/**
 * Extends each hold until no operation is overdue, and merges the holds that then overlap. A backlog
 * that lasts much longer than its hold is the system's own.
 */
function includeBacklogs({ history, mainEndNs, holds }: RecordedLoad): TimeRange[] {
  if (holds.length === 0) return [];
  const waiting = [...holds];
  const extended: { fromMs: number; toMs: number; limitMs: number }[] = [];
  const admitUntil = (nowMs: number): void => {
    while ((waiting[0]?.fromMs ?? Infinity) < nowMs) {
      const { fromMs, toMs } = waiting.shift() as TimeRange;
      const catchUpMs = maxCatchUpFactor * (toMs - fromMs);
      const last = extended.at(-1);
      if (last === undefined || last.toMs < fromMs) {
        extended.push({ fromMs, toMs, limitMs: toMs + catchUpMs });
      } else {
        last.toMs = Math.max(last.toMs, toMs);
        last.limitMs = Math.max(last.limitMs, toMs) + catchUpMs;
      }
    }
  };
  for (const event of history.events()) {
    if (event.timeNs > mainEndNs) break;
    if (isFaultEvent(event) || event.phase !== 'invoke' || event.dueNs === undefined) continue;
    admitUntil(event.dueNs / 1e6);
    const last = extended.at(-1);
    if (last !== undefined && event.dueNs / 1e6 <= last.toMs) {
      last.toMs = Math.max(last.toMs, Math.min(last.limitMs, event.timeNs / 1e6));
    }
  }
  admitUntil(mainEndNs / 1e6);
  return extended;
}
