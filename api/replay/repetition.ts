import type { Plan } from '../../core/run.ts';
import { type RecordedRun, createExplicitPlan } from '../../runner/explicit-plan.ts';
import { withFaults } from '../../runner/shrink/plan-parts.ts';
import { UsageError } from '../../core/failure.ts';
import type { SavedRun } from '../run/open-run.ts';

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
  return withFaults({ ...explicit, ops }, faults);
}

/** Extracts the plan, the history and the actual end of the main phase from a saved run. */
export function toRecordedRun({ test: { plan }, history, results }: SavedRun): RecordedRun {
  // The main phase may have stopped early because of `--ops` or Ctrl-C.
  const mainEndNs = Math.round(1e6 * (results?.stats.durationMs ?? plan.timeMs));
  return { plan, history, mainEndNs };
}
