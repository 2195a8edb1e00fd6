import type { Address, Node } from '../../core/cluster/cluster.ts';
import type { Peer } from './peer.ts';
import type { Tls } from './tls.ts';

/** How dtest reaches the nodes of one cluster. */
export interface Transport extends Pick<Node, 'virtualNetwork' | 'workspace'> {
  /** Undefined if connections are not encrypted. */
  readonly tls?: Tls | undefined;
  /**
   * Returns the node that an address denotes, with the host and port at which dtest reaches it.
   * Nodes redirect to addresses that may exist only inside the cluster.
   */
  readonly findNode?: (address: Address) => Peer | undefined;
  /** Whether no redirect is followed to anything but a node. Default: false. */
  readonly staysInCluster?: boolean;
}
