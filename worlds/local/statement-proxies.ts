/*
 * A statement proxy acts as a sidecar of its caller: it connects to the address that the caller
 * would have used, from the caller's network namespace. Link faults therefore apply behind it.
 */
import type { AddressInfo, Server } from 'node:net';
import type { Address } from '../../core/cluster/cluster.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { mapNodeNames } from '../../core/system/roles.ts';
import { settleAll } from '../../core/concurrent/settle-all.ts';
import { type StatementRoute, clientCaller } from '../../core/system/statement.ts';
import { listStatementRoutes } from '../../core/system/statement-routes.ts';
import type { NodeConfig } from '../../core/system/system.ts';
import type { WorldOptions } from '../../core/cluster/world.ts';
import { getScriptTimeoutMs } from '../links/shell.ts';
import { type ProxySet, createProxySet, listenOn } from '../statements/proxies.ts';
import type { ClusterNetwork, NetworkContext } from './cluster-network.ts';
import type { HelperProcess } from './helper-process.ts';
import type { RelayRequest } from './namespaces/relay-messages.ts';
import { startRelay } from './namespaces/relays.ts';
import { openServerSocket } from './namespaces/server-socket.ts';
import type { LocalNode } from './node.ts';
import { type Ports, getClientAddresses, getPeerAddresses } from './node-config.ts';
import { loopback, reservePorts } from './ports.ts';

export interface LocalStatementProxies extends AsyncDisposable {
  readonly proxies: ProxySet;
  /** Replaces the addresses of a node's callees by those of its proxies. */
  redirectNode(config: NodeConfig): NodeConfig;
  /** Makes the proxies of a callee follow its starts and kills, and its clients use one if faults need that. */
  attach(node: LocalNode): LocalNode;
}

const asksForTls = /[?&][\w-]*(?:ssl|tls)[\w-]*=(?!disable|false)/i;

type Relay = HelperProcess<RelayRequest>;

/** Opens a proxy for every route. Those of a node refuse connections until it has started. */
export async function startStatementProxies(
  context: NetworkContext,
  links: ClusterNetwork,
): Promise<LocalStatementProxies> {
  const { system, nodes, clientStatements = false } = context.options;
  const { databases, ports: specs } = system.launch;
  const routes = listStatementRoutes(system, nodes);
  await using undo = new AsyncDisposableStack();
  const { ports } = undo.use(await reservePorts(routes.length));
  const relays = await startRelays(context, links, routes, undo);
  const proxies = undo.use(createProxySet((...opaque) => warnOfOpaque(context.options, ...opaque)));
  const addresses = new Map<StatementRoute, Address>();
  const portName = specs[0]?.name ?? '';
  for (const [index, route] of routes.entries()) {
    const address = { host: loopback, port: ports[index] ?? 0 };
    const database = databases.find(({ role, server }) => [role, server].includes(route.callee));
    const external = typeof database?.server === 'object' ? database.server : undefined;
    const target = external ?? listCalleeAddresses(route, links)[portName];
    if (target === undefined) continue;
    const relay = relays.get(route.caller);
    const dialed =
      relay === undefined || external !== undefined ? target : await forward(relay, target);
    // Unless its URL asks for TLS, dtest's own client also reaches the server in clear text.
    const declinesTls = database !== undefined && !asksForTls.test(database.formatUrl(target));
    await proxies.open(route, { ...dialed, declinesTls }, () =>
      relay === undefined ? listenOn(address) : listenInNamespace(relay, address),
    );
    addresses.set(route, address);
  }
  for (const id of nodes) await proxies.setListening(id, false);
  const resources = undo.move();
  return {
    proxies,
    redirectNode(config) {
      const peers = { ...config.peers };
      const externalServers: Record<string, Address> = {};
      for (const [{ caller, callee }, address] of addresses) {
        if (caller !== config.id) continue;
        if (callee in peers) peers[callee] = { ...peers[callee], [portName]: address };
        else externalServers[callee] = address;
      }
      return { ...config, peers, externalServers };
    },
    attach(node) {
      const isDatabase = databases.some(({ server }) => server === node.id);
      const address = proxies.getClientAddress(node.id);
      const isRedirected = clientStatements && !isDatabase && address !== undefined;
      return {
        ...followLifeCycle(node, proxies),
        ...(isRedirected && { addresses: { ...node.addresses, [portName]: address } }),
      };
    },
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

function warnOfOpaque(
  { system, nodes, onWarning }: WorldOptions,
  { caller, callee }: StatementRoute,
  reason: string,
): void {
  const names = mapNodeNames({ nodes: nodes.length, roles: system.traits.roles });
  const ends = `from ${names.get(caller) ?? 'the clients'} to ${names.get(callee) ?? callee}`;
  onWarning?.(`dtest cannot see the statements of a connection ${ends}, because ${reason}`);
}

/** A caller can tell a refused connection from a broken one, and may rely on that. */
function followLifeCycle(node: LocalNode, proxies: ProxySet): LocalNode {
  const close = (): Promise<void> => proxies.setListening(node.id, false);
  return {
    ...node,
    start: () => node.start().then(() => proxies.setListening(node.id, true)),
    kill: () => close().then(() => node.kill()),
    stop: () => node.stop().finally(close),
  };
}

function listCalleeAddresses(
  { caller, callee }: StatementRoute,
  { listens, dial, namespaces }: ClusterNetwork,
): Ports {
  if (caller !== clientCaller) return getPeerAddresses({ from: caller, to: callee }, listens, dial);
  return namespaces?.get(callee)?.addresses ?? getClientAddresses(callee, listens, dial);
}

/** Starts a relay in the namespace of each caller that has one. */
async function startRelays(
  { mark, directory, runFile, options: { system } }: NetworkContext,
  { namespaces }: ClusterNetwork,
  routes: readonly StatementRoute[],
  undo: AsyncDisposableStack,
): Promise<ReadonlyMap<NodeId, Relay>> {
  const callers = [...(namespaces ?? [])].filter(([id]) =>
    routes.some(({ caller }) => caller === id),
  );
  const options = {
    mark,
    keep: false,
    directory,
    runFile,
    timeoutMs: getScriptTimeoutMs(system.traits),
  };
  const started = callers.map(
    async ([id, { enter }]) => [id, await startRelay(id, enter, options, undo)] as const,
  );
  return new Map(await settleAll(started));
}

/** Returns an address on the host that leads to `target` in the relay's namespace. */
async function forward(relay: Relay, target: Address): Promise<Address> {
  const socket = await openServerSocket({ protocol: 'tcp', host: loopback, port: 0 });
  const { port } = socket.address() as AddressInfo;
  await relay.send({ kind: 'serve', key: String(port), target }, socket);
  return { host: loopback, port };
}

async function listenInNamespace(relay: Relay, address: Address): Promise<Server> {
  const { socket } = await relay.send({ kind: 'open', protocol: 'tcp', ...address });
  return socket as Server;
}
