import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Reply, Step, Write } from '../../../core/protocol/protocol.ts';
import type { Membership, BatchItem } from './messages.ts';
import type { RingSettings } from './settings.ts';
import type { Slot } from './slots.ts';

/** The state that survives a restart. It changes only through records. */
export interface DurableState {
  life: number;
  roster: Membership;
  readonly slots: Slot[];
}

export type RingRecord =
  | { readonly kind: 'life'; readonly life: number }
  | { readonly kind: 'roster'; readonly roster: Membership }
  | { readonly kind: 'write'; readonly request: Write }
  | {
      readonly kind: 'slot';
      readonly slot: number;
      readonly epoch: number;
      readonly keys: string | null;
      readonly heir: NodeId | null;
    };

/** The state of one node. */
export interface RingState extends DurableState {
  readonly self: NodeId;
  readonly nodes: readonly NodeId[];
  readonly settings: RingSettings;
  /** The owner of each slot under the current membership. The slot may not have moved there yet. */
  owners: readonly (NodeId | undefined)[];
  readonly peers: ReadonlyMap<NodeId, Peer>;
  /** Requests waiting for a response or for their slot, in ascending order of number. */
  readonly calls: Map<number, PendingRequest>;
  numbers: number;
  heartbeatAtMs: number;
  retryAtMs: number;
  /** Records to write at the next flush. `outbox` and `replies` are sent after that write. */
  unwritten: RingRecord[];
  readonly outbox: Map<NodeId, BatchItem[]>;
  replies: { readonly id: number; readonly reply: Reply }[];
  readonly sinceSnapshot: { entries: number; bytes: number };
  readonly counters: Record<Counter, number>;
}

type Counter = 'carriedOut' | 'slotsGiven' | 'slotsTaken' | 'slotsDropped' | 'resends' | 'retries';

export interface Peer {
  /** The peer's incarnation number, or 0 before its first message. */
  life: number;
  floor: number;
  heardMs: number;
  /**
   * Cached responses to the peer's forwards from `floor` on. A duplicate gets the same response and
   * has no effect.
   */
  readonly answers: Map<number, Reply | null>;
}

export interface PendingRequest {
  /** The client request id. */
  readonly id: number;
  readonly request: Step;
  readonly begunMs: number;
  /** Where the request was forwarded, or null while it has definitely had no effect. */
  readonly sent: { readonly to: NodeId; readonly life: number; readonly atMs: number } | null;
}

/** Computes the owner of each slot among the given members. */
export type Placement = (
  node: Pick<RingState, 'self' | 'nodes' | 'settings'>,
  members: readonly NodeId[],
) => RingState['owners'];

/** The context of one call of `step`. */
export interface StepContext {
  readonly state: RingState;
  readonly nowMs: number;
  readonly place: Placement;
}

const missedHeartbeats = 3;

/** Whether a peer is suspected to be dead or partitioned. */
export function isSuspected({ state, nowMs }: StepContext, node: NodeId): boolean {
  const heardMs = state.peers.get(node)?.heardMs ?? nowMs;
  return nowMs - heardMs > missedHeartbeats * state.settings.heartbeatMs;
}
