import type { Settings } from '../options/settings.ts';
import type { NodeConfig } from '../system/system.ts';
import type { TransportName } from '../system/transport.ts';

/**
 * The only argument of the bundled node server, as JSON: `node bundled/server/main.ts
 * '<HostConfig>'`. Bundled systems listen on three ports: `client` (RESP) and `http` (health,
 * status, metrics) for clients, and `peer` for other nodes.
 */
export interface HostConfig {
  /** The name of the protocol, such as `raft` or `paxos`. */
  readonly protocol: string;
  readonly place: NodeConfig;
  readonly settings: Settings;
  readonly seed: number;
  /** The transport between nodes. Default: `tcp`. */
  readonly transport?: TransportName;
}
