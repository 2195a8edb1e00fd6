import type { Reply, Step, Value } from '../../../core/protocol/protocol.ts';
import {
  type KvCommand,
  type StateMachine,
  applyCommand,
  emptyMachine,
  maxSizeBytes,
} from '../kv/index.ts';
import { areLocked } from './locks.ts';
import { type PrepareAction, type TransactionOutcome, isPart } from './part.ts';
import { type ShardMachine, addPrepared, releasePrepared, createShardMachine } from './shard.ts';
import { restoreShard, snapshotShard } from './snapshot.ts';

const unsupported: Reply = { kind: 'refused', reason: 'unsupported' };
const full: Reply = { kind: 'refused', reason: 'overloaded' };

/**
 * The participant side of two-phase commit (Gray and Lamport 2004, §3). A response starts with a
 * status string, which distinguishes retryable conflicts from rejections by the key-value store,
 * which fail the whole transaction.
 */
export const shardMachine: StateMachine<ShardMachine> = {
  empty: () => createShardMachine(),
  apply,
  read(machine, key) {
    if (areLocked(machine.locks, [{ op: 'get', key }])) return statusReply('locked');
    return statusReply('read', machine.values.get(key) ?? null, versionOf(machine, key));
  },
  takeSnapshot: snapshotShard,
  restoreSnapshot: restoreShard,
};

function apply(machine: ShardMachine, index: number, command: KvCommand): Reply {
  if (!isPart(command)) return unsupported;
  const { part, steps } = command;
  switch (part.kind) {
    case 'alone': {
      const conflict = findConflict(machine, steps, part.versions);
      return conflict ?? withStatus('done', write(machine, index, steps));
    }
    case 'prepare':
      return prepare(machine, part, steps);
    case 'commit':
      return commit(machine, index, part.id);
    case 'end':
      return statusReply('ended', ...part.told.map((told) => applyOutcome(machine, index, told)));
  }
}

function applyOutcome(
  machine: ShardMachine,
  index: number,
  [id, outcome]: TransactionOutcome,
): string {
  switch (outcome) {
    case 'commit':
      commit(machine, index, id);
      return 'committed';
    case 'abort':
      if (machine.committed.has(id)) return 'committed';
      releasePrepared(machine, id);
      return 'aborted';
    case 'forget':
      machine.committed.delete(id);
      return 'forgotten';
  }
}

function prepare(machine: ShardMachine, part: PrepareAction, steps: readonly Step[]): Reply {
  const conflict = findConflict(machine, steps, part.versions);
  if (conflict !== null) return conflict;
  const { reply, growth } = dryRun(machine, steps);
  if (reply.kind !== 'ok') return reply;
  if (machine.sizeBytes + growth > maxSizeBytes) return full;
  addPrepared(machine, { ...part, steps, growth });
  return statusReply('prepared', ...(reply.value as readonly Value[]));
}

/**
 * Executes the steps on a copy. Their keys are locked from now on, so the commit will have the same
 * result.
 */
function dryRun(machine: ShardMachine, steps: readonly Step[]): { reply: Reply; growth: number } {
  const scratch = emptyMachine();
  for (const { key } of steps) {
    const value = machine.values.get(key);
    if (value !== undefined) applyCommand(scratch, 0, { op: 'set', key, value });
  }
  const before = scratch.sizeBytes;
  const reply = applyCommand(scratch, 0, { op: 'txn', steps });
  return { reply, growth: Math.max(0, scratch.sizeBytes - before) };
}

function commit(machine: ShardMachine, index: number, id: string): Reply {
  if (machine.committed.has(id)) return statusReply('committed');
  const prepared = releasePrepared(machine, id);
  if (prepared === undefined) return statusReply('gone');
  write(machine, index, prepared.steps);
  if (prepared.others.length > 0) machine.committed.set(id, prepared.others);
  return statusReply('committed');
}

function write(machine: ShardMachine, index: number, steps: readonly Step[]): Reply {
  const reply = applyCommand(machine, index, { op: 'txn', steps });
  if (reply.kind !== 'ok') return reply;
  for (const { op, key } of steps) {
    if (op === 'get') continue;
    if (machine.values.has(key)) machine.versions.set(key, index);
    else if (machine.versions.delete(key)) machine.lastDeletion = index;
  }
  return reply;
}

/** Returns the response for a lock conflict or a version mismatch, or null if there is neither. */
function findConflict(
  machine: ShardMachine,
  steps: readonly Step[],
  versions: readonly number[] = [],
): Reply | null {
  if (areLocked(machine.locks, steps)) return statusReply('locked');
  const hasChanged = versions.some(
    (version, at) => version !== versionOf(machine, steps[at]?.key ?? ''),
  );
  return hasChanged ? statusReply('changed') : null;
}

function versionOf({ versions, lastDeletion }: ShardMachine, key: string): number {
  return versions.get(key) ?? lastDeletion;
}

function withStatus(status: string, reply: Reply): Reply {
  return reply.kind === 'ok' ? statusReply(status, ...(reply.value as readonly Value[])) : reply;
}

function statusReply(status: string, ...values: readonly Value[]): Reply {
  return { kind: 'ok', value: [status, ...values] };
}
