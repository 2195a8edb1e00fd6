import { type HistoryEvent, isFaultEvent } from '../../core/event.ts';
import type { EventTransform } from './keyed.ts';

/**
 * Converts the increments of a counter to additions, of 1 unless they have an amount. If they return
 * numbers, those are the new sums. Returns null unless the history has only increments and reads.
 */
export function createIncrementConverter(
  beginning: readonly HistoryEvent[],
): EventTransform | null {
  const events = beginning.filter((event) => !isFaultEvent(event));
  const isOther = ({ op }: { readonly op: string }): boolean => op !== 'get' && op !== 'read';
  const increments = events.filter(isOther);
  if (increments.length === 0 || increments.some(({ op }) => op !== 'increment')) return null;
  const amounts = new Map<number, unknown>();
  const returnsSums = increments.some(({ process, phase, value }) => {
    if (phase === 'invoke') amounts.set(process, value);
    return phase === 'ok' && typeof value === 'number' && value !== amounts.get(process);
  });
  return (event) => {
    if (event.op !== 'increment') return event.op === 'get' ? { ...event, op: 'read' } : event;
    const value = event.phase === 'invoke' ? (event.value ?? 1) : event.value;
    return { ...event, op: returnsSums ? 'add-and-get' : 'add', value };
  };
}
