import { isFaultEvent } from '../../core/history/event.ts';
import type { History } from '../../core/history/history.ts';

const maxLength = 300;
/** Errors that quote the ID of their request are all different. */
const maxKinds = 10_000;

/**
 * Returns the most frequent error of these operations, or null if there is none. Errors that differ
 * only in numbers, such as ports and times, count as the same.
 */
export function findMostCommonError(history: History, ops: ReadonlySet<string>): string | null {
  const found = new Map<string, { readonly text: string; count: number }>();
  for (const event of history.events()) {
    if (isFaultEvent(event) || !ops.has(event.op) || !event.error) continue;
    const kind = event.error.replaceAll(/\d+/g, '0');
    const same = found.get(kind) ?? { text: event.error, count: 0 };
    same.count += 1;
    if (found.size < maxKinds) found.set(kind, same);
  }
  const [first] = [...found.values()].sort((one, other) => other.count - one.count);
  if (first === undefined) return null;
  const { text } = first;
  return text.length > maxLength ? `${text.slice(0, maxLength)} …` : text;
}
