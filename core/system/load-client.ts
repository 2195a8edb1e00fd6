import type { Address, Workspace } from '../cluster/cluster.ts';
import type { NodeId } from '../cluster/node-id.ts';
import type { Reason } from '../history/reason.ts';

/**
 * A low-overhead client for benchmarks. It has one operation in flight, reports through a callback
 * instead of a promise, and avoids allocations per operation. Keys and values are ASCII strings,
 * stored unchanged.
 *
 * Each operation is followed by exactly one call of `onEnd`, never before `read` or `write` has
 * returned. The client connects on first use, and again after a disconnect.
 */
export interface LoadClient {
  read(key: string): void;
  write(key: string, value: string): void;
  /**
   * Ends the operation in flight after a timeout: a read as `fail`, since it changed nothing, and a
   * write as `info`. A late response must never be taken for that of the next operation. Does
   * nothing when idle.
   */
  abandon(error: string): void;
  /** Closes the client. No callback follows. */
  close(): void;
}

/**
 * Receives an operation's outcome, as in `Outcome`. `result` is the value that a read returned, or
 * null. A value that no client can have written is passed on unchanged.
 */
export type OnEnd = (
  ...end:
    | [phase: 'ok', result: string | null, reason: null, error: null]
    | [phase: 'fail' | 'info', result: null, reason: Reason, error: string]
) => void;

/** A node, as a load generator thread sees it. */
export interface LoadTarget {
  readonly id: NodeId;
  /** Read for every new connection, because a restarted node may have other addresses. */
  readonly addresses: Readonly<Record<string, Address>>;
  /** @internal */
  readonly workspace?: Workspace | undefined;
}
