import { findClientError } from '../../core/history/client-errors.ts';
import { isFaultEvent } from '../../core/history/event.ts';
import type { History } from '../../core/history/history.ts';
import type { ObservedOutage } from '../findings/observation.ts';

/**
 * Returns the error of the client's own code that makes the cluster seem to be out of service, if
 * there is one. An error that the client got over does not count, such as one at an unusual response
 * during a fault. A deadlock shows in the stacks of a node, whatever the client does.
 */
export function findLastingClientError(
  { seen, summary, standstill }: ObservedOutage,
  history: History,
): string | undefined {
  if ('isDeadlock' in seen && seen.isDeadlock) return undefined;
  if (standstill !== undefined) return findClientError(standstill.responses[0]?.error ?? '');
  // The final checks are not in the history, and quote their last error.
  return [...listLastErrors(history), summary].flatMap((text) => findClientError(text) ?? [])[0];
}

/** Lists the error of the last operation of each kind on each node, if it failed. */
function listLastErrors(history: History): string[] {
  const errors = new Map<string, string>();
  for (const event of history.events()) {
    if (!isFaultEvent(event) && event.phase !== 'invoke')
      errors.set(`${event.node} ${event.op}`, event.error ?? '');
  }
  return [...errors.values()];
}
