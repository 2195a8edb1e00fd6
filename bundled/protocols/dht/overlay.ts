import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Counters } from '../../../core/protocol/protocol.ts';

/** A position in the identifier space of nodes and keys: an integer from 0 to 2^53 − 1. */
export type Point = number;

/**
 * The routing layer of a distributed hash table, implemented by Chord and Kademlia. `createDht`
 * adds storage to make it a `Protocol`. As in `Protocol`, `step` mutates the state and does no I/O.
 */
export interface Overlay<State, Message> {
  readonly name: string;
  init(options: OverlayOptions): State;
  step(state: State, input: OverlayInput<Message>, nowMs: number): OverlayEffect<Message>[];
  wakeAt(state: State): number;
  standing(state: State): OverlayStatus;
  /** Returns the distance from a node to a point. The closest node owns the point. */
  distance(node: NodeId, point: Point): number;
  counters(state: State): Counters;
  isMessage(value: unknown): value is Message;
}

export interface OverlayOptions {
  readonly self: NodeId;
  /**
   * All configured nodes. They serve only as bootstrap contacts; routing uses the node's own table.
   */
  readonly nodes: readonly NodeId[];
  /** Whether this is the node's first start, together with the rest of the cluster. */
  readonly isFirstLife: boolean;
  readonly seed: number;
  readonly nowMs: number;
  readonly settings: Readonly<Record<string, string>>;
}

/**
 * - `settled`: a member whose neighbors have been stable for a while.
 * - `moving`: joining, or its neighbors are changing.
 * - `out`: told to leave.
 */
export type OverlayStatus = 'settled' | 'moving' | 'out';

export type OverlayInput<Message> =
  | { readonly kind: 'tick' }
  | { readonly kind: 'message'; readonly from: NodeId; readonly message: Message }
  /** Looks up the replicas of a point. A `found` effect follows immediately, later or never. */
  | { readonly kind: 'seek'; readonly id: number; readonly point: Point }
  /** Cancels a lookup. */
  | { readonly kind: 'forget'; readonly id: number }
  /** Joins or leaves the overlay. */
  | { readonly kind: 'attend'; readonly isWanted: boolean };

export type OverlayEffect<Message> =
  | { readonly kind: 'send'; readonly to: NodeId; readonly message: Message }
  /**
   * The replicas of a point, owner first. `hops` is the path length from this node to the owner.
   */
  | {
      readonly kind: 'found';
      readonly id: number;
      readonly replicas: readonly NodeId[];
      readonly hops: number;
    }
  /** The replicas of this node's keys may have changed. */
  | { readonly kind: 'moved' };
