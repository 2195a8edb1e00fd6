import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Command } from '../consensus.ts';
import type { Ballot } from './ballot.ts';
import type { Configuration } from './membership.ts';
import type { MessageOf } from './messages.ts';
import type { Promises } from './promises.ts';

/** The state of a leader, which runs phase 2 until it learns of a higher ballot. */
export interface Leading {
  readonly kind: 'leading';
  readonly ballot: Ballot;
  readonly promises: Promises;
  /** The last slot that phase 1 recovered. Reads wait until it is chosen. */
  barrier: number;
  /** The slot of the next proposal. */
  nextSlot: number;
  /** Proposals not yet sent; the last of them has slot `nextSlot - 1`. */
  queue: Command[];
  /** Whether proposals or reads are waiting for the next call of `flushDeferredWork`. */
  hasDeferredWork: boolean;
  /** In-flight batches, in slot order. */
  readonly batches: Batch[];
  /** The leader's pending persists, in order. Each counts as its vote once durable. */
  readonly awaiting: { readonly persist: number; readonly from: number }[];
  heartbeatAtMs: number;
  /** The last heartbeat round sent, and the last one that a quorum acknowledged. */
  round: number;
  confirmed: number;
  /** When each round from `confirmed` to `round` was sent. */
  readonly sentMs: number[];
  /** The last round that each peer acknowledged. */
  readonly answered: Record<NodeId, number>;
  /** The end of each peer's chosen prefix, as of its last response. */
  readonly known: Record<NodeId, number>;
  /** Pending reads, in round order. */
  reads: PendingRead[];
  /** The active configuration, and the first round in which it grants leases. */
  entered: { readonly configuration: Configuration; readonly round: number };
  /** The slot of the last configuration whose members were sent a prepare. */
  askedSlot: number;
  change: MembershipChange | undefined;
  handover: Handover | undefined;
  /** As in phase 1. Kept for members that are prepared later. */
  readonly released: Ballot;
  /** Whether a take-over was sent, which invalidates the lease for the rest of this ballot. */
  isLeaseBroken: boolean;
}

/** A requested membership change. */
export interface MembershipChange {
  readonly id: number;
  readonly members: readonly NodeId[];
  /** The slot that new members must catch up to, and the round that they must acknowledge. */
  readonly chosen: number;
  readonly round: number;
  /** When the change is aborted, unless it has been proposed. */
  readonly deadlineMs: number;
  /** The slot in which it was proposed. */
  slot: number | undefined;
}

/** A leadership transfer in progress. New proposals are rejected meanwhile. */
export interface Handover {
  readonly id: number;
  readonly to: NodeId;
  readonly deadlineMs: number;
}

/** The unit of agreement: an acceptor accepts a whole batch with one record, or none of it. */
export interface Batch {
  readonly message: MessageOf<'accept'>;
  readonly last: number;
  /** The configuration of all slots in the batch. */
  readonly configuration: Configuration;
  readonly votes: NodeId[];
  sentMs: number;
}

/** A read that can be served once a quorum acknowledges `round`. */
export interface PendingRead {
  readonly id: number;
  readonly round: number;
}
