import type { Step } from '../../../core/protocol/protocol.ts';
import { type KvMachine, emptyMachine } from '../kv/index.ts';
import { type Locks, lock, unlock } from './locks.ts';
import type { PrepareAction } from './part.ts';

/** The replicated state of a shard: its keys and its cross-shard transactions. */
export interface ShardMachine extends KvMachine {
  /** Prepared parts, in the order in which they were prepared. */
  readonly prepared: Map<string, PreparedPart>;
  /**
   * Commit records of transactions whose home is this shard, with the shards that may not know the
   * outcome. A transaction that is neither here nor prepared is aborted or finished, so aborts need
   * no record (presumed abort).
   */
  readonly committed: Map<string, readonly number[]>;
  /** Derived from `prepared`. */
  readonly locks: Locks;
  /** The log index of the last write of each existing key. */
  readonly versions: Map<string, number>;
  /** The log index of the last deletion, which is the version of all absent keys. */
  lastDeletion: number;
}

export interface PreparedPart extends PrepareAction {
  readonly steps: readonly Step[];
  /** Bytes reserved for the growth of the data on commit. */
  readonly growth: number;
}

/** Creates a shard's state machine: a key-value store with the state of two-phase commit. */
export function createShardMachine(machine: KvMachine = emptyMachine()): ShardMachine {
  return {
    ...machine,
    prepared: new Map(),
    committed: new Map(),
    locks: new Map(),
    versions: new Map(),
    lastDeletion: 0,
  };
}

/** Records a prepared transaction on a shard and locks its keys. */
export function addPrepared(machine: ShardMachine, prepared: PreparedPart): void {
  machine.prepared.set(prepared.id, prepared);
  machine.sizeBytes += prepared.growth;
  lock(machine.locks, prepared.id, prepared.steps);
}

/**
 * Removes a prepared transaction from a shard, and releases its locks and reserved space. Returns
 * it, or undefined if it was not prepared there.
 */
export function releasePrepared(machine: ShardMachine, id: string): PreparedPart | undefined {
  const prepared = machine.prepared.get(id);
  if (prepared === undefined) return undefined;
  machine.prepared.delete(id);
  machine.sizeBytes -= prepared.growth;
  unlock(machine.locks, id, prepared.steps);
  return prepared;
}
