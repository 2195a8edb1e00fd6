import type { Cluster } from '../cluster/cluster.ts';
import type { NodeId } from '../cluster/node-id.ts';
import type { SlowPart } from './ambush.ts';

/** The variant of `ambush` that keeps changing the quorum of a simulated program. */
export const handoverVariant = 'handover';

/** The fault that one node gets at the moment of a handover. */
export type HandoverHit = { readonly node: NodeId; readonly durationMs: number } & (
  | {
      readonly action: 'kill' | 'power';
      /** The number of storage calls after which a second crash interrupts the start. Default: none does. */
      readonly crashesAgainAfter?: number;
    }
  | { readonly action: 'pause' }
  | {
      readonly action: 'stall';
      readonly part: SlowPart;
      /** One in this many threads that reach the part is held. */
      readonly oneIn: number;
      readonly maxThreads: number;
    }
);

/** An event of a node in the election that follows a handover. */
export interface HitMoment {
  /** The beginning or the end of a sync, or a message to another node. */
  readonly event: 'syncing' | 'synced' | 'send';
  /** The number of such events to let pass. */
  readonly skipped: number;
}

/** A change of the connected majority of a role. Links to other roles and to clients stay intact. */
export interface QuorumChange {
  /** The nodes of the old quorum that are cut off. */
  readonly leaving: readonly NodeId[];
  /** The nodes that both quorums share. The first of them is the pivot. */
  readonly staying: readonly NodeId[];
  /** The nodes that the previous change has cut off. */
  readonly joining: readonly NodeId[];
  /** How much later the joining nodes are reconnected. */
  readonly joinAfterMs: number;
  /** For how long the pivot still reaches the leaving nodes. */
  readonly bridgeMs: number;
}

/** A simulated cluster that can change its links and hit a node in one instant. */
export interface HandoverControl {
  /** Replaces the cut of the previous change. */
  changeQuorum(change: QuorumChange): void;
  hitNode(hit: HandoverHit): void;
  /** Calls `act` once, in the instant of an event of a node. Returns a function that cancels this. */
  watchNode(node: NodeId, moment: HitMoment, act: () => void): () => void;
  /** Heals the cut, and whatever is left of the hits. */
  endHandovers(): void;
}

/** Whether the cluster supports `ambush:handover`. */
export function hasHandoverControl(cluster: Cluster): cluster is Cluster & HandoverControl {
  return 'changeQuorum' in cluster;
}

/** Whether a fault, or its entry in a plan, is `ambush:handover`. */
export function isHandover({
  kind,
  variant,
}: Readonly<Record<'kind' | 'variant', string>>): boolean {
  return kind === 'ambush' && variant === handoverVariant;
}
