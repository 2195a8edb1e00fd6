import { type HistoryEvent, isFaultEvent } from '../../core/event.ts';
import { parseSum } from '../../checkers/models/value.ts';
import type { EventTransform } from './keyed.ts';

/**
 * Gives increments the amount 1 unless they have one. If they return numbers, those are the new sums. In a
 * history of only increments and reads, they become the additions of a counter. Returns null without increments.
 */
export function createIncrementConverter(
  beginning: readonly HistoryEvent[],
): EventTransform | null {
  const events = beginning.filter((event) => !isFaultEvent(event));
  const increments = events.filter(({ op }) => op === 'increment');
  if (increments.length === 0) return null;
  const isCounter = events.every(({ op }) => op === 'increment' || op === 'get' || op === 'read');
  const amounts = new Map<number, unknown>();
  const returnsSums = increments.some(({ process, phase, value }) => {
    if (phase === 'invoke') amounts.set(process, value);
    const isSum = typeof value === 'number' || (!isCounter && parseSum(value) !== null);
    return phase === 'ok' && isSum && value !== amounts.get(process);
  });
  return (event) => {
    if (event.op !== 'increment')
      return isCounter && event.op === 'get' ? { ...event, op: 'read' } : event;
    const value = event.phase === 'invoke' ? (event.value ?? 1) : event.value;
    if (!isCounter) return { ...event, value: event.phase === 'ok' && !returnsSums ? null : value };
    return { ...event, op: returnsSums ? 'add-and-get' : 'add', value };
  };
}
