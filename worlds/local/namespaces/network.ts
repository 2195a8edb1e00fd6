import { getServers } from 'node:dns';
import { isIPv4 } from 'node:net';
import { type Network, type Node, healthyLinks } from '../../../core/cluster/cluster.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import { settleAll } from '../../../core/concurrent/settle-all.ts';
import type { WorldOptions } from '../../../core/cluster/world.ts';
import type { LinkEnd } from '../../links/link-end.ts';
import { probePort } from '../../links/link-rules.ts';
import { type PacketNetwork, createPacketNetwork } from '../../links/packet-network.ts';
import { getScriptTimeoutMs } from '../../links/shell.ts';
import type { ClusterNetwork, NetworkContext, NodeNamespace } from '../cluster-network.ts';
import { canFallBackToProxies } from '../network-mode.ts';
import { type PortsByNode, selectPorts } from '../node-config.ts';
import { type Holder, startHolder } from './holder.ts';
import {
  type Addressing,
  type Subnet,
  buildHubScript,
  buildNodeScript,
  chooseSubnet,
  useReno,
} from './layout.ts';
import { startPacketHold } from './packet-hold.ts';
import { findNamespaceProblem } from './problems.ts';
import { type PortSync, type SyncedNode, startPortSync } from './port-sync.ts';
import { startRelays } from './relays.ts';
import {
  type NamespaceTools,
  createEnterCommand,
  createUnshareCommand,
  createUserCommand,
} from './support.ts';
import { assignUsualPorts } from './usual-ports.ts';

