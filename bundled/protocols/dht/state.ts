import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Effect } from '../../../core/protocol/protocol.ts';
import type { ValuesOf } from '../../../core/options/settings.ts';
import type { Cell } from '../cell.ts';
import type { DhtMessage } from './messages.ts';
import type { Overlay } from './overlay.ts';
import type { dhtSettings } from './settings.ts';

/** Total size of keys and values at which writes are rejected. */
export const maxBytes = 2 ** 28;

/** The state of one node. `overlay` is its routing state. */
export interface DhtState<Inner> {
  readonly self: NodeId;
  readonly nodes: readonly NodeId[];
  readonly settings: ValuesOf<typeof dhtSettings>;
  /** Identifies this incarnation in the timestamps of its writes. */
  readonly life: string;
  readonly overlay: Inner;
  readonly held: Map<string, StoredEntry>;
  heldBytes: number;
  /** Number of stored keys that await replication. */
  unplaced: number;
  /** The earliest time at which a key may be due for replication. */
  placeAtMs: number;
  readonly operations: Map<number, Operation>;
  /** Maps client request ids to operation numbers. */
  readonly clients: Map<number, number>;
  /** The membership change in progress. */
  membershipChange: MembershipChange | null;
  /** The last number assigned to an operation or membership change. */
  numbers: number;
  /** The earliest time at which an operation may need a retry or time out. */
  timeoutScanAtMs: number;
  /**
   * Number of persist effects issued by this incarnation; `durable` is the latest that has
   * completed.
   */
  persists: number;
  durable: number;
  /** Operations waiting for the local disk, in persist order. */
  readonly ownDisk: { readonly persist: number; readonly number: number }[];
  /** True until the start marker has been written. */
  isUnmarked: boolean;
  /** Log entries since the last snapshot. */
  sinceSnapshot: number;
  readonly counters: DhtCounters;
}

/** A stored key: its version and replication state. */
export interface StoredEntry {
  readonly cell: Cell;
  /** The persist that makes it durable, or 0 if it was recovered from disk. */
  readonly persist: number;
  /** When the key is next due for replication. */
  placeAtMs: number;
  /**
   * The operation that is replicating the key. Any other began before the key or the membership
   * changed, so its result does not count.
   */
  placing: number | null;
  /** Whether all replicas are known to have this version. */
  isPlaced: boolean;
}

/**
 * A client request or the replication of a key. Its phases are lookup, read and write; a task skips
 * those it does not need.
 */
export interface Operation {
  readonly number: number;
  readonly task: 'get' | 'put' | 'lookup' | 'place';
  /** The client request id, or null for replication. */
  readonly client: number | null;
  readonly key: string;
  /** The value of a put. */
  readonly value: string | null;
  readonly deadlineMs: number;
  retryAtMs: number;
  /** When the lookup is repeated if some replicas have not responded. */
  seekAtMs: number;
  phase: 'seeking' | 'asking' | 'keeping';
  replicas: readonly NodeId[];
  /** Replicas that have responded in this phase. */
  responded: NodeId[];
  /** The newest version read, and later the version to write. */
  cell: Cell;
}

/** A membership change: the listed nodes join and all others leave. */
export interface MembershipChange {
  readonly number: number;
  readonly client: number;
  readonly deadlineMs: number;
  readonly responded: NodeId[];
  /** Whether all nodes that responded have completed the change. */
  isDone: boolean;
}

export interface DhtCounters {
  gets: number;
  puts: number;
  lookups: number;
  /** Total hops of all client lookups. */
  hops: number;
  /** Keys replicated by this node; `handedOver` counts those it then deleted. */
  placed: number;
  handedOver: number;
  resends: number;
  requestsOverloaded: number;
  requestsTimedOut: number;
  snapshotsTaken: number;
}

/** The context of one call of `step`. */
export interface StepContext<Inner, Message> {
  readonly state: DhtState<Inner>;
  readonly overlay: Overlay<Inner, Message>;
  readonly nowMs: number;
  readonly effects: Effect<DhtMessage<Message>>[];
}
