import { type HistoryEvent, isFaultEvent } from '../../core/history/event.ts';
import { asObject, emptyStore, getNumber } from './etcd-store.ts';

/**
 * The `etcd` model starts empty, as etcd's robustness tests do. Returns a sentence if the history
 * shows that the store did not, and otherwise null. That is so if even the first response has a
 * revision that the requests before it cannot have reached, and no later response contradicts it.
 */
export function describeNonEmptyStart(events: Iterable<HistoryEvent>): string | null {
  let reachable = emptyStore.revision;
  let lowest = Infinity;
  for (const event of events) {
    if (isFaultEvent(event)) continue;
    const fields = asObject(event.value);
    const revision = event.phase === 'ok' ? getNumber(fields, 'Revision') : 0;
    if (revision > 0) lowest = Math.min(lowest, revision);
    const mayUpdate = fields.Type === 'txn' || fields.Type === 'leaseRevoke';
    if (event.phase === 'invoke' && mayUpdate && lowest === Infinity) reachable++;
  }
  if (lowest === Infinity || lowest <= reachable) return null;
  return `expected an etcd that is empty when the history begins, got revision ${lowest} when it could be at most ${reachable}; record the history on a new cluster`;
}
