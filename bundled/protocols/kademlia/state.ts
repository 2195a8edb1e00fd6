import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { ValuesOf } from '../../../core/options/settings.ts';
import type { OverlayEffect, Point } from '../dht/overlay.ts';
import type { KademliaMessage } from './messages.ts';
import type { kademliaSettings } from './settings.ts';

/** The Kademlia state of one node. */
export interface KademliaState {
  readonly self: NodeId;
  readonly point: Point;
  readonly nodes: readonly NodeId[];
  readonly seed: number;
  readonly settings: ValuesOf<typeof kademliaSettings>;
  /** Membership status. `out` means that the node was told to leave. */
  place: 'in' | 'joining' | 'out';
  /**
   * The k-buckets, indexed by the highest bit in which a contact's id differs from this node's
   * (§2.2).
   */
  readonly buckets: readonly Contact[][];
  readonly lookups: Map<number, Lookup>;
  /** The earliest time at which a lookup may need a retry. */
  lookupAtMs: number;
  /** The last id assigned to a probe or refresh lookup. */
  numbers: number;
  joiningSinceMs: number;
  /** When the next refresh round starts. Infinity during a round. */
  refreshAtMs: number;
  /** Whether the contacts have changed since the round began. */
  isChanged: boolean;
  isSettled: boolean;
  readonly counters: KademliaCounters;
}

export interface Contact {
  readonly node: NodeId;
  readonly point: Point;
  /** When the contact stopped responding, or Infinity if it is responsive. */
  silentSinceMs: number;
}

/** An iterative lookup of the nodes closest to a point. */
export interface Lookup {
  readonly id: number;
  readonly point: Point;
  /** `key` for a key lookup, the bucket index for a refresh, or -1 for this node's own id. */
  readonly level: number | 'key';
  /** All nodes discovered so far, closest first. */
  readonly candidates: Candidate[];
}

export interface Candidate {
  readonly node: NodeId;
  readonly distance: number;
  /** Hops from this node to the candidate. */
  readonly hops: number;
  standing: 'unknown' | 'answered' | 'gone';
  timesAsked: number;
  retryAtMs: number;
}

export interface KademliaCounters {
  deaths: number;
  joins: number;
  contactChanges: number;
}

/** The context of one call of `step`. */
export interface StepContext {
  readonly state: KademliaState;
  readonly nowMs: number;
  readonly effects: OverlayEffect<KademliaMessage>[];
}
