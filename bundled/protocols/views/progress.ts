import type { ConsensusSnapshot } from '../consensus.ts';

/** The replication progress of a downstream node. */
export interface Progress {
  /**
   * The highest index known to be durable on the node in this view, or -1 before its first
   * acknowledgement. It never decreases.
   */
  heldIndex: number;
  /** The next entry to send. */
  nextIndex: number;
  /** The last index of each batch in flight. */
  awaited: readonly number[];
  sentMs: number;
  heardMs: number;
  /** The snapshot transfer in progress, if the node needs compacted entries. */
  transfer: Transfer | undefined;
}

export interface Transfer {
  readonly snapshot: ConsensusSnapshot;
  offset: number;
}

/**
 * Creates the replication state for one downstream node at the start of a view, optimistically
 * assuming that the logs match.
 */
export function initialProgress(nextIndex: number, nowMs: number): Progress {
  return {
    heldIndex: -1,
    nextIndex,
    awaited: [],
    sentMs: nowMs,
    heardMs: nowMs,
    transfer: undefined,
  };
}
