import { startTimer } from '../../worlds/shared/timer.ts';
import type { ResultLine } from './result-line.ts';
import { findTermination } from '../../core/concurrent/termination.ts';

export interface CampaignLimits {
  readonly workers: number;
  /** Whether `workers` is only a limit, below which as many start as will pay. */
  readonly mayUseFewer?: boolean;
  /** Wall-clock time limit, or null for none. */
  readonly timeMs: number | null;
  /** Stop after this many failures, or null for no limit. */
  readonly failures: number | null;
  /** Number of runs to save for each bug. */
  readonly save: number;
}

/** Why some seeds of a campaign did not run. See `CampaignSummary`. */
export interface Ending {
  readonly endedEarly: string | null;
  readonly reachedTimeLimit: boolean;
}

export const completeEnding: Ending = { endedEarly: null, reachedTimeLimit: false };

/**
 * Stops a campaign early on a time limit, a failure limit or an interrupt, and reports the reason.
 */
export interface CampaignStop extends Disposable {
  readonly signal: AbortSignal;
  /** A run that `isKnown` shows only known bugs, and is no failure. */
  consider(line: ResultLine, isKnown?: boolean): void;
  /** Stops the campaign for an error after which no further seed can run. */
  readonly fail: (error: unknown) => void;
  /** The errors that `fail` has received. */
  readonly errors: readonly unknown[];
  why(): Ending;
}

/**
 * Creates the signal that stops a campaign at its time limit, its failure limit or an interrupt. A
 * mistake in the system file stops it too, unless a conclusive run has shown that seeds can avoid it.
 */
export function createCampaignStop(
  { timeMs, failures }: CampaignLimits,
  interrupted: AbortSignal | undefined,
): CampaignStop {
  const enough = new AbortController();
  const late = new AbortController();
  const cancel = timeMs === null ? undefined : startTimer(timeMs, () => late.abort());
  let failed = 0;
  let hasConclusiveRun = false;
  let hasMistake = false;
  const errors: unknown[] = [];
  return {
    signal: AbortSignal.any([enough.signal, late.signal, ...(interrupted ? [interrupted] : [])]),
    consider({ outcome, concernsSystemFile }, isKnown = false) {
      hasConclusiveRun ||= outcome !== 'unknown';
      hasMistake ||= concernsSystemFile === true && !hasConclusiveRun;
      if (hasMistake) enough.abort();
      if (!isKnown && (outcome === 'invalid' || outcome === 'crashed')) failed++;
      if (failures !== null && failed >= failures) enough.abort();
    },
    errors,
    fail(error) {
      errors.push(error);
      enough.abort();
    },
    why() {
      if (errors.length > 0) return { endedEarly: 'ended by an error', reachedTimeLimit: false };
      if (interrupted?.aborted === true) {
        const endedEarly = findTermination(interrupted)?.message ?? 'ended early by the user';
        return { endedEarly, reachedTimeLimit: false };
      }
      if (late.signal.aborted)
        return { endedEarly: 'the time limit ran out', reachedTimeLimit: true };
      if (hasMistake) {
        const endedEarly = 'ended early, because the system file needs a correction';
        return { endedEarly, reachedTimeLimit: false };
      }
      const endedEarly =
        failures === 1 ? 'ended at the first failure' : `ended after ${failed} failures`;
      return { endedEarly, reachedTimeLimit: false };
    },
    [Symbol.dispose]: () => cancel?.(),
  };
}
