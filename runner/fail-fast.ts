import type { Checker, CheckStream } from '../core/checker.ts';
import type { HistoryEvent } from '../core/event.ts';

/** Checks a run while it is in progress, in order to end it at the first violation. */
export interface LiveCheck {
  /** Receives every event as it is recorded. */
  readonly see: (event: HistoryEvent) => void;
  /** Aborted, with the verdict as its reason, once the history can no longer become valid. */
  readonly violated: AbortSignal;
}

/**
 * The step budget of the whole live check. It runs between operations, so a hard history must not
 * delay the load for long. The final check has a separate budget.
 */
const maxSteps = 2_000_000;

/**
 * Starts checking events as they are recorded, and aborts the `violated` signal with the verdict at
 * the first violation. Throws if the checker needs the whole history.
 */
export function startLiveCheck(checker: Checker): LiveCheck {
  let stream: CheckStream | null = openStream(checker);
  const violation = new AbortController();
  return {
    violated: violation.signal,
    see(event) {
      const verdict = stream?.next(event) ?? null;
      if (verdict === null) return;
      stream = null;
      violation.abort(verdict);
    },
  };
}

/** Returns a live check that does nothing, for a run without `--fail-fast`. */
export function skipLiveCheck(): LiveCheck {
  return {
    see: () => undefined,
    violated: new AbortController().signal,
  };
}

function openStream(checker: Checker): CheckStream {
  const stream = checker.stream?.({ maxSteps });
  if (stream !== undefined) return stream;
  throw new Error(`the checker "${checker.name}" needs the whole history; leave out --fail-fast`);
}
