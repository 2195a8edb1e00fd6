import type { Checker } from '../core/checker.ts';
import type { HistoryEvent } from '../core/event.ts';

/**
 * The step budget of the whole live check. It runs between operations, so a hard history must not
 * delay the load for long. The final check has a separate budget.
 */
const maxSteps = 2_000_000;

/**
 * Returns a function that checks events as they are recorded, and returns true once the history can
 * no longer become valid. Throws if the checker needs the whole history.
 */
export function startLiveCheck(checker: Checker): (event: HistoryEvent) => boolean {
  const stream = checker.stream?.({ maxSteps });
  if (stream === undefined) {
    throw new Error(`the checker "${checker.name}" needs the whole history; leave out --fail-fast`);
  }
  let isViolated = false;
  return (event) => (isViolated ||= stream.next(event) !== null);
}
