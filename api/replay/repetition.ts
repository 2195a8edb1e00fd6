import type { World } from '../../core/system.ts';
import { type RecordedRun, createExplicitPlan } from '../../runner/explicit-plan.ts';
import { UsageError } from '../../core/failure.ts';
import type { Parts } from '../registry/parts.ts';
import { type SavedRun, isFinished } from '../run/open-run.ts';
import { type ConvertedPlan, convertPlan } from './convert-plan.ts';

/** The plan for one repetition of a replay. */
export interface Repetition extends ConvertedPlan {
  /** The plan is the saved one and the run is deterministic, so the history must be identical. */
  readonly isExact: boolean;
}

/**
 * Plans one replay of a saved run. In the simulator, the first replay is exact; the others keep the
 * operations and faults but use another seed for the network, disks and clocks, which shows how
 * much the failure depends on timing.
 */
export function planRepetition(
  saved: SavedRun,
  { parts, world, turn }: { readonly parts: Parts; readonly world: World; readonly turn: number },
): Repetition {
  const { plan } = saved.test;
  const isSimulated = world.name === 'sim' && plan.world === 'sim';
  if (isSimulated && turn === 1) return { plan, left: [], isExact: isFinished(saved) };
  const recorded = toRecordedRun(saved);
  const explicit = createExplicitPlan(recorded);
  if (explicit.operations?.length === 0) {
    throw new UsageError(`expected operations in ${saved.directory.path}, its history has none`);
  }
  // If the main phase stopped early, that of the replay also stops after its last operation.
  const mainOperations = (explicit.operations ?? []).filter(({ stage }) => stage === undefined);
  const ops = recorded.mainEndNs < 1e6 * plan.timeMs ? mainOperations.length : 0;
  const carried = convertPlan({ ...explicit, ops }, world.name, parts.system);
  if (!isSimulated) return { ...carried, isExact: false };
  return { ...carried, plan: { ...carried.plan, seed: plan.seed + turn - 1 }, isExact: false };
}

/** Extracts the plan, the history and the actual end of the main phase from a saved run. */
export function toRecordedRun({ test: { plan }, history, results }: SavedRun): RecordedRun {
  // The main phase may have stopped early because of `--ops` or Ctrl-C.
  const mainEndNs = Math.round(1e6 * (results?.stats.durationMs ?? plan.timeMs));
  return { plan, history, mainEndNs };
}
