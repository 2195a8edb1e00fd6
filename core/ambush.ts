import type { Cluster } from './cluster.ts';

export const ambushVariants = [
  'files',
  'sync',
  'cut-off',
  'new-leader',
  'second-election',
  'hung-disk',
  'bare-majority',
] as const;

export type AmbushVariant = (typeof ambushVariants)[number];

/** A state-triggered fault: it waits until any node reaches a rare state, and is injected then. */
export interface Ambush {
  readonly shape: AmbushVariant;
  /** How long a node stays partitioned, unless another node replaces it as the target. */
  readonly cutMs: number;
  /** Whether that node's messages are delivered after the partition. Otherwise they are lost. */
  readonly holds: boolean;
}

/** What happens to a simulated Go program at one of its events. */
export const eventVariants = ['kill', 'power', 'pause', 'isolate'] as const;

/** `file` is a creation, a rename or a removal. */
export const ambushEvents = ['send', 'receive', 'sync', 'file'] as const;

export type AmbushEvent = (typeof ambushEvents)[number];

/** A fault that is injected right at a system call. */
export interface EventAmbush {
  readonly shape: (typeof eventVariants)[number];
  readonly event: AmbushEvent;
  /** Whether a rare event of any node triggers it, instead of any event of the busiest node. */
  readonly isRare: boolean;
}

/** Something that an ambush did, and how long after its start. */
export interface AmbushStep {
  readonly afterMs: number;
  readonly step: string;
}

/** A simulated cluster, whose nodes can be stopped between any two steps. */
export interface Ambushable {
  beginAmbush(ambush: Ambush | EventAmbush): Promise<void>;
  /**
   * Heals all of its partitions, and resolves with the number of times that the ambush triggered.
   */
  endAmbush(): Promise<number>;
  /** Tells the active ambush that a client's update has succeeded. */
  noteAcknowledgment?(): void;
  /** Lists what the latest `EventAmbush` did. */
  listAmbushSteps?(): readonly AmbushStep[];
}

/** Whether the cluster supports faults that a node's internal state triggers. */
export function isAmbushable(cluster: Cluster): cluster is Cluster & Ambushable {
  return 'beginAmbush' in cluster;
}
