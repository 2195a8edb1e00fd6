import type { Plan } from '../../core/run.ts';
import type { World } from '../../core/system.ts';
import { type RecordedRun, createExplicitPlan } from '../../runner/explicit-plan.ts';
import { withFaults } from '../../runner/shrink/plan-parts.ts';
import { UsageError } from '../../core/failure.ts';
import type { Parts } from '../registry/parts.ts';
import { type SavedRun, isFinished } from '../run/open-run.ts';
import { type ConvertedPlan, convertPlan } from './convert-plan.ts';

/** The plan for one repetition of a replay. */
export interface Repetition extends ConvertedPlan {
  /** The plan is the saved one and the run is deterministic, so the history must be identical. */
  readonly isExact: boolean;
}

interface RepetitionContext {
  readonly parts: Parts;
  readonly world: World;
  readonly turn: number;
  readonly isOtherSystem?: boolean;
}

/**
 * Plans one replay of a saved run. In the simulator, the first replay is exact; the others keep the
 * operations and faults but use another seed for the network, disks and clocks, which shows how
 * much the failure depends on timing.
 */
export function planRepetition(
  saved: SavedRun,
  { parts, world, turn, isOtherSystem = false }: RepetitionContext,
): Repetition {
  const { plan } = saved.test;
  const convert = (each: Plan) => convertPlan(each, world.name, parts.system, isOtherSystem);
  const isSimulated = world.name === 'sim' && plan.world === 'sim';
  if (isSimulated && turn === 1) return { ...convert(plan), isExact: isFinished(saved) };
  const recorded = toRecordedRun(saved);
  const explicit = createExplicitPlan(recorded);
  if (explicit.operations?.length === 0) {
    throw new UsageError(`expected operations in ${saved.directory.path}, its history has none`);
  }
  // If the main phase stopped early, that of the replay also stops after its last operation.
  const mainOperations = (explicit.operations ?? []).filter(({ stage }) => stage === undefined);
  const ops = recorded.mainEndNs < 1e6 * plan.timeMs ? mainOperations.length : 0;
  // A run may fail before some kind of fault is due. Its replay must be able to pass without it.
  const required =
    saved.results?.valid === 'invalid' ? withFaults(explicit, explicit.faults) : explicit;
  const carried = convert({ ...required, ops });
  if (!isSimulated) return { ...carried, isExact: false };
  return { ...carried, plan: { ...carried.plan, seed: plan.seed + turn - 1 }, isExact: false };
}

/** Extracts the plan, the history and the actual end of the main phase from a saved run. */
export function toRecordedRun({ test: { plan }, history, results }: SavedRun): RecordedRun {
  // The main phase may have stopped early because of `--ops` or Ctrl-C.
  const mainEndNs = Math.round(1e6 * (results?.stats.durationMs ?? plan.timeMs));
  return { plan, history, mainEndNs };
}
