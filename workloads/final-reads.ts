import { type Key, type OpEvent, isFaultEvent } from '../core/history/event.ts';
import type { History } from '../core/history/history.ts';
import type { Json } from '../core/json.ts';
import type { KeyRead } from '../core/workload/workload.ts';

type WrittenKey = Omit<KeyRead, 'op'>;

const certainty: Readonly<Record<KeyRead['written'], number>> = { fail: 0, info: 1, ok: 2 };

/** Lists the keys of all operations, in the order of their first use. */
export function listUsedKeys(history: History): readonly Key[] {
  const keys = new Set<Key>();
  for (const event of history.events()) {
    if (!isFaultEvent(event) && event.key !== undefined) keys.add(event.key);
  }
  return [...keys];
}

/** Lists the keys that clients tried to write, most recently written first. */
export function listWrittenKeys(
  history: History,
  keysWrittenBy: (event: OpEvent) => readonly Key[],
): readonly WrittenKey[] {
  const keys = new Map<Key, KeyRead['written']>();
  for (const event of history.events()) {
    if (isFaultEvent(event) || event.phase === 'invoke') continue;
    for (const key of keysWrittenBy(event)) {
      const before = keys.get(key) ?? 'fail';
      // A map keeps insertion order, so this moves the key to the end.
      keys.delete(key);
      keys.set(key, certainty[event.phase] > certainty[before] ? event.phase : before);
    }
  }
  return [...keys].map(([key, written]) => ({ key, written })).reverse();
}

/**
 * Lists the final reads of a run: each operation in `reads`, for every key that any other operation
 * targeted, most recently written first.
 */
export function listKeyReads(
  history: History,
  reads: readonly string[] = ['read'],
): readonly KeyRead[] {
  const keys = listWrittenKeys(history, ({ op, key }) =>
    key === undefined || reads.includes(op) ? [] : [key],
  );
  return keys.flatMap((written) =>
    reads.map((op) => ({ ...written, op: { op, key: written.key, value: null } })),
  );
}

/** Lists read-only transactions that cover every written key, in aligned groups of `groupSize` keys. */
export function listTransactionReads(history: History, groupSize = 1): readonly KeyRead[] {
  const groups = listWrittenKeys(history, ({ value }) =>
    (Array.isArray(value) ? (value as readonly (readonly [string, number, Json])[]) : [])
      .filter(([action]) => action !== 'r')
      .map(([, key]) => key - (key % groupSize)),
  );
  return groups.map((group) => {
    const value = Array.from({ length: groupSize }, (_, at) => ['r', Number(group.key) + at, null]);
    return { ...group, op: { op: 'txn', value } };
  });
}
