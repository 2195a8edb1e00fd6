import type { Plan } from '../../core/run.ts';
import { type RecordedRun, createExplicitPlan } from '../../runner/explicit-plan.ts';
import { getPlannedOperations, withFaults } from '../../runner/shrink/plan-parts.ts';
import { UsageError } from '../../core/failure.ts';
import type { SavedRun } from '../run/open-run.ts';

/** An early stop cut the last faults short, and the next failover may be slower. */
export const minSlackMs = 1500;

/** Lists the operations and faults of a saved run in `plan`, which is its own or a changed one. */
export function planRepetition(saved: SavedRun, plan: Plan): Plan {
  const recorded = { ...toRecordedRun(saved), plan };
  const explicit = createExplicitPlan(recorded);
  if (explicit.operations?.length === 0) {
    throw new UsageError(`expected operations in ${saved.directory.path}, its history has none`);
  }
  // If the main phase stopped early, that of the replay also stops after its last operation.
  const mainOperations = (explicit.operations ?? []).filter(({ stage }) => stage === undefined);
  const ops = recorded.mainEndNs < 1e6 * plan.timeMs ? mainOperations.length : 0;
  // A run may fail before some kind of fault is due. Its replay must be able to pass without it.
  if (saved.results?.valid !== 'invalid') return { ...explicit, ops };
  const endMs = ops > 0 && plan.stopsEarly ? (mainOperations.at(-1)?.atNs ?? 0) / 1e6 : Infinity;
  const faults = explicit.faults.filter(({ atMs }) => atMs < endMs);
  const repetition = withFaults({ ...explicit, ops }, faults);
  const mayStop = (plan.stopsEarly ?? plan.failFast) && plan.world !== 'sim' && !plan.operations;
  // A run that stops at a violation does not resume its workload.
  const last = explicit.operations?.at(-1);
  return mayStop && last && !last.stage ? addSlack(repetition, saved, last.atNs / 1e6) : repetition;
}

/**
 * Doubles the period since a fault last began or was healed. Its operations slow down gradually,
 * because a race with the fault needs the full rate.
 */
function addSlack(plan: Plan, { history }: SavedRun, endMs: number): Plan {
  const change = [...history.events()].findLast(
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

/** Extracts the plan, the history and the actual end of the main phase from a saved run. */
export function toRecordedRun({ test: { plan }, history, results }: SavedRun): RecordedRun {
  // The main phase may have stopped early because of `--ops` or Ctrl-C.
  const mainEndNs = Math.round(1e6 * (results?.stats.durationMs ?? plan.timeMs));
  return { plan, history, mainEndNs };
}
