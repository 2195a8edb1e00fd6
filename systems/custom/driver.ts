import type { Node } from '../../core/cluster/cluster.ts';
import type { Settings } from '../../core/options/settings.ts';
import type { VirtualNetwork } from '../../core/simulation/virtual-network.ts';
import type { Driver } from '../../core/system/system.ts';
import { createStartHooks } from './after-start.ts';
import { createApiDriver } from './api/driver.ts';
import type { LoadedApi } from './api/load.ts';
import { toOperationNames } from './clients/client-call.ts';
import type { ClientOptions } from './clients/client-options.ts';
import type { SystemDefinition } from './definition.ts';
import type { Directory } from './directory.ts';
import type { NodeKnowledge } from './faults/bound-nemesis.ts';
import { createFunctionClient } from './clients/function-client.ts';
import { createGrpcConnector } from './clients/grpc-client.ts';
import { createHttpClient } from './clients/http-client.ts';
import { mergeHeaders } from './clients/http-headers.ts';
import type { HttpClient } from './clients/http-requests.ts';
import { createInspector } from './inspect.ts';
import { KeyUse } from './clients/key-use.ts';
import { hasLeader } from './leadership.ts';
import type { NodeNames } from './node-names.ts';
import { createTargetFactory } from './node-requests.ts';
import type { ClusterPeer, SetupTarget } from './peer.ts';
import { createProgramPool } from './clients/program-client.ts';
import type { Query } from './clients/query.ts';
import { type UserFunction, readsField } from './clients/rehearsal.ts';
import { runSetup } from './setup.ts';
import type { SimulatedFunctions } from './simulated/functions.ts';
import { getClock } from './system-clock.ts';
import { withReconnection } from './clients/reconnect.ts';
import { createTextClient, createTextQuery } from './clients/text-client.ts';
import { withTransactions } from './transactions.ts';

interface DriverParts {
  readonly clients: Clients;
  readonly directory: Directory;
  readonly names: NodeNames;
  /** The working directory of commands. */
  readonly cwd: string;
  readonly api?: LoadedApi | undefined;
}

const readyMs = 1000;

/** Creates the client side of a custom system: its operations, status queries and setup. */
export function createDriver(
  definition: SystemDefinition<unknown>,
  { clients, directory, names, cwd, api }: DriverParts,
): Driver & NodeKnowledge {
  const headers = findHttpClient(definition)?.options.headers ?? {};
  const createTarget = createTargetFactory(
    directory,
    api?.headers === undefined ? headers : mergeHeaders(api.headers, headers),
    (client) => (client ? createClients({ client }, cwd) : clients).query,
  );
  const connect = (
    node: Node,
    options: Pick<ClientOptions, 'timeoutMs' | 'onTimeout' | 'clock' | 'settings'>,
  ) =>
    clients.connect({
      ...options,
      asksAllNodes: definition.asksAllNodes === true,
      node: directory.describe(node),
      nodes: node.isBalancer === true ? hiddenPeers : directory.describeCluster(node),
      transport: directory.getTransport(node),
    });
  let settings: Settings = {};
  let isLeaseIgnored: boolean | undefined;
  const reader = (node: Node) =>
    connect(node, { timeoutMs: readyMs, clock: getClock(node), settings });
  const createSetupTarget = (node: Node, signal: AbortSignal): SetupTarget => ({
    ...createTarget(node, signal),
    internal: directory.getInternalEndpoint(node),
  });
  const startHooks = createStartHooks(definition, {
    createTarget: createSetupTarget,
    listCluster: directory.listCluster,
  });
  const { inspect, assertReady } = createInspector({
    definition,
    createTarget,
    pollStartHook: startHooks.poll,
    resolveNode: names.find,
    reader: clients.operations.includes('read') ? reader : null,
  });
  return {
    operations: clients.operations,
    ignoresKeys: (operations) =>
      definition.hasKeys === undefined && clients.keyUse !== undefined
        ? clients.keyUse.ignoresKeys(operations)
        : definition.hasKeys === false,
    rehearseUpdates: clients.rehearse,
    ignoresLease: () => (isLeaseIgnored ??= ignoresLease(definition)),
    reportsLeader: hasLeader(definition),
    ...(api && { api: createApiDriver(api, directory, headers) }),
    connect,
    inspect,
    async setup(nodes, _workload, options) {
      directory.learnCluster(nodes);
      settings = options?.settings ?? {};
      const network = nodes[0]?.virtualNetwork;
      if (network !== undefined) await clients.startSimulated?.(network);
      await runSetup(definition, nodes, {
        ...options,
        clock: getClock(nodes[0]),
        directory: cwd,
        createTarget: createSetupTarget,
        pollStartHook: startHooks.poll,
        assertReady,
      });
    },
    createTarget: createSetupTarget,
    listKnownNodes: () => directory.listKnownNodes(),
    adoptCluster(nodes, known) {
      directory.learnKnownNodes(known);
      startHooks.adopt(nodes);
      directory.learnCluster(nodes);
    },
    close() {
      startHooks.close();
      clients.close?.();
      return Promise.resolve();
    },
  };
}

