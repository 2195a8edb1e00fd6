import type { NodeId } from '../../core/cluster/node-id.ts';
import type {
  Administration,
  Counters,
  ProtocolStatus,
  Reply,
  RoleInfo,
} from '../../core/protocol/protocol.ts';

/**
 * Consensus on a log of opaque commands. Raft and Multi-Paxos implement this interface, and
 * `replica/` adds the state machine, sessions and forwarding to make a `Protocol`. The rules of
 * `Protocol` apply: `step` mutates the state and does no I/O, and effects are executed in order,
 * except that `early` ones may overtake a pending persist.
 */
export interface Consensus<State, Message> {
  /** @internal Whether a node that forwards a write may apply it before the leader can reply. */
  readonly commitsElsewhere?: boolean;
  readonly name: string;
  init(options: ConsensusOptions): State;
  step(state: State, input: ConsensusInput<Message>, nowMs: number): ConsensusEffect<Message>[];
  wakeAt(state: State): number;
  status(state: State): ProtocolStatus;
  counters(state: State): Counters;
  /** See `Protocol.standing`. */
  standing?(state: State): RoleInfo;
  isMessage(value: unknown): value is Message;
}

export interface ConsensusOptions {
  readonly self: NodeId;
  /** All nodes of the cluster. Non-members wait until they are added. */
  readonly nodes: readonly NodeId[];
  /** The state recovered from disk. A snapshot contains the state machine's data in `machine`. */
  readonly durable: {
    readonly snapshot?: ConsensusSnapshot;
    readonly records: readonly unknown[];
  };
  readonly seed: number;
  readonly nowMs: number;
  /** The shared settings of `settings.ts` and the protocol-specific ones. */
  readonly settings: Readonly<Record<string, string>>;
}

/** The state up to and including `index`. `meta` is protocol-specific (term, ballot, …). */
export interface ConsensusSnapshot {
  readonly index: number;
  readonly meta: unknown;
  /** The state machine's snapshot, as a byte string (one character per byte). */
  readonly machine: string;
}

/** Plain data that is opaque to the consensus protocol. */
export type Command = unknown;

export type ConsensusInput<Message> =
  | { readonly kind: 'tick' }
  | { readonly kind: 'message'; readonly from: NodeId; readonly message: Message }
  /** Proposes a command. The response, `proposed` or `rejected`, is immediate. */
  | { readonly kind: 'propose'; readonly id: number; readonly command: Command }
  /**
   * Requests a linearizable read, optionally of one key. The response, `readable` or `rejected`,
   * may come in a later step.
   */
  | { readonly kind: 'read'; readonly id: number; readonly key?: string }
  /**
   * Requests a membership change or leadership transfer. The response, `administered` or
   * `rejected`, may come in a later step.
   */
  | { readonly kind: 'administer'; readonly id: number; readonly request: Administration }
  | { readonly kind: 'persisted'; readonly number: number }
  /** Supplies a state machine snapshot at `index`, so that the log can be compacted up to it. */
  | { readonly kind: 'compact'; readonly index: number; readonly machine: string };

export type ConsensusEffect<Message> =
  | { readonly kind: 'persist'; readonly records: readonly unknown[] }
  | {
      readonly kind: 'compact';
      readonly snapshot: ConsensusSnapshot;
      readonly records: readonly unknown[];
    }
  | {
      readonly kind: 'send';
      readonly to: NodeId;
      readonly message: Message;
      readonly early?: boolean;
    }
  /**
   * The proposal is at `index` in this node's log, and will never be at another index of any log.
   * It took effect if and only if it is the command applied at `index`, so the proposer must give
   * commands unique identifiers. `term` is informational.
   */
  | {
      readonly kind: 'proposed';
      readonly id: number;
      readonly index: number;
      readonly term: number;
    }
  /** The request will never enter a log: this node is not the leader, or is overloaded. */
  | {
      readonly kind: 'rejected';
      readonly id: number;
      readonly reason: 'not-leader' | 'overloaded';
      readonly leader?: NodeId;
      /** The node to send the request to, if that is not the leader. */
      readonly to?: NodeId;
    }
  /**
   * The result of an administrative request. A leadership transfer in progress needs no response:
   * it is complete when `status` shows a new leader.
   */
  | { readonly kind: 'administered'; readonly id: number; readonly reply: Reply }
  /** The read with this id may be served once all entries up to `index` are applied. */
  | { readonly kind: 'readable'; readonly id: number; readonly index: number }
  /**
   * Entries to apply now, in order. They are committed and durable on a majority regardless of this
   * node's pending persists, so the resulting replies may be sent early. Indexes are consecutive
   * across all applies and restores.
   */
  | { readonly kind: 'apply'; readonly entries: readonly AppliedEntry[] }
  /**
   * Replaces the state machine's state with the snapshot. The snapshot includes everything applied
   * so far unless `isBack` is set, which happens only in protocols that can lose applied entries.
   */
  | { readonly kind: 'restore'; readonly snapshot: ConsensusSnapshot; readonly isBack?: boolean };

export interface AppliedEntry {
  readonly index: number;
  readonly term: number;
  /** Null for the protocol's internal no-ops. */
  readonly command: Command;
}
