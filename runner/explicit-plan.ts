import { type FaultEvent, type HistoryEvent, isFaultEvent } from '../core/event.ts';
import type { History } from '../core/history.ts';
import type { Json, JsonObject } from '../core/json.ts';
import type { Fault } from '../core/nemesis.ts';
import type { NodeId } from '../core/node-id.ts';
import type { Plan, PlannedFault, PlannedOperation } from '../core/run.ts';

/** A recorded run: its plan, its history, and the end of its main phase. */
export interface RecordedRun {
  readonly plan: Plan;
  readonly history: History;
  readonly mainEndNs: number;
}

/**
 * Returns a plan that lists a run's operations, and its injected faults with their targets.
 * Removing some of either leaves the others unchanged. The final reads are not listed, because they
 * depend on the run.
 *
 * A fault of the leader targets the `current` leader, or the same node as `recorded`.
 */
export function createExplicitPlan(
  { plan, history, mainEndNs }: RecordedRun,
  leaders: 'current' | 'recorded' = 'current',
): Plan {
  const operations: PlannedOperation[] = [];
  const injected = new Map<number, PlannedFault>();
  const activeNs = new Map<number, number>();
  for (const event of history.events()) {
    if (isFaultEvent(event)) {
      const planned = plan.faults[event.faultId];
      if (planned === undefined) continue;
      if (event.phase === 'begin') {
        injected.set(event.faultId, toPlannedFault(event, planned, leaders === 'current'));
      }
      const begun = injected.get(event.faultId);
      if (event.phase === 'active') activeNs.set(event.faultId, event.timeNs);
      // A serial fault may have been held for longer than planned.
      if (event.phase === 'heal' && begun?.isSerial === true) {
        const heldMs = (event.timeNs - (activeNs.get(event.faultId) ?? event.timeNs)) / 1e6;
        if (heldMs > begun.durationMs + waitedMs)
          injected.set(event.faultId, { ...begun, durationMs: Math.round(heldMs) });
      }
      if (event.phase === 'failed') injected.delete(event.faultId);
    } else if (event.phase === 'invoke') {
      const { stage } = event;
      if (stage === 'resume' || stage === 'restart') {
        operations.push({ ...toPlannedOperation(event, plan.concurrency), stage });
      } else if (stage !== 'baseline' && event.timeNs < mainEndNs)
        operations.push(toPlannedOperation(event, plan.concurrency));
    }
  }
  const faults = [...injected.values()];
  // In real time, the main phase may have been extended.
  const lastNs = operations.findLast(({ stage }) => stage === undefined)?.atNs ?? 0;
  const isExtended = plan.world !== 'sim' && lastNs / 1e6 > plan.timeMs + waitedMs;
  const timeMs = isExtended ? Math.ceil(mainEndNs / 1e6) : plan.timeMs;
  return { ...plan, timeMs, rate: 0, ops: 0, operations: plan.operations ?? operations, faults };
}

function toPlannedOperation(
  { process, timeNs, op, key, value }: Exclude<HistoryEvent, FaultEvent>,
  concurrency: number,
): PlannedOperation {
  const worker = process % concurrency;
  return { atNs: timeNs, worker, op, ...(key === undefined ? {} : { key }), value };
}

/** A fault that started later than this had to wait, and keeps its actual start time. */
const waitedMs = 50;

function toPlannedFault(
  { timeNs, value, fault: kind }: FaultEvent,
  planned: PlannedFault,
  followsLeader: boolean,
): PlannedFault {
  // The elections that it waited for are now part of its start time.
  const { afterElections: _, ...rest } = planned;
  const startMs = timeNs / 1e6;
  const atMs = startMs - planned.atMs < waitedMs ? planned.atMs : startMs;
  if (followsLeader && planned.leader !== undefined) return { ...rest, atMs };
  const isAtLeader = planned.variant.includes('leader') || planned.kind === 'transfer';
  // A forced failover may have replaced its partition with a kill, and will do so again.
  const fault =
    (followsLeader && isAtLeader) || kind !== planned.kind ? null : readFault(planned, value);
  return { ...rest, atMs, ...(fault === null ? {} : { fault }) };
}

/** Returns the recorded fault, or null for an older history that lacks its data. */
function readFault({ kind, variant }: PlannedFault, value: Json): Fault | null {
  const about = value as JsonObject;
  if (about.data === undefined) return null;
  return {
    kind,
    variant,
    targets: about.targets as readonly NodeId[],
    summary: about.summary as string,
    data: about.data as JsonObject,
    ...(about.alone === true ? { alone: true } : {}),
  };
}
