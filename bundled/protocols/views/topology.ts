import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { View } from './view.ts';

/**
 * The replication topology of a view: how the log flows, which node commits, and which serves
 * reads.
 */
export interface Topology {
  readonly name: string;
  /**
   * Returns the node that sends the log to `node`, or undefined for the primary. Non-members also
   * receive the log.
   */
  upstream(view: View, node: NodeId): NodeId | undefined;
  /**
   * Returns the node that decides commits. An entry is on all members once it is on this node and
   * on its downstream members.
   */
  decider(view: View): NodeId | undefined;
  /** Returns the node that serves the reads that `node` receives. */
  reader(view: View, node: NodeId): NodeId | undefined;
  /** Whether other nodes learn of a commit no later than the primary. */
  readonly commitsElsewhere?: boolean;
  /** Whether entries may be sent before they are durable on the sender. */
  readonly isEager: boolean;
}
