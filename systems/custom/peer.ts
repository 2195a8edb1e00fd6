import type { GrpcClient } from './clients/grpc.ts';
import type { TextClient } from './clients/text-requests.ts';
import type { Address } from '../../core/cluster/cluster.ts';
import type { Json } from '../../core/json.ts';
import type { StartKind } from '../../core/cluster/incarnation-start.ts';

/** A host with its ports. */
export interface Endpoint extends Address {
  /** All port numbers by name. `port` is the first of them. */
  readonly ports: Readonly<Record<string, number>>;
  /** `host:port` */
  readonly address: string;
  /** `http://host:port`, or `https://host:port` if the system uses TLS. */
  readonly url: string;
}

/** A node and the address at which it is reachable. */
export interface Peer extends Endpoint {
  /** `n1`, `n2`, … */
  readonly id: string;
  /** The position of the node in the cluster, starting at 0. */
  readonly index: number;
  /** The node's key in `roles`. Absent if the system has no roles. */
  readonly role?: string;
}

/** A node with the name that the system file gives it. */
export interface NamedNode extends Peer {
  /** The node's key in `addresses`, its Compose service or its pod. Otherwise its ID. */
  readonly name: string;
}

/** A node of an existing cluster. */
export type ExistingNode = NamedNode;

/** A node that is about to start, with addresses as seen from its own process. */
export interface StartingNode extends Peer {
  /** The path of the program that dtest has built from `go`. Empty if the system has no `go`. */
  readonly program: string;
  /** The node's data directory, which persists across restarts. */
  readonly dataDir: string;
  /** Whether this is the node's first start, a restart on its data, or a start after a wipe. */
  readonly start: StartKind;
  /** The other nodes. These addresses go through links that faults can cut. */
  readonly peers: readonly StartingPeer[];
  /** All nodes in order, including this one at the address that its peers use. */
  readonly nodes: readonly StartingPeer[];
  /** The values of the system's settings. */
  readonly settings: Readonly<Record<string, string>>;
  /** Where this node reaches each role, as in `roles.db.url`. Of several nodes, it is the first. */
  readonly roles: Readonly<Record<string, RoleEndpoint>>;
}

/** The address of a role. */
export interface RoleEndpoint extends Address {
  /** `host:port` */
  readonly address: string;
  /** The connection URL of a database, and otherwise `http://host:port`. */
  readonly url: string;
}

/** A node with its data directory, as its own process sees it. */
type StartingPeer = Peer & Pick<StartingNode, 'dataDir'>;

/** The node to which a request is sent. */
export interface Target extends Peer {
  /** Aborts when dtest stops waiting: at the timeout, or later if it listens for a late response. */
  readonly signal: AbortSignal;
}

/** The node that `ready` or `leader` queries. */
export interface QueryTarget extends Target, NamedNode {
  /**
   * Sends an HTTP request such as `POST /join {"id": 2}` to the node, with the system's `tls`, the
   * `headers` of `http` and those given here. Resolves with the parsed JSON, the text if it is not
   * JSON, or the field after `->` (an array if there are several). Rejects unless the status is 2xx.
   *
   * Any other request uses the protocol of the system's client, or of the client that is given instead
   * of headers: `Status {} -> leader` for `grpc` and `program`, or `ROLE` for `resp` and `tcp`.
   */
  readonly request: (
    template: string,
    headers?: Readonly<Record<string, string>> | GrpcClient | TextClient,
  ) => Promise<Json | undefined>;
}

/** A node as `setup` receives it. `host` and `port` are those at which dtest reaches it. */
export interface SetupTarget extends QueryTarget {
  /** The address at which the other nodes reach it. Use this one to form the cluster. */
  readonly internal: Endpoint;
}

/** A node as `afterStart` receives it. */
export interface StartedNode extends SetupTarget {
  /** Whether this was the node's first start, a restart on its data, or a start after a wipe. */
  readonly start: StartKind;
}

/** A node with the address at which dtest reaches it, and the one that its peers use. */
export type ClusterPeer = Peer & Pick<SetupTarget, 'internal'>;
