import type { Clock } from '../../core/time/clock.ts';
import type { Key, Op, Outcome } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import type { Client } from '../../core/system/system.ts';
import {
  type LockRecord,
  createHeldRecord,
  isHeld,
  createReleasedRecord,
  tokenOf,
} from './lock-record.ts';

/** The operations that these locks add to a system. */
export const lockOperations = ['acquire', 'release', 'guarded-write', 'renew-lease'] as const;

/** A lock record that a client observed while another held the lock, and when it first saw it. */
interface Observation {
  readonly record: LockRecord;
  readonly sinceNs: number;
}

interface Lock {
  readonly client: Client;
  readonly clock: Clock;
  readonly rules: LockRules;
  readonly nextStallMs: () => number;
  readonly observations: Map<Key, Observation>;
}

/** The decisions of the lock protocol. Planted bugs override individual rules. */
export interface LockRules {
  /** Whether the lease timer restarts, given the current and the previously observed record. */
  restartsLease(record: LockRecord, seen: LockRecord): boolean;
  /** Whether a lock that has been unchanged for this long may be taken over. */
  isExpired(unchangedMs: number, leaseMs: number): boolean;
  /** Replaces the record of a holder whose lease has expired. */
  takeOver(
    client: Client,
    key: Key,
    change: readonly [from: LockRecord, to: LockRecord],
  ): Promise<Outcome>;
  /** The record that a release with this token expects to find. */
  expectedRecord(client: Client, key: Key, token: number): Promise<LockRecord> | LockRecord;
  /** The record after the holder of this token has released the lock. */
  freedBy(token: number): LockRecord;
  /** Whether the protected resource accepts this token, given the highest that has written. */
  mayWrite(token: number, highest: number): boolean;
}

export const lockRules: LockRules = {
  restartsLease: (record, seen) => record !== seen,
  isExpired: (unchangedMs, leaseMs) => unchangedMs > leaseMs,
  takeOver: (client, key, change) => client.invoke({ op: 'cas', key, value: change }),
  expectedRecord: (_client, _key, token) => createHeldRecord(token),
  freedBy: createReleasedRecord,
  mayWrite: (token, highest) => token >= highest,
};

/**
 * Implements locks with leases and fencing tokens on a register's `read` and `cas`, like Kubernetes
 * leader election. A client that finds a lock held takes it over once it has been unchanged for a
 * whole lease by that client's clock. This needs no synchronized clocks, and a dead holder cannot
 * keep the lock forever.
 *
 * The protected resource is a second register, which holds the token of the last writer and rejects
 * lower ones (Kleppmann, "How to do distributed locking", 2016).
 */
export function createLockClient(
  client: Client,
  clock: Clock,
  rules = lockRules,
  nextStallMs = (): number => 0,
): Client {
  const lock: Lock = { client, clock, rules, nextStallMs, observations: new Map() };
  return {
    invoke(op) {
      switch (op.op) {
        case 'acquire':
          return acquire(lock, op);
        case 'release':
          return release(lock, op);
        case 'guarded-write':
          return guardedWrite(lock, op);
        case 'renew-lease':
          return renew(lock, op);
        default:
          return client.invoke(op);
      }
    },
    [Symbol.asyncDispose]: () => client[Symbol.asyncDispose](),
  };
}

async function acquire(lock: Lock, { key = 0, value }: Op): Promise<Outcome> {
  const found = await readNumber(lock, key);
  if (typeof found !== 'number') return found;
  if (isHeld(found) && !hasExpired(lock, key, found, getLeaseMs(value))) {
    return mismatch(`held with token ${tokenOf(found)}`);
  }
  const token = tokenOf(found) + 1;
  const stallMs = lock.nextStallMs();
  if (stallMs > 0) await lock.clock.sleep(stallMs);
  const outcome = isHeld(found)
    ? await lock.rules.takeOver(lock.client, key, [found, createHeldRecord(token)])
    : await swap(lock, key, found, createHeldRecord(token));
  return outcome.phase === 'ok' ? { ...outcome, value: token } : outcome;
}

/** Whether a whole lease has passed since this client first observed this record. */
function hasExpired(
  { clock, rules, observations }: Lock,
  key: Key,
  record: LockRecord,
  leaseMs: number,
): boolean {
  const observation = observations.get(key);
  if (observation !== undefined && !rules.restartsLease(record, observation.record)) {
    return rules.isExpired((clock.nowNs() - observation.sinceNs) / 1e6, leaseMs);
  }
  observations.set(key, { record, sinceNs: clock.nowNs() });
  return false;
}

/** Renews with the next token, because waiting clients must see the record change. */
async function renew(lock: Lock, { key = 0, value }: Op): Promise<Outcome> {
  const token = getToken(value);
  const outcome = await swap(lock, key, createHeldRecord(token), createHeldRecord(token + 1));
  return outcome.phase === 'ok' ? { ...outcome, value: token + 1 } : outcome;
}

async function release(lock: Lock, { key = 0, value }: Op): Promise<Outcome> {
  const record = await lock.rules.expectedRecord(lock.client, key, Number(value));
  const outcome = await swap(lock, key, record, lock.rules.freedBy(tokenOf(record)));
  return outcome.phase === 'ok' ? { phase: 'ok', value } : outcome;
}

async function guardedWrite(lock: Lock, { key = 0, value }: Op): Promise<Outcome> {
  const token = getToken(value);
  const resource = resourceKey(key);
  const highest = await readNumber(lock, resource);
  if (typeof highest !== 'number') return highest;
  if (!lock.rules.mayWrite(token, highest)) return mismatch(`token ${highest} has written`);
  if (highest === token) return { phase: 'ok', value };
  const stallMs = lock.nextStallMs();
  if (stallMs > 0) await lock.clock.sleep(stallMs);
  const outcome = await swap(lock, resource, highest, token);
  return outcome.phase === 'ok' ? { phase: 'ok', value } : outcome;
}

/**
 * Returns the key of the protected resource. Workloads use keys from 0 up, so negative ones are
 * free.
 */
function resourceKey(key: Key): Key {
  return typeof key === 'number' ? -1 - key : `${key}-resource`;
}

/**
 * Reads a number, with 0 for a missing key. Returns an outcome instead if the read fails or finds
 * another type.
 */
async function readNumber({ client }: Lock, key: Key): Promise<number | Outcome> {
  const outcome = await client.invoke({ op: 'read', key, value: null });
  if (outcome.phase !== 'ok') return outcome;
  const found = outcome.value ?? 0;
  if (Number.isSafeInteger(found)) return Number(found);
  const error = `expected a number at ${key}, got ${JSON.stringify(found)}`;
  return { phase: 'fail', reason: 'refused', error };
}

/** Compare-and-set, where 0 stands for a missing key, which all systems compare as `null`. */
function swap({ client }: Lock, key: Key, from: number, to: number): Promise<Outcome> {
  return client.invoke({ op: 'cas', key, value: [from === 0 ? null : from, to] });
}

function mismatch(error: string): Outcome {
  return { phase: 'fail', reason: 'mismatch', error };
}

function getLeaseMs(value: Json): number {
  return Number((value as { readonly leaseMs?: number } | null)?.leaseMs);
}

function getToken(value: Json): number {
  return Number((value as { readonly token?: number } | null)?.token);
}
