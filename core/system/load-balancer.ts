import type { Node } from '../cluster/cluster.ts';
import type { RunStats } from '../run/run.ts';

/** A load balancer between the clients and the nodes. */
export interface LoadBalancer extends AsyncDisposable {
  /** The only node that clients see. Faults never target it. */
  readonly node: Node;
  /**
   * Resolves with the bytes, requests or connections sent to each node. Called once, after the last
   * operation.
   */
  readonly shares: () => Promise<NonNullable<RunStats['shares']>>;
}

export type OpenLoadBalancer = (nodes: readonly Node[]) => Promise<LoadBalancer>;
