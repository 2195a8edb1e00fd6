import type { EntryStep } from '../../core/history/entries.ts';
import type { Json } from '../../core/json.ts';
import type { Peer, SetupTarget, Target } from './peer.ts';

/** The node to which a client connects. */
export interface OpenTarget extends Target {
  /**
   * All nodes in order, for a client that contacts several of them. A redirect names a node by its
   * `internal` address, which the client may not be able to reach.
   */
  readonly nodes: readonly (Peer & Pick<SetupTarget, 'internal'>)[];
  /** The values of the system's settings. */
  readonly settings: Readonly<Record<string, string>>;
}

/** The node to which an operation is sent, with the client's connection. */
export interface ClientTarget<Connection> extends OpenTarget {
  /** The value returned by `open`. */
  readonly connection: Connection;
  /**
   * Records a request and its response in the history, as evidence for reports. Values other than
   * strings become JSON. Call it before sending too, so that a request that times out is recorded.
   */
  readonly record: (request: unknown, response?: unknown) => void;
}

/**
 * A client with one function per operation. If a function returns, the operation succeeded. If it
 * throws `DefiniteFailure`, or a bundled update returns `false`, the operation did not take effect and
 * never will. Any other error, or a timeout, makes a write indeterminate, which the checkers allow for.
 */
export interface Operations<Connection = undefined> {
  /** Opens a connection, which every operation receives as `node.connection`. */
  open?(node: OpenTarget): Promise<Connection> | Connection;
  /** Closes a connection that `open` returned. */
  close?(connection: Connection): unknown;
  /** Returns the value of the key, or `null` if it has none. */
  read?: Operation<{ readonly key: string }, Connection>;
  /** Sets the value of the key. */
  write?: Operation<{ readonly key: string; readonly value: Json }, Connection>;
  /** Compare-and-set. Returns `false` if the current value is not `from`. */
  cas?: Operation<{ readonly key: string; readonly from: Json; readonly to: Json }, Connection>;
  /** Appends the value to a list. */
  append?: Operation<{ readonly key: string; readonly value: Json }, Connection>;
  /** Adds the value to a set. */
  add?: Operation<{ readonly key: string; readonly value: Json }, Connection>;
  /** Adds 1 to a counter and returns the new value. */
  increment?: Operation<{ readonly key: string }, Connection>;
  /** Removes the key. */
  delete?: Operation<{ readonly key: string }, Connection>;
  /** Returns the keys of a range in ascending order, each as `[key, value]`. */
  scan?: Operation<KeyRange, Connection>;
  /** Removes the keys of a range. */
  deleteRange?: Operation<KeyRange, Connection>;
  /**
   * Performs the steps (`["r" | "w" | "d", key, value]`) in one transaction, and returns them with the
   * value that each read has found, or `null`.
   */
  txnWithDeletes?: Operation<{ readonly value: readonly EntryStep[] }, Connection>;
  /**
   * Begins a transaction, awaits `steps()`, and commits. The steps call this client's `read`,
   * `write` and `append` on the same connection. No rollback is needed if a step fails, because
   * dtest closes the connection.
   */
  readonly transaction?: (steps: () => Promise<void>, node: ClientTarget<Connection>) => unknown;
  /**
   * Executes all micro-operations of a transaction (`["r" | "w" | "append", key, value]`) in one
   * statement, and returns an array with the value that each one read. If it is not defined or
   * returns `undefined`, `transaction` executes them one by one.
   */
  batch?: Operation<{ readonly parts: readonly (readonly [string, string, Json])[] }, Connection>;
  /** Adds the value to the end of a queue. */
  enqueue?: Operation<{ readonly key: string; readonly value: Json }, Connection>;
  /** Removes and returns the oldest element of a queue, or `null` if it is empty. */
  dequeue?: Operation<{ readonly key: string }, Connection>;
  /**
   * Acquires a lock for at most `leaseMs`. Returns a fencing token greater than all earlier ones,
   * or `false` if the lock is held. Without `guardedWrite`, the token may be any other value.
   */
  acquire?: Operation<{ readonly key: string; readonly leaseMs: number }, Connection>;
  /** Releases a lock. Returns `false` if it is no longer held with this token. */
  release?: Operation<HeldLock, Connection>;
  /**
   * Writes to the resource that the lock protects. Returns `false` if the resource has already seen
   * a greater token.
   */
  guardedWrite?: Operation<HeldLock, Connection>;
  /**
   * Renews the lease. Returns `false` if it has expired. A returned number becomes the new token.
   */
  renewLease?: Operation<HeldLock & { readonly leaseMs: number }, Connection>;
  /** Returns a unique identifier. Default: derived from `increment`. */
  generate?: Operation<{ readonly key: string }, Connection>;
  /**
   * A write that is delivered to watchers. Default: `change` and `watch` are derived from `append`
   * and `read`.
   */
  change?: Operation<{ readonly key: string; readonly value: Json }, Connection>;
  /**
   * Deletes a key that is being watched. Returns the revision of the deletion, or `null` if the key
   * had no value. Without it, the `watch` workload deletes nothing.
   */
  deleteWatched?: Operation<{ readonly key: string }, Connection>;
  /**
   * Returns the changes after revision `value` as `[revision, value]` pairs, or an empty array if
   * there are none yet. The value of a deletion is `null`. If some of these changes were compacted
   * away, it returns `{ compactedThrough: revision }`, and the next watch asks for the changes after that revision.
   */
  watch?: Operation<{ readonly key: string; readonly value: number }, Connection>;
}

/** A client that also has the operations of `kafka` or of a custom workload. */
export type CustomOperations<Connection> = Operations<Connection> &
  Readonly<Record<string, Operation<{ readonly key: string; readonly value: Json }, Connection>>>;

interface KeyRange {
  /** For a custom workload with an operation of the same name. */
  readonly key: string;
  readonly value: Json;
  /** The first key of the range. */
  readonly from: string;
  /** The end of the range. It is never a key, so the store may include or exclude it. */
  readonly to: string;
}

interface HeldLock {
  readonly key: string;
  /** The token returned by `acquire`. */
  readonly token: number;
}

type Operation<Args, Connection> = (args: Args, node: ClientTarget<Connection>) => unknown;

/**
 * Throw this from an operation if the system says that stored data is gone for good. It makes the
 * run invalid if a write to that key had been acknowledged.
 */
export class DataLoss extends Error {
  override readonly name = 'DataLoss';
}

/** Whether an error is a `DataLoss`, also of another copy of dtest. */
export function isDataLoss(error: unknown): boolean {
  return error instanceof Error && error.name === 'DataLoss';
}