/** Returns the definition's client if `http` created it. */
export function findHttpClient({ client }: SystemDefinition<unknown>): HttpClient | undefined {
  return 'kind' in client && client.kind === 'http' ? client : undefined;
}

/**
 * Stands in for `nodes` behind a load balancer, and throws on access: a client that bypassed the
 * balancer would invalidate the test.
 */
const hiddenPeers = new Proxy<readonly ClusterPeer[]>([], {
  get() {
    throw new Error(
      'the client uses `nodes`, which a load balancer hides; set `asksAllNodes: true` in the definition, or omit --via-balancer',
    );
  },
});

/** The request of a template, or the rehearsal of a function, shows whether it uses `leaseMs`. A program gets it anyway. */
function ignoresLease({ client }: SystemDefinition<unknown>): boolean {
  if (!('kind' in client)) {
    const acquire = Reflect.get(client, 'acquire') as UserFunction | undefined;
    return acquire !== undefined && !readsField(acquire, client, 'leaseMs');
  }
  if (client.kind === 'program') return false;
  const { acquire } = client.kind === 'grpc' ? client.calls : client.requests;
  return acquire !== undefined && !JSON.stringify(acquire).includes('{leaseMs}');
}

interface Clients {
  readonly operations: Driver['operations'];
  /** Absent if dtest cannot tell which operations use their key. */
  readonly keyUse?: KeyUse;
  /** Finds out which functions use their key, before any is called. */
  readonly rehearse?: () => void;
  /** Why no operation can succeed, whatever the nodes do, or null. */
  whyUnavailable?(): string | null;
  /** Prepares a simulation for the client and the hooks. */
  startSimulated?(network: VirtualNetwork): Promise<void> | undefined;
  connect(options: ClientOptions): ReturnType<Driver['connect']>;
  /** Absent for HTTP, which hooks can always use, and for functions. */
  readonly query?: Query;
  close?(): void;
}

/** Creates the source of connections for the definition's kind of client. */
export function createClients(
  { client, addresses }: Pick<SystemDefinition<unknown>, 'client' | 'addresses'>,
  cwd: string,
  simulated?: SimulatedFunctions,
): Clients {
  const isExisting = addresses !== undefined;
  if (!('kind' in client)) {
    const keyUse = new KeyUse();
    return {
      keyUse,
      rehearse: () => keyUse.rehearse(client),
      operations: toOperationNames(withTransactions(Object.keys(client))),
      startSimulated: (network) => simulated?.start(network),
      connect(options) {
        const network = options.transport?.virtualNetwork;
        const functions = network && simulated?.bindClient(network);
        return withReconnection(
          () => Promise.resolve(createFunctionClient(client, options, keyUse, functions)),
          options.clock,
        );
      },
    };
  }
  if (client.kind === 'grpc') {
    const connector = createGrpcConnector(client, cwd);
    return {
      whyUnavailable: connector.whyUnavailable,
      query: connector.query,
      operations: toOperationNames(Object.keys(client.calls)),
      keyUse: KeyUse.ofRequests(client.calls, isExisting),
      connect: (options) => Promise.resolve(connector.connect(options)),
    };
  }
  if (client.kind === 'http') {
    return {
      operations: toOperationNames(Object.keys(client.requests)),
      keyUse: KeyUse.ofRequests(client.requests, isExisting),
      connect: (options) => Promise.resolve(createHttpClient(client, options)),
    };
  }
  if (client.kind === 'text') {
    return {
      operations: toOperationNames(Object.keys(client.requests)),
      keyUse: KeyUse.ofRequests(client.requests, isExisting),
      query: createTextQuery(client, cwd),
      connect: (options) => Promise.resolve(createTextClient(client, options, cwd)),
    };
  }
  const pool = createProgramPool(client, cwd);
  return {
    operations: toOperationNames(client.operations),
    ...pool,
    connect: (options) => withReconnection(() => pool.connect(options), options.clock),
  };
}
