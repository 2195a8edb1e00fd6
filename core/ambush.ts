import type { Cluster } from './cluster.ts';

export const ambushShapes = [
  'files',
  'sync',
  'cut-off',
  'new-leader',
  'second-election',
  'hung-disk',
  'bare-majority',
] as const;

export type AmbushShape = (typeof ambushShapes)[number];

/** A fault that waits for a rare moment of any node, and strikes in it. */
export interface Ambush {
  readonly shape: AmbushShape;
  /** How long a node stays cut off, unless another takes its place. */
  readonly cutMs: number;
  /** Whether the messages of such a node arrive afterwards; otherwise they are lost. */
  readonly holds: boolean;
}

/** A cluster in memory, whose nodes can be stopped between any two of their steps. */
export interface Ambushable {
  beginAmbush(ambush: Ambush): Promise<void>;
  /** Resolves with how often it struck. No node is cut off afterwards. */
  endAmbush(): Promise<number>;
}

export function isAmbushable(cluster: Cluster): cluster is Cluster & Ambushable {
  return 'beginAmbush' in cluster;
}
