import type { Key, OpEvent } from '../../core/history/event.ts';
import { hasMicroOperations, isBlindUpdate, listReads, listWrites } from './accesses.ts';

/** Tracks the keys whose writes no check can verify, because no successful operation read them. */
export interface UnreadKeys {
  take(event: OpEvent): void;
  /** A note that names these keys; empty if there are none. */
  describe(): readonly string[];
}

/** Later keys are ignored, so that a streamed check keeps its bounded memory. */
const maxTrackedKeys = 100_000;
const maxNamedKeys = 10;

/** Creates a tracker of the keys that were updated successfully but never read. */
export function trackUnreadKeys(): UnreadKeys {
  const wasRead = new Map<Key, boolean>();
  let isIncomplete = false;

  const record = (key: Key | undefined, isRead: boolean): void => {
    if (key === undefined) return;
    const known = wasRead.get(key);
    if (known === true || known === isRead) return;
    if (known !== undefined || wasRead.size < maxTrackedKeys) wasRead.set(key, isRead);
    else isIncomplete = true;
  };

  return {
    take(event) {
      if (event.phase !== 'ok') return;
      if (!hasMicroOperations(event)) {
        if (wasRead.get(event.key ?? '') !== true) record(event.key, !isBlindUpdate(event.op));
        return;
      }
      for (const { key } of listWrites(event)) record(key, false);
      for (const { key } of listReads(event)) record(key, true);
    },
    describe() {
      const unread = [...wasRead.keys()].filter((key) => wasRead.get(key) === false);
      if (unread.length === 0) return [];
      const names = unread.slice(0, maxNamedKeys).map((key) => JSON.stringify(key));
      if (unread.length > maxNamedKeys) names.push('…');
      const subject = unread.length === 1 ? '1 key was' : `${unread.length} keys were`;
      return [
        `${isIncomplete ? 'at least ' : ''}${subject} written but never read, so lost writes would go unnoticed: ${names.join(', ')}`,
      ];
    },
  };
}
