import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Effect, ProtocolStatus } from '../../../core/protocol/protocol.ts';
import type { Consensus } from '../consensus.ts';
import type { KvMachine, StateMachine } from '../kv/index.ts';
import type { CommandName, ReplicaRequest } from './command.ts';
import type { ForwardWindow } from './forward-window.ts';
import type { ForwardingMessage, ReplicaMessage } from './message.ts';
import type { ReplicaSettings } from './settings.ts';

/** Maximum number of in-flight forwarded requests per node. Further ones are rejected. */
export const maxForwards = 4096;

/** Delay before retrying a request that found no leader or that the leader declined. */
export const retryMs = 20;

/** The state of one replica. `Inner` is the state of the consensus protocol. */
export interface ReplicaState<Inner> {
  readonly self: NodeId;
  readonly nodes: readonly NodeId[];
  readonly settings: ReplicaSettings;
  /** A random id for this incarnation of the node. */
  readonly boot: string;
  /** The term at startup. Messages for an earlier incarnation were sent in this term or before. */
  readonly bootTerm: number;
  readonly agreement: Inner;
  machine: KvMachine;
  appliedIndex: number;
  /** Entries and bytes applied since the last snapshot, and that snapshot's size. */
  readonly sinceSnapshot: { entries: number; bytes: number; snapshotBytes: number };
  view: View;
  /**
   * This node's proposer name for the term of `view`. Cached, because every command includes it.
   */
  proposer: string;
  /** The last number assigned to a request, proposal or forward. */
  numbers: number;
  /** The value of `numbers` when the maps below were last replaced with copies. */
  renewedAtNumber: number;
  /** All pending requests in arrival order, which is also deadline order. */
  pending: Map<number, PendingRequest>;
  /** Request numbers of local clients, by the host's request id. */
  clients: Map<number, number>;
  /** Requests that wait for a leader. Each is definitely in no log, or is idempotent. */
  readonly queue: Set<PendingRequest>;
  /** Proposals by log index. An index can have several, from different terms. */
  proposed: WaitingByIndex;
  /** Confirmed reads by the index that they wait for. */
  readable: WaitingByIndex;
  /** Forwarded requests that await a reply, by forward number. */
  forwarded: Map<number, PendingRequest>;
  readonly received: Map<NodeId, ForwardWindow>;
  /** Messages to send at the end of the turn. */
  outbox: Map<NodeId, ForwardingMessage[]>;
  /** A lower bound on the earliest request deadline. */
  deadlineAtMs: number;
  /** When to retry requests that are queued although a leader is known. */
  retryAtMs: number;
  readonly counters: {
    forwardsSent: number;
    forwardsReceived: number;
    forwardsResent: number;
    forwardsDoubled: number;
    requestsOverloaded: number;
    requestsTimedOut: number;
    proposalsLost: number;
    snapshotsTaken: number;
    snapshotsRestored: number;
  };
}

/** The leader and term as this node knows them. */
export type View = Pick<ProtocolStatus, 'leader' | 'term'> & { readonly leading: boolean };

export type WaitingByIndex = Map<number, PendingRequest[]>;

export interface PendingRequest {
  readonly number: number;
  readonly request: ReplicaRequest;
  readonly from: Requester;
  readonly deadlineMs: number;
  stage: Stage;
  /**
   * Whether an earlier attempt may be in a log, in which case a rejection is no longer definite.
   */
  unresolved: boolean;
}

/** The recipient of a reply: a local client, or the node that forwarded the request. */
export type Requester =
  | { readonly kind: 'client'; readonly id: number }
  | {
      readonly kind: 'node';
      readonly node: NodeId;
      readonly boot: string;
      readonly number: number;
    };

export type Stage =
  | { readonly kind: 'queued' }
  /** Submitted to the consensus protocol, which has not returned a log index or read index yet. */
  | { readonly kind: 'asked'; readonly name?: CommandName }
  | { readonly kind: 'proposed'; readonly index: number; readonly name: CommandName }
  | { readonly kind: 'readable'; readonly index: number }
  | {
      readonly kind: 'forwarded';
      readonly number: number;
      readonly to: NodeId;
      readonly term: number;
    };

/** The context of one step: its dependencies and the effects collected so far. */
export interface StepContext<Inner, Message> {
  readonly consensus: Consensus<Inner, Message>;
  readonly machine: StateMachine;
  readonly state: ReplicaState<Inner>;
  readonly nowMs: number;
  readonly effects: Effect<ReplicaMessage<Message>>[];
  /** Whether to dispatch the queued requests again before the step ends. */
  retry: boolean;
}
