/* A fault on storage tests durability only if there were acknowledged writes that it could destroy. */
import { isFaultEvent } from '../../core/history/event.ts';
import type { History } from '../../core/history/history.ts';
import { type FaultKinds, getEvidence } from '../../core/faults/fault-evidence.ts';
import { isUpdate, listReads } from '../clients/operation-kinds.ts';
import type { FaultWindow } from '../faults/fault-windows.ts';
import { findPartitionPoint } from '../../core/collections/binary-search.ts';

/** Counts the distinct acknowledged writes that these faults put at risk. */
export type RiskCounter = (windows: readonly FaultWindow[]) => number;

interface RiskOptions {
  readonly nemeses: FaultKinds;
  readonly reads?: readonly string[] | undefined;
  readonly isSimulated: boolean;
}

/** `all` has every fault of the run. The history is read only if a count is needed. */
export function createRiskCounter(
  history: History,
  all: readonly FaultWindow[],
  options: RiskOptions,
): RiskCounter {
  let intervals: readonly Interval[] | undefined;
  const findPeriod = (window: FaultWindow): Period => findPeriodAtRisk(window, all, options);
  return (windows) => {
    intervals ??= countAcknowledgments(history, all.map(findPeriod), listReads(options.reads));
    const periods = windows.map(findPeriod);
    return intervals
      .filter(({ endNs }) => periods.some(({ fromNs, toNs }) => endNs > fromNs && endNs <= toNs))
      .reduce((sum, { writes }) => sum + writes, 0);
  };
}

/** The times after `fromNs`, up to and including `toNs`. */
type Period = Readonly<Record<'fromNs' | 'toNs', number>>;

/** The time from one end of any period to the next. Each period has all of it, or none. */
interface Interval {
  readonly endNs: number;
  writes: number;
}

function countAcknowledgments(
  history: History,
  periods: readonly Period[],
  reads: ReadonlySet<string>,
): Interval[] {
  const endsNs = [...new Set(periods.flatMap(({ fromNs, toNs }) => [fromNs, toNs]))];
  const intervals = endsNs.sort((a, b) => a - b).map((endNs) => ({ endNs, writes: 0 }));
  for (const event of history.events()) {
    if (isFaultEvent(event) || event.phase !== 'ok' || event.stage === 'baseline') continue;
    if (!isUpdate(event, reads)) continue;
    const isEarlier = (at: number): boolean => (endsNs[at] as number) < event.timeNs;
    const interval = intervals[findPartitionPoint(intervals.length, isEarlier)];
    if (interval !== undefined) interval.writes++;
  }
  return intervals;
}

/** Returns the period in which a write must have been acknowledged for a fault to endanger it. */
function findPeriodAtRisk(
  window: FaultWindow,
  all: readonly FaultWindow[],
  { nemeses, isSimulated }: RiskOptions,
): Period {
  const { fault, targets, beginNs, activeNs = beginNs, healNs = Infinity } = window;
  const { endangers } = getEvidence(nemeses, fault);
  // A failing disk, and a power cut that the simulator triggers, act for as long as the fault lasts.
  if (endangers === 'until-healed' || isSimulated) return { fromNs: -Infinity, toNs: healNs };
  // What survived one power cut is on the disk.
  const earlierCuts = all
    .filter((other) => endangers === 'unsynced' && other.fault === fault && other.beginNs < beginNs)
    .filter((other) => targets.every((target) => other.targets.includes(target)))
    .map((other) => other.activeNs ?? -Infinity);
  return { fromNs: Math.max(-Infinity, ...earlierCuts), toNs: activeNs };
}
