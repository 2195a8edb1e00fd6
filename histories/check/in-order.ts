import { OutOfOrder } from '../events/order/order-watch.ts';
import type { OpenedHistory } from './opened-history.ts';

/**
 * Returns the history in chronological order, scanning it and sorting it if necessary. A history in
 * dtest's own format is assumed to be in order.
 */
export function ensureOrdered(history: OpenedHistory): OpenedHistory {
  try {
    for (const _event of history.events()) if (history.format === 'dtest-jsonl') break;
    return history;
  } catch (error) {
    if (error instanceof OutOfOrder) return history.arranged();
    throw error;
  }
}
