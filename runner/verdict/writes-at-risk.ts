/* A fault on storage tests durability only if there were acknowledged writes that it could destroy. */
import { isFaultEvent } from '../../core/history/event.ts';
import type { History } from '../../core/history/history.ts';
import { type FaultKinds, getEvidence } from '../../core/faults/fault-evidence.ts';
import { isUpdate, listReads } from '../clients/operation-kinds.ts';
import type { FaultWindow } from '../faults/fault-windows.ts';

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
  let acknowledgedNs: readonly number[] | undefined;
  return (windows) => {
    acknowledgedNs ??= listAcknowledgments(history, listReads(options.reads));
    const periods = windows.map((window) => findPeriodAtRisk(window, all, options));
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
  { nemeses, isSimulated }: RiskOptions,
): { readonly fromNs: number; readonly toNs: number } {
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
