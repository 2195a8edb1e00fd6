import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { ValuesOf } from '../../../core/options/settings.ts';
import type { OverlayEffect, Point } from '../dht/overlay.ts';
import type { ChordMessage } from './messages.ts';
import type { chordSettings } from './settings.ts';

/** The Chord state of one node. */
export interface ChordState {
  readonly self: NodeId;
  readonly nodes: readonly NodeId[];
  readonly seed: number;
  readonly settings: ValuesOf<typeof chordSettings>;
  /** Maximum length of the successor list. */
  readonly maxSuccessors: number;
  /** Membership status. `out` means that the node was told to leave. */
  place: 'in' | 'joining' | 'out';
  predecessor: NodeId | null;
  /** The successor list, closest first. Empty if the node is alone. */
  successors: readonly NodeId[];
  /** The finger table: entry i owns the point 2^i ahead. It affects only performance. */
  readonly fingers: (NodeId | null)[];
  /** The stabilization round in progress. */
  round: Round | null;
  roundAtMs: number;
  /** A probe of the predecessor, in progress because another node claims its position. */
  doubt: PredecessorProbe | null;
  readonly seeks: Map<number, Lookup>;
  /** The earliest time at which a lookup may need a retry. */
  seekAtMs: number;
  /** The last id assigned to a probe or maintenance lookup. */
  numbers: number;
  /** When the node last started to join a ring. */
  joiningSinceMs: number;
  /** When the next self-lookup is due; `fingerAtMs` is the same for the next finger refresh. */
  placeAtMs: number;
  fingerAtMs: number;
  /** Index of the finger that is refreshed next. */
  finger: number;
  /** Nodes that stopped responding. They may have formed a separate ring. */
  missing: readonly MissingNode[];
  /** When the neighbors last changed. */
  changedAtMs: number;
  isSettled: boolean;
  /**
   * Since the last change: whether the successor has reported this node as its predecessor, and
   * (`looks`) the ids of the predecessor's first queries.
   */
  isNamed: boolean;
  looks: readonly number[];
  readonly counters: ChordCounters;
}

/** A request that is resent until the node responds or is considered dead. */
export interface Probe {
  readonly id: number;
  readonly node: NodeId;
  readonly deadAtMs: number;
  retryAtMs: number;
}

/**
 * A stabilization round (Zave 2015). It queries the successor, then any node that may lie in
 * between.
 */
export interface Round extends Probe {
  readonly of: 'successor' | 'between';
}

export interface PredecessorProbe extends Probe {
  readonly candidate: NodeId;
}

export interface MissingNode {
  readonly node: NodeId;
  readonly untilMs: number;
}

/** An iterative lookup of the owner of a point. */
export interface Lookup {
  readonly id: number;
  readonly point: Point;
  readonly purpose: 'key' | 'join' | 'reunite' | 'finger';
  readonly endsAtMs: number;
  /** Candidates that have not been queried yet, with their hop counts. */
  known: Hop[];
  asked: Hop[];
  retryAtMs: number;
}

export interface Hop {
  readonly node: NodeId;
  readonly hops: number;
}

export interface ChordCounters {
  deaths: number;
  joins: number;
  predecessorChanges: number;
  successorChanges: number;
  reunions: number;
}

/** The context of one call of `step`. */
export interface StepContext {
  readonly state: ChordState;
  readonly nowMs: number;
  readonly effects: OverlayEffect<ChordMessage>[];
}
