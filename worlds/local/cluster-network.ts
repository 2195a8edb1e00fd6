import type { Cluster, Network, Node } from '../../core/cluster/cluster.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { WorldOptions } from '../../core/cluster/world.ts';
import type { Ports, PortsByNode } from './node-config.ts';
import type { Route } from './proxy/messages.ts';
import type { RunFile } from './run-record.ts';

/** The network of a local cluster, whichever mechanism connects its nodes. */
export interface ClusterNetwork extends AsyncDisposable {
  readonly network: Network;
  /** The mechanisms, for the run's record. */
  readonly facts: Cluster['facts'];
  /** Where each node listens. */
  readonly listens: PortsByNode;
  /** The proxy addresses that replace those of `listens` on some links. */
  readonly dial: readonly Route[];
  /** Absent if the nodes share the host's network. */
  readonly namespaces?: ReadonlyMap<NodeId, NodeNamespace>;
  /** A process in the namespace that connects them. */
  readonly hubPid?: number;
  /**
   * Returns why the started nodes need proxies in place of this network, as a clause, or null.
   * Absent if they cannot have proxies.
   */
  findProblem?(nodes: readonly Pick<Node, 'id' | 'logs'>[]): Promise<string | null>;
  /** Leaves running what a kept cluster needs, and releases the rest. */
  abandon(): Promise<void>;
}

/** The network namespace of one node. */
export interface NodeNamespace {
  /** Where clients on the host reach the node. */
  readonly addresses: Ports;
  /** The process that keeps it alive. */
  readonly pid: number;
  /** The command prefix that runs a program in it. */
  readonly enter: readonly string[];
  /** Publishes the ports on which the node listens now, and withdraws the others. */
  readonly refresh: () => Promise<void>;
}

/** What a network needs from the cluster that is starting. */
export interface NetworkContext {
  readonly options: WorldOptions;
  readonly mark: string;
  /** A directory for the logs of helper processes. It exists unless the network is direct. */
  readonly directory: string;
  readonly runFile: RunFile;
  /** A free port on the host's loopback for each port of each node. */
  readonly reserved: PortsByNode;
}
