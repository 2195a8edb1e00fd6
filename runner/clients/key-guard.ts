import type { Op, Outcome } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import type { Client } from '../../core/system/system.ts';
import { precheckedKeys } from './unused-keys.ts';

/** Sends an operation, unless one of its keys holds data that this run did not write. */
export type GuardedSend = (client: Client, op: Op) => Promise<Outcome>;

/**
 * Reads also check this many keys beyond those in use. During a fault, a node may acknowledge an
 * update of a new key although it cannot serve the read that must precede it.
 */
const keysAhead = 20;

/**
 * Creates a send function that keeps a run from overwriting existing data. A long run reaches keys
 * that were not checked before it began, so each of them is read once before its first operation.
 * `firstKey` is the start of the run's keys.
 */
export function createKeyGuard(firstKey: number, isUnused: (value: Json) => boolean): GuardedSend {
  const checks = new Map<number, Promise<Outcome | null>>();
  const checkOnce = async (client: Client, key: number): Promise<Outcome | null> => {
    // All clients of a key share one read: a second read might find what the first client wrote.
    const check = checks.get(key) ?? checkKeyIsFree(client, key, isUnused);
    checks.set(key, check);
    const refusal = await check;
    if (refusal !== null && isUndecided(refusal) && checks.get(key) === check) checks.delete(key);
    return refusal;
  };
  let maxKey = firstKey;
  let nextKey = firstKey + precheckedKeys;
  return async (client, op) => {
    for (const key of listKeys(op, firstKey)) {
      maxKey = Math.max(maxKey, key);
      if (key < firstKey + precheckedKeys) continue;
      const refusal = await checkOnce(client, key);
      if (refusal !== null) return refusal;
    }
    nextKey = Math.max(nextKey, maxKey + 1);
    if (op.op === 'read' && nextKey <= maxKey + keysAhead) {
      const refusal = await checkOnce(client, nextKey++);
      if (refusal !== null && isUndecided(refusal)) return refusal;
    }
    return client.invoke(op);
  };
}

/** Lists an operation's keys. A transaction names them in its value, relative to `firstKey`. */
function listKeys({ op, key, value }: Op, firstKey: number): readonly number[] {
  if (op === 'txn') return (value as readonly Json[][]).map(([, own]) => firstKey + Number(own));
  if (op === 'open-accounts') {
    return Object.keys(value as object).map((account) => firstKey + Number(account));
  }
  return typeof key === 'number' ? [key] : [];
}

/** Resolves with why the operation must not be sent, or with null. */
async function checkKeyIsFree(
  client: Client,
  key: number,
  isUnused: (value: Json) => boolean,
): Promise<Outcome | null> {
  const found = await client
    .invoke({ op: 'read', key, value: null })
    .catch((error: unknown) => ({ phase: 'fail', error: String(error) }) as const);
  if (found.phase !== 'ok') {
    const error = `not sent, since it is unknown whether key ${key} is in use: ${found.error}`;
    return { phase: 'fail', reason: 'unreachable', error };
  }
  if (isUnused(found.value)) return null;
  const error = `not sent, since key ${key} holds what this run did not write`;
  return { phase: 'fail', reason: 'refused', error };
}

/** Whether the next client may repeat the read: nothing has been sent to the key yet. */
function isUndecided(refusal: Outcome): boolean {
  return refusal.phase === 'fail' && refusal.reason === 'unreachable';
}
