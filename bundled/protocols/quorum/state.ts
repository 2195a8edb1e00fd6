import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Effect } from '../../../core/protocol/protocol.ts';
import type { Cell } from '../cell.ts';
import type { QuorumMessage, BatchItem } from './messages.ts';
import type { QuorumSettings } from './settings.ts';
import type { CellRecord } from '../cell-records.ts';

/**
 * Total size of keys and values at which writes are rejected. The other stores have the same
 * capacity.
 */
export const maxBytes = 2 ** 28;

/** The state of one node, in its roles as replica and as coordinator. */
export interface QuorumState {
  readonly self: NodeId;
  readonly others: readonly NodeId[];
  readonly settings: QuorumSettings;
  /**
   * Identifies this incarnation, to distinguish its responses and timestamps from those of earlier
   * ones.
   */
  readonly life: string;
  readonly held: Map<string, StoredEntry>;
  /** Number of changes to `held`. */
  changes: number;
  heldBytes: number;
  /** The highest timestamp counter that this incarnation has assigned, for any key. */
  lastCount: number;
  /** Pending client operations by request id, in order of arrival. */
  readonly operations: Map<number, Operation>;
  /** The earliest time at which an operation may need a retry or time out. */
  timeoutScanAtMs: number;
  /** Messages to send at the next flush. */
  readonly outbox: Outbox;
  /** Records to write at the next flush. */
  unwritten: CellRecord[];
  /**
   * Number of persist effects issued by this incarnation; `durable` is the latest that has
   * completed.
   */
  persists: number;
  durable: number;
  /** Operations waiting for the local disk, in persist order. */
  readonly ownStores: PendingLocalStore[];
  /** The amount written since the last snapshot. */
  readonly sinceSnapshot: { entries: number; bytes: number };
  readonly counters: QuorumCounters;
}

/** A replica's entry for one key. */
export interface StoredEntry {
  readonly cell: Cell;
  /** The persist that makes it durable, or 0 if it was recovered from disk. */
  readonly persist: number;
  /**
   * Whether it is known to be durable on a write quorum, so that readers can skip the write-back.
   */
  readonly isSettled: boolean;
}

/** A client read or write that this node coordinates. */
export interface Operation {
  readonly id: number;
  readonly key: string;
  /** The value to write, null for a delete, or undefined for a read. */
  readonly write: string | null | undefined;
  readonly begunMs: number;
  readonly deadlineMs: number;
  retryAtMs: number;
  phase: 'asking' | 'storing';
  /** The newest version queried, and later the version to store. */
  cell: Cell;
  isSettled: boolean;
  /** Nodes that have responded in this phase. */
  heard: NodeId[];
  /** In the query phase, the responders on which the newest version is durable. */
  holders: NodeId[];
}

export interface PendingLocalStore {
  readonly persist: number;
  readonly id: number;
}

export interface Outbox {
  /** Messages that do not depend on this node's disk. */
  readonly atOnce: Map<NodeId, BatchItem[]>;
  /** Messages that wait until the pending writes are durable. */
  readonly afterDisk: Map<NodeId, BatchItem[]>;
}

export interface QuorumCounters {
  reads: number;
  /** Reads that needed a write-back. */
  writeBacks: number;
  writes: number;
  resends: number;
  requestsOverloaded: number;
  requestsTimedOut: number;
  snapshotsTaken: number;
}

export type QuorumEffect = Effect<QuorumMessage>;

/** The context of one call of `step`. */
export interface StepContext {
  readonly state: QuorumState;
  readonly nowMs: number;
  readonly effects: QuorumEffect[];
}
