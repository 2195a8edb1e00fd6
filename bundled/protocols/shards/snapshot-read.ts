import type { Value } from '../../../core/protocol/protocol.ts';
import { callShard } from './call.ts';
import { shardOf } from './shard-of.ts';
import type { SnapshotRead, Operation, StepContext } from './state.ts';

/**
 * Reads a consistent snapshot of an operation's keys without locks or log entries (double collect).
 * It reads every key in two rounds and compares the versions. If they match, nothing changed
 * between the rounds, because a transaction's writes are locked from before its decision until they
 * are readable.
 */
export function startSnapshotRead(context: StepContext, operation: Operation): void {
  const keys = new Set(operation.steps.map(({ key }) => key));
  const read: SnapshotRead = { id: ++context.state.numbers, keys, before: null, now: new Map() };
  operation.snapshotRead = read;
  readAllKeys(context, operation, read);
}

function readAllKeys(
  context: StepContext,
  { id }: Operation,
  { id: readId, keys }: SnapshotRead,
): void {
  for (const key of keys) {
    const call = { kind: 'snapshot-read', operation: id, readId, key } as const;
    callShard(context, shardOf(key, context.state.settings.shards), { op: 'get', key }, call);
  }
}

/**
 * Records one key's value and version during a snapshot read, which reads all keys twice. Returns
 * `done` when the snapshot is complete, `changed` if the two rounds differ, and otherwise
 * `pending`.
 */
export function recordRead(
  context: StepContext,
  operation: Operation,
  {
    key,
    value,
    version,
  }: { readonly key: string; readonly value: Value; readonly version: number },
): 'done' | 'changed' | 'pending' {
  const { snapshotRead, steps, values, versions } = operation;
  if (snapshotRead === null) throw new Error('expected a snapshot read in progress, got none');
  const { keys, before, now } = snapshotRead;
  now.set(key, { value, version });
  if (now.size < keys.size) return 'pending';
  // A single key needs no second round.
  if (before === null && keys.size > 1) {
    operation.snapshotRead = { ...snapshotRead, before: now, now: new Map() };
    readAllKeys(context, operation, operation.snapshotRead);
    return 'pending';
  }
  operation.snapshotRead = null;
  const hasChanged = (each: string): boolean =>
    now.get(each)?.version !== before?.get(each)?.version;
  if (before !== null && [...keys].some(hasChanged)) return 'changed';
  for (const [place, step] of steps.entries()) {
    const { value = null, version = 0 } = now.get(step.key) ?? {};
    values[place] = value;
    versions[place] = version;
  }
  return 'done';
}
