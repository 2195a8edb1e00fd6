import type { Plan, PlannedOperation } from '../../core/run/run.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import type { Repetition } from '../../runner/schedule/explicit-plan.ts';
import type { RecordedRun } from '../../runner/schedule/run-faults.ts';
import { getPlannedOperations, withFaults } from '../../runner/shrink/plan-parts.ts';
import { type SavedRun, readStatusSamples } from '../shared/runs/open-run.ts';
import type { Procedure } from '../../runner/procedure.ts';
import { listFaultEvents } from '../../core/history/read-history.ts';

/** An early stop cut the last faults short, and the next failover may be slower. */
export const minSlackMs = 1500;

/** Plans a run that repeats a recorded one, and whose main phase ends with its last operation. */
export function planRepetition(
  procedure: Procedure,
  recorded: RecordedRun,
  hasFailed: boolean,
): Repetition {
  const { plan: explicit, ...record } = procedure.createExplicitPlan(recorded);
  if (explicit.operations === undefined) return { plan: explicit, ...record };
  const operations = getPlannedOperations(explicit);
  const plan = { ...explicit, ops: countMainOperations(operations) };
  if (!hasFailed) return { plan, ...record };

  const { stopsEarly, failFast, world, operations: listed } = recorded.plan;
  const last = operations.at(-1);
  const mayStop = (stopsEarly ?? (failFast && !worldTraits[world].hasVirtualTime)) && !listed;
  // A run that stops at a violation does not resume its workload.
  const endMs = mayStop && last && !last.stage ? last.atNs / 1e6 : Infinity;
  // Its replay must be able to pass without the faults that were due only after the violation.
  const repetition = withFaults(
    plan,
    plan.faults.filter(({ atMs }) => atMs < endMs),
  );
  return {
    plan: endMs === Infinity ? repetition : addSlack(repetition, recorded, endMs),
    ...record,
  };
}

export function countMainOperations(operations: readonly PlannedOperation[]): number {
  return operations.filter(({ stage }) => stage === undefined).length;
}

/**
 * Doubles the period since a fault last began or was healed. Its operations slow down gradually,
 * because a race with the fault needs the full rate.
 */
function addSlack(plan: Plan, { history }: RecordedRun, endMs: number): Plan {
  const change = listFaultEvents(history).findLast(
    ({ phase, timeNs }) => ['begin', 'heal'].includes(phase) && timeNs / 1e6 < endMs,
  );
  if (change === undefined) return plan;
  const periodMs = endMs - change.timeNs / 1e6;
  const slackMs = Math.max(periodMs, minSlackMs);
  const getDelayMs = (atMs: number): number =>
    Math.round(slackMs * Math.min(1, Math.max(0, 1 - (endMs - atMs) / periodMs)) ** 2);
  const operations = getPlannedOperations(plan).map((operation) => ({
    ...operation,
    atNs: operation.atNs + 1e6 * getDelayMs(operation.atNs / 1e6),
  }));
  const faults = plan.faults.map((fault) => ({
    ...fault,
    durationMs: fault.durationMs + getDelayMs(fault.atMs + fault.durationMs),
  }));
  return { ...plan, operations, faults, timeMs: plan.timeMs + getDelayMs(endMs) };
}

/** Reads what a saved run recorded. */
export async function readRecordedRun(saved: SavedRun): Promise<RecordedRun> {
  const { test, history, results, directory } = saved;
  // The main phase may have stopped early because of `--ops` or Ctrl-C.
  const mainEndNs = Math.round(1e6 * (results?.stats.durationMs ?? test.plan.timeMs));
  return { plan: test.plan, history, statusSamples: await readStatusSamples(directory), mainEndNs };
}
