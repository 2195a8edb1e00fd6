import type { Plan } from '../../core/run/run.ts';
import { type Recurrence, countPassesNeeded } from '../verdict/rates.ts';
import { withFaults } from './plan-parts.ts';
import type { Rerun } from './rerun-search.ts';

/** What new runs of a shrunk failure showed. */
export interface Necessity {
  /** How often replays of the result failed in the same way. Absent if none finished. */
  readonly recurrence?: Readonly<Recurrence>;
  /** Whether the failure vanished without each remaining fault, more often than chance explains. */
  readonly areFaultsNecessary?: boolean;
  /** If so, how many runs left out each fault. All of them were valid. */
  readonly passesWithoutFault?: number;
}

export interface NecessityOptions {
  /** The replays that decide how many runs must leave out each fault. */
  readonly minReplays: number;
  readonly maxReplays: number;
  /** Whether the search has already seen the failure without one of the faults. */
  readonly isRefuted?: boolean;
  readonly isSpent: () => boolean;
  /** A run that was interrupted is not counted. */
  readonly signal?: AbortSignal | undefined;
}

/** Fewer passes may show that a fault makes the failure more frequent, but hardly that it needs it. */
const minPasses = 4;
const maxPasses = 40;

/**
 * Measures how often a plan fails, and whether it needs each of its faults. It uses only new runs,
 * because those of the search were selected for their outcomes.
 */
export async function measureNecessity(
  plan: Plan,
  rerun: Rerun<object>,
  { minReplays, maxReplays, isRefuted = false, isSpent, signal }: NecessityOptions,
): Promise<Necessity> {
  const recurrence = { failures: 0, times: 0 };
  const replayUpTo = async (times: number): Promise<void> => {
    while (recurrence.times < times && !isSpent()) {
      const outcome = await rerun(plan);
      if (signal?.aborted === true) return;
      recurrence.times++;
      if (typeof outcome !== 'string') recurrence.failures++;
    }
  };
  const passesWithoutEach = async (passes: number): Promise<boolean> => {
    for (const at of plan.faults.keys()) {
      const without = withFaults(plan, plan.faults.toSpliced(at, 1));
      for (let run = 0; run < passes; run++) {
        if (isSpent() || (await rerun(without)) !== 'passed') return false;
      }
    }
    return true;
  };

  await replayUpTo(minReplays);
  const passes = Math.max(minPasses, countPassesNeeded(recurrence));
  const canTest = !isRefuted && plan.faults.length > 0 && passes <= maxPasses;
  const hasVanished = canTest && (await passesWithoutEach(passes));
  await replayUpTo(maxReplays);
  const areFaultsNecessary = hasVanished && passes >= countPassesNeeded(recurrence);
  return {
    ...(recurrence.times > 0 && { recurrence }),
    areFaultsNecessary,
    ...(areFaultsNecessary && { passesWithoutFault: passes }),
  };
}
