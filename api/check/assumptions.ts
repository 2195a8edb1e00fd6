// A history records neither the initial value of a register nor whether a read of nil means "empty".
// A violation that depends on either assumption must say so, even if its evidence is not wanted.
import { type HistoryEvent, type Key, isFaultEvent } from '../../core/event.ts';
import type { Json } from '../../core/json.ts';
import { inferFirstValues } from './first-values.ts';

/**
 * Returns false if neither an inferred initial value nor `--nil-reads unknown` can explain a
 * violation in a history of registers. This costs much less than the evidence. `init` is `--init`.
 *
 * An operation is early if it began before any operation on its key returned with a value. Only
 * an early operation can reveal an initial value. If the registers start empty, an early read of nil
 * can be linearized first, so it causes no violation.
 */
export function mayDependOnAssumption(
  events: Iterable<HistoryEvent>,
  init: Json | undefined,
): boolean {
  const startsEmpty = init === undefined || init === null;
  const keysWithValue = new Set<Key | undefined>();
  const earlyProcesses = new Set<number>();
  let hasEarlyObservation = false;
  for (const event of events) {
    if (isFaultEvent(event)) continue;
    const { process, phase, op, key, value } = event;
    if (phase === 'invoke') {
      if (!keysWithValue.has(key)) earlyProcesses.add(process);
      continue;
    }
    const isEarly = earlyProcesses.size > 0 && earlyProcesses.delete(process);
    if (phase !== 'ok') continue;
    if (op === 'read' && value === null) {
      if (!isEarly || !startsEmpty) return true;
    } else if (isEarly) {
      keysWithValue.add(key);
      hasEarlyObservation ||= op !== 'write' && op !== 'put';
    }
  }
  if (init !== undefined || !hasEarlyObservation) return false;
  return inferFirstValues({ events: () => events }).values.length > 0;
}
