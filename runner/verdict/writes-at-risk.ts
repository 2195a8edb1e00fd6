/* A fault on storage tests durability only if there were acknowledged writes that it could destroy. */
import { isFaultEvent } from '../../core/event.ts';
import type { History } from '../../core/history.ts';
import { isUpdate, listReads } from '../clients/operation-kinds.ts';
import type { FaultWindow } from '../faults/fault-windows.ts';

const storageFaults = new Set(['power', 'disk', 'corrupt', 'wipe']);

/** Counts the distinct acknowledged writes that these faults put at risk. */
export type RiskCounter = (windows: readonly FaultWindow[]) => number;

export function isStorageFault(kind: string): boolean {
  return storageFaults.has(kind);
}

/** `all` has every fault of the run. The history is read only if a count is needed. */
export function createRiskCounter(
  history: History,
  all: readonly FaultWindow[],
  options: { readonly reads?: readonly string[] | undefined; readonly isSimulated: boolean },
): RiskCounter {
  let acknowledgedNs: readonly number[] | undefined;
  return (windows) => {
    acknowledgedNs ??= listAcknowledgments(history, listReads(options.reads));
    const periods = windows.map((window) => findPeriodAtRisk(window, all, options.isSimulated));
    return acknowledgedNs.filter((timeNs) =>
      periods.some(({ fromNs, toNs }) => timeNs > fromNs && timeNs <= toNs),
    ).length;
  };
}

function listAcknowledgments(history: History, reads: ReadonlySet<string>): number[] {
  const times: number[] = [];
  for (const event of history.events()) {
    if (isFaultEvent(event) || event.phase !== 'ok' || event.stage === 'baseline') continue;
    if (isUpdate(event, reads)) times.push(event.timeNs);
  }
  return times;
}

/** Returns the period in which a write must have been acknowledged for a fault to endanger it. */
function findPeriodAtRisk(
  window: FaultWindow,
  all: readonly FaultWindow[],
  isSimulated: boolean,
): { readonly fromNs: number; readonly toNs: number } {
  const { fault, targets, beginNs, activeNs = beginNs, healNs = Infinity } = window;
  // A failing disk, and a power cut that the simulator triggers, act for as long as the fault lasts.
  if (fault === 'disk' || isSimulated) return { fromNs: -Infinity, toNs: healNs };
  // What survived one power cut is on the disk.
  const earlierCuts = all
    .filter((other) => fault === 'power' && other.fault === fault && other.beginNs < beginNs)
    .filter((other) => targets.every((target) => other.targets.includes(target)))
    .map((other) => other.activeNs ?? -Infinity);
  return { fromNs: Math.max(-Infinity, ...earlierCuts), toNs: activeNs };
}
