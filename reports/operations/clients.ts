import { findMax } from '../../core/collections/arrays.ts';
import { isFaultEvent } from '../../core/history/event.ts';
import type { History } from '../../core/history/history.ts';

/**
 * Infers the number of concurrent clients of a history without a plan. As in Jepsen, after an
 * indeterminate operation a client continues with its process number increased by the concurrency.
 * If the history does not fit that rule, every process counts as a separate client.
 */
export function inferConcurrency(history: History): number {
  let maxProcess = 0;
  const first = new Set<number>();
  let hasUnknown = false;
  for (const event of history.events()) {
    if (isFaultEvent(event)) continue;
    maxProcess = Math.max(maxProcess, event.process);
    if (event.phase === 'info') hasUnknown = true;
    if (event.phase === 'invoke' && !hasUnknown) first.add(event.process);
  }
  const guess = first.size === 0 ? 0 : findMax([...first]) + 1;
  return guess > 0 && fitsConcurrency(history, guess) ? guess : maxProcess + 1;
}

/** Returns whether, with this many clients, none has two operations in flight at once. */
function fitsConcurrency(history: History, clients: number): boolean {
  const busy = new Map<number, number>();
  for (const event of history.events()) {
    if (isFaultEvent(event)) continue;
    const client = event.process % clients;
    if (event.phase !== 'invoke') busy.delete(client);
    else if (busy.has(client)) return false;
    else busy.set(client, event.process);
  }
  return true;
}
