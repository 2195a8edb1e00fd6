import type { ResultLine } from './result-line.ts';
import type { TimeLimit } from './time-limit.ts';
import { findTermination } from '../../core/concurrent/termination.ts';

export interface CampaignLimits {
  readonly workers: number;
  /** Whether `workers` is only a limit, below which as many start as will pay. */
  readonly mayUseFewer?: boolean;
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
export interface CampaignStop {
  readonly signal: AbortSignal;
  /** Aborts a while after the limit of failures. The other seeds in progress are then given up. */
  readonly overdue: AbortSignal;
  /** A run that `isKnown` shows only known bugs, and is no failure. */
  consider(line: ResultLine, isKnown?: boolean): void;
  /** Stops the campaign, for a reason that its summary gives. */
  readonly end: (endedEarly: string) => void;
  /** Stops the campaign for an error after which no further seed can run. */
  readonly fail: (error: unknown) => void;
  /** The errors that `fail` has received. */
  readonly errors: readonly unknown[];
  why(): Ending;
}

export interface StopOptions extends Pick<CampaignLimits, 'failures'> {
  readonly timeLimit: TimeLimit;
  /** Whether new bugs get experiments after the last seed. */
  readonly hasExperiments: boolean;
}

/** The share of a time limit that is kept for the experiments, and at most for the runs in progress. */
const reservedShare = 0.2;

/** A gate that has failed should say so soon, and one further seed with its experiment can take minutes. */
const maxLingerMs = 30_000;

const timeLimitEnding: Ending = { endedEarly: 'the time limit ran out', reachedTimeLimit: true };

/**
 * Creates the signal after which a campaign begins no further seed. The first reason counts. A mistake in
 * the system file is one too, unless a conclusive run has shown that seeds can avoid it.
 */
export function createCampaignStop(options: StopOptions): CampaignStop {
  const { failures, timeLimit, hasExperiments } = options;
  const stopped = new AbortController();
  const signal = AbortSignal.any([stopped.signal, timeLimit.signal]);
  const overdue = new AbortController();
  const errors: unknown[] = [];
  let ending: Ending | undefined;
  const end = (endedEarly: string): void => endWith({ endedEarly, reachedTimeLimit: false });
  const endWith = (first: Ending): void => {
    if (!signal.aborted) ending = first;
    stopped.abort();
  };
  let failed = 0;
  let longestMs = 0;
  let hasConclusiveRun = false;
  /** A run that the limit would cut short is wasted. */
  const isTimeShort = (): boolean => {
    const { totalMs, elapsedMs } = timeLimit;
    const neededMs = hasExperiments && failed > 0 ? Infinity : longestMs;
    return totalMs - elapsedMs < Math.min(neededMs, reservedShare * totalMs);
  };
  return {
    signal,
    overdue: overdue.signal,
    consider({ outcome, concernsSystemFile, wallMs }, isKnown = false) {
      hasConclusiveRun ||= outcome !== 'unknown';
      if (concernsSystemFile === true && !hasConclusiveRun)
        end('ended early, because the system file needs a correction');
      if (!isKnown && (outcome === 'invalid' || outcome === 'crashed')) failed++;
      if (failures !== null && failed >= failures) {
        end(failures === 1 ? 'ended at the first failure' : `ended after ${failed} failures`);
        setTimeout(() => overdue.abort(), maxLingerMs).unref();
      }
      longestMs = Math.max(longestMs, wallMs);
      if (isTimeShort()) endWith(timeLimitEnding);
    },
    end,
    errors,
    fail(error) {
      errors.push(error);
      end('ended by an error');
    },
    why() {
      if (ending !== undefined) return ending;
      if (timeLimit.isReached) return timeLimitEnding;
      const endedEarly = findTermination(timeLimit.signal)?.message ?? 'ended early by the user';
      return { endedEarly, reachedTimeLimit: false };
    },
  };
}
