import type { Durable } from '../../../core/protocol/protocol.ts';
import { isDrain } from './is-message.ts';
import type { AddRequest, Drain } from './messages.ts';

/** The data and deduplication state of a backend. */
export interface BackendData {
  /** The concatenated values of each key. */
  readonly held: Map<string, string>;
  /** Executed requests, by balancer incarnation. */
  readonly done: Map<string, ExecutedRequests>;
  count: number;
  bytes: number;
}

/** The executed requests of one balancer that it may still resend. */
interface ExecutedRequests {
  oldest: number;
  ids: Set<number>;
}

/** A log record: an executed request or a drain configuration. */
export type BackendRecord =
  | readonly [life: string, id: number, key: string, value: string]
  | readonly [drain: Drain];

/**
 * Applies an append to the backend's data at most once. Returns `new` if it was applied, `done` for
 * a duplicate, and `late`, without applying it, if the balancer no longer waits for it.
 */
export function executeOnce(
  work: BackendData,
  { life, id, oldest, key, value }: Omit<AddRequest, 'kind'>,
): 'new' | 'done' | 'late' {
  const done = work.done.get(life) ?? { oldest: 0, ids: new Set() };
  work.done.set(life, done);
  done.oldest = Math.max(done.oldest, oldest);
  if (id < done.oldest) return 'late';
  if (done.ids.has(id)) return 'done';
  done.ids.add(id);
  work.held.set(key, (work.held.get(key) ?? '') + value);
  work.count += 1;
  work.bytes += key.length + value.length;
  return 'new';
}

interface Snapshot {
  readonly held: readonly (readonly [string, string])[];
  readonly done: readonly (readonly [life: string, oldest: number, ids: readonly number[]])[];
  readonly count: number;
  readonly drain: Drain;
}

/** Creates a snapshot that replaces the log, and drops the ids that can no longer be resent. */
export function createSnapshot(work: BackendData, drain: Drain): Snapshot {
  for (const done of work.done.values()) {
    done.ids = new Set([...done.ids].filter((id) => id >= done.oldest));
  }
  const done = [...work.done].map(([life, { oldest, ids }]) => [life, oldest, [...ids]] as const);
  return { held: [...work.held], done, count: work.count, drain };
}

/** Restores the state from disk. Throws on data that this protocol cannot have written. */
export function recover({ snapshot, records }: Durable): {
  readonly work: BackendData;
  readonly drain: Drain;
} {
  const kept = snapshot === undefined ? empty : parseSnapshot(snapshot);
  const done = kept.done.map(
    ([life, oldest, ids]) => [life, { oldest, ids: new Set(ids) }] as const,
  );
  const bytes = kept.held.reduce((sum, [key, value]) => sum + key.length + value.length, 0);
  const work: BackendData = {
    held: new Map(kept.held),
    done: new Map(done),
    count: kept.count,
    bytes,
  };
  let { drain } = kept;
  for (const record of records) {
    const [first, id, key, value] = parseRecord(record);
    if (typeof first !== 'string') drain = first;
    else
      executeOnce(work, {
        life: first,
        id: id ?? 0,
        key: key ?? '',
        value: value ?? '',
        oldest: 0,
      });
  }
  return { work, drain };
}

const empty: Snapshot = { held: [], done: [], count: 0, drain: { number: 0, by: '', nodes: [] } };

function parseSnapshot(value: unknown): Snapshot {
  const { held, done, count, drain } = (value ?? {}) as Partial<Snapshot>;
  if (Array.isArray(held) && Array.isArray(done) && typeof count === 'number' && isDrain(drain)) {
    return value as Snapshot;
  }
  throw new Error(`expected a snapshot of the balancer's, got ${JSON.stringify(value)}`);
}

function parseRecord(record: unknown): BackendRecord {
  const [first, id, key, value] = Array.isArray(record) ? (record as unknown[]) : [];
  const isWork = typeof first === 'string' && typeof id === 'number';
  if (isDrain(first) || (isWork && typeof key === 'string' && typeof value === 'string')) {
    return record as BackendRecord;
  }
  throw new Error(
    `expected a record of the balancer's, [life, id, key, value], got ${JSON.stringify(record)}`,
  );
}