/** Gives each node a network namespace, connects them, and makes the nodes reachable from the host. */
export async function startNamespaces(
  context: NetworkContext,
  tools: NamespaceTools,
  addressing: Addressing,
): Promise<ClusterNetwork> {
  const { options, mark, directory, runFile, reserved } = context;
  options.onProgress?.('creating a network namespace for every node');
  await using undo = new AsyncDisposableStack();
  const subnet = chooseSubnet(options.nodes);
  const { listens, onHost } =
    addressing === 'loopback'
      ? { listens: reserved, onHost: reserved }
      : await assignUsualPorts(subnet, options.system.launch.ports, reserved);
  const timeoutMs = getScriptTimeoutMs(options.system.traits);
  const hold = async (prefix: readonly string[], name: string): Promise<Holder> =>
    undo.use(await startHolder(prefix, name, mark, timeoutMs));

  const hub = await hold(createUnshareCommand(tools, '--net'), 'the network namespace of the hub');
  const enterHub = createEnterCommand(tools, hub.pid);
  const relays = undo.use(
    await startRelays({ mark, keep: options.keep, directory, enterHub, runFile, timeoutMs }),
  );
  const host = await hold([], 'the network namespace of the host');
  const nodes = await settleAll(
    [...subnet.addresses].map(async ([id, address]) => {
      const prefix = [...enterHub, tools.unshare, '--net'];
      const { pid, shell } = await hold(prefix, `the network namespace of ${id}`);
      if (options.hasDistances === true) await shell.run(useReno);
      return { id, address, pid, shell, declared: mapDeclaredPorts(id, listens, onHost) };
    }),
  );
  const nameServer = getServers().find(isIPv4);
  await connectNodes({ hub, nodes, subnet, nameServer }, tools);
  // The hub forwards nothing, so the gateway is the only way out.
  const { isIsolated = false } = options;
  const resolver = nameServer === undefined ? undefined : { host: nameServer, port: 53 };
  if (!isIsolated) await relays.openGateway(subnet.hub, resolver);
  const sync = undo.use(
    startPortSync({
      addressing,
      hub: subnet.hub,
      iptables: tools.iptables,
      nodes,
      hostShell: host.shell,
      relays,
      permanent: options.clientFaults === true ? nodes.map(createClientProbe) : [],
    }),
  );
  await sync.refresh();
  const newPorts = await holdNewPorts(nodes, { tools, mark, sync }, undo);
  const network = createPacketNetwork(nodes.map((node) => toLinkEnd(node, options, listens)));
  const mechanisms = await verifyLinks(network, options);

  const resources = undo.move();
  return {
    network: guardNetwork(network, sync),
    facts: { network: 'namespaces', addressing, subnet: subnet.cidr, newPorts, ...mechanisms },
    listens,
    dial: [],
    hubPid: hub.pid,
    namespaces: new Map(nodes.map((node) => [node.id, toNamespace(node, { tools, onHost, sync })])),
    ...(!isIsolated &&
      canFallBackToProxies(options.system, addressing) && {
        findProblem: (started) => inspectStart(nodes, started, sync),
      }),
    async abandon() {
      await sync.refresh();
      await sync[Symbol.asyncDispose]();
      relays.abandon();
      await resources.disposeAsync();
    },
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

function toNamespace(
  { id, pid }: Topology['nodes'][number],
  { tools, onHost, sync }: { tools: NamespaceTools; onHost: PortsByNode; sync: PortSync },
): NodeNamespace {
  return {
    addresses: onHost[id] ?? {},
    pid,
    enter: [...createEnterCommand(tools, pid), ...createUserCommand(tools)],
    refresh: () => sync.refresh(id),
  };
}

interface Topology {
  readonly hub: Holder;
  readonly nodes: readonly (SyncedNode & Pick<Holder, 'pid'>)[];
  readonly subnet: Subnet;
  readonly nameServer: string | undefined;
}

async function connectNodes(topology: Topology, { iptables }: NamespaceTools): Promise<void> {
  const { hub, nodes, subnet, nameServer } = topology;
  const pids = nodes.map(({ pid }) => pid);
  await hub.shell.run(buildHubScript(subnet, pids, iptables));
  await settleAll(
    nodes.map(({ address, shell }) =>
      shell.run(buildNodeScript({ subnet, address, iptables, nameServer })),
    ),
  );
}

/** Resolves with how nodes come to reach a port that was just opened. */
async function holdNewPorts(
  nodes: Topology['nodes'],
  {
    tools,
    mark,
    sync,
  }: { readonly tools: NamespaceTools; readonly mark: string; readonly sync: PortSync },
  undo: AsyncDisposableStack,
): Promise<'immediate' | 'scanned'> {
  const holds = nodes.map(async (node) =>
    undo.use(
      await startPacketHold({
        enter: createEnterCommand(tools, node.pid),
        shell: node.shell,
        iptables: tools.iptables,
        mark,
        update: (isInbound) => sync.refreshQuietly(isInbound ? node.id : undefined),
      }),
    ),
  );
  return (await settleAll(holds)).includes(null) ? 'scanned' : 'immediate';
}

function mapDeclaredPorts(id: NodeId, listens: PortsByNode, onHost: PortsByNode) {
  const ports = Object.entries(listens[id] ?? {});
  return new Map(ports.map(([name, { port }]) => [port, onHost[id]?.[name]?.port ?? port]));
}

/** Client cuts are verified on a separate port, because the ports of a dead node are not published. */
function createClientProbe({ address }: SyncedNode) {
  const target = { host: address, port: probePort };
  return { protocol: 'tcp', ...target, target } as const;
}

function toLinkEnd(node: SyncedNode, { system }: WorldOptions, listens: PortsByNode): LinkEnd {
  const { id, address, shell } = node;
  const specs = system.launch.ports.filter(({ reachedBy }) => reachedBy !== 'peers');
  const ports = Object.values(selectPorts(listens[id] ?? {}, specs)).map(({ port }) => port);
  const forClients = { ports: [...ports, probePort], at: createClientProbe(node).target };
  return { id, address, shell, forClients };
}

/** Probes every link before the system starts, and returns the names of the mechanisms. */
async function verifyLinks(
  network: PacketNetwork,
  { linkFaults, linkImpairments }: WorldOptions,
): Promise<Readonly<Record<string, string>>> {
  if (!linkFaults) return { links: 'direct' };
  const { mechanism: links } = await network.apply(healthyLinks);
  if (linkImpairments !== true) return { links };
  return { links, flaws: await network.impairmentMechanisms() };
}

async function inspectStart(
  nodes: readonly SyncedNode[],
  started: readonly Pick<Node, 'id' | 'logs'>[],
  sync: PortSync,
): Promise<string | null> {
  await sync.refresh();
  const described = nodes.map(async (node) => ({
    ...node,
    listeners: sync.getListeners(node.id),
    log: (await started.find(({ id }) => id === node.id)?.logs()) ?? '',
  }));
  return findNamespaceProblem(await Promise.all(described), sync.getListeners());
}

/** Makes link changes fail after forwarding has failed, so that the run ends with the real cause. */
function guardNetwork(network: PacketNetwork, sync: PortSync): Network {
  return {
    ...network,
    async apply(state) {
      sync.assertHealthy();
      return network.apply(state);
    },
    // Nodes that exchange nothing cannot be partitioned, which the runner reports early.
    async carried() {
      const links = (await network.traffic?.()) ?? [];
      return links.reduce((sum, { delivered }) => sum + delivered, 0);
    },
  };
}
