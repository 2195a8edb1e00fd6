import { realClock } from '../../worlds/shared/real-clock.ts';
import { eventually } from '../../core/testing/eventually.ts';
import type { Cluster, Node } from '../../core/cluster/cluster.ts';
import type { Op, Outcome } from '../../core/history/event.ts';
import { nodeIds } from '../../core/cluster/node-id.ts';
import { type Settings, withDefaults } from '../../core/options/settings.ts';
import type { Client, NodeStatus, System } from '../../core/system/system.ts';
import type { WorldOptions } from '../../core/cluster/world.ts';
import { startOnStage } from '../../worlds/local/testing/heartbeats.ts';

/** A cluster of local processes, with clients for it. */
export interface LocalCluster extends AsyncDisposable {
  readonly nodes: readonly Node[];
  readonly network: Cluster['network'];
  /** Runs one operation on a new client. */
  once(node: Node, op: Op): Promise<Outcome>;
  client(node: Node): Promise<Client>;
  /** Waits for a leader among these nodes, and returns the one with the highest term. */
  leader(among?: readonly Node[]): Promise<Node>;
  status(node: Node): Promise<NodeStatus | null>;
}

/** The operation timeout. */
const operationMs = 30_000;

/** Starts a three-node cluster of local processes whose links can be cut. */
export function localCluster(system: System, settings: Settings = {}): Promise<LocalCluster> {
  return startCluster({ system, nodes: nodeIds(3), settings, linkFaults: true });
}

/** Starts a cluster of a third-party program, without proxies. */
export function foreignCluster(system: System, nodes: number): Promise<LocalCluster> {
  const settings = withDefaults(system.settings);
  return startCluster({ system, nodes: nodeIds(nodes), settings, linkFaults: false });
}

async function startCluster(
  options: Pick<WorldOptions, 'system' | 'nodes' | 'settings' | 'linkFaults'>,
): Promise<LocalCluster> {
  const { system, settings } = options;
  const cluster = await startOnStage(options);
  const status = (node: Node): Promise<NodeStatus | null> =>
    system.driver.inspect(node).catch(() => null);
  const client = (node: Node): Promise<Client> =>
    system.driver.connect(node, { timeoutMs: operationMs, settings, clock: realClock });
  return {
    nodes: cluster.nodes,
    network: cluster.network,
    client,
    status,
    async once(node, op) {
      await using own = await client(node);
      return await own.invoke(op);
    },
    leader: (among = cluster.nodes) => eventually('a leader', () => findLeader(among, status)),
    [Symbol.asyncDispose]: () => cluster[Symbol.asyncDispose](),
  };
}

async function findLeader(
  nodes: readonly Node[],
  statusOf: (node: Node) => Promise<NodeStatus | null>,
): Promise<Node | undefined> {
  let best: { readonly node: Node; readonly term: number } | undefined;
  for (const node of nodes) {
    const status = await statusOf(node);
    if (status?.role === 'leader' && status.term > (best?.term ?? -1)) {
      best = { node, term: status.term };
    }
  }
  return best?.node;
}
