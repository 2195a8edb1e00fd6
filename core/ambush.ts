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

/** A simulated cluster, whose nodes can be stopped between any two steps. */
export interface Ambushable {
  beginAmbush(ambush: Ambush): Promise<void>;
  /**
   * Heals all of its partitions, and resolves with the number of times that the ambush triggered.
   */
  endAmbush(): Promise<number>;
}

/** Whether the cluster supports faults that a node's internal state triggers. */
export function isAmbushable(cluster: Cluster): cluster is Cluster & Ambushable {
  return 'beginAmbush' in cluster;
}
