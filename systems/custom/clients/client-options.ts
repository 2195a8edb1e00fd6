import type { Clock } from '../../../core/time/clock.ts';
import type { Settings } from '../../../core/options/settings.ts';
import type { ConnectOptions } from '../../../core/system/system.ts';
import type { ClusterPeer, Peer } from '../peer.ts';
import type { Transport } from '../transport.ts';

/** Options for creating a client of a custom system. */
export interface ClientOptions extends Pick<ConnectOptions, 'timeoutMs' | 'onTimeout'> {
  /** Default: none. */
  readonly settings?: Settings;
  readonly clock: Clock;
  readonly node: Peer;
  /** Default: no TLS, and no redirect leads to a known node. */
  readonly transport?: Transport;
  /** All nodes of the cluster. Default: only `node`. */
  readonly nodes?: readonly ClusterPeer[];
  /** The client chooses the nodes itself, so it can work while `node` is down. Default: false. */
  readonly asksAllNodes?: boolean;
}
