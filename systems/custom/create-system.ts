import { resolve } from 'node:path';
import { fieldAliases, resolveAliases } from '../../core/aliases.ts';
import type { Node, WorldName } from '../../core/cluster.ts';
import type { Container } from '../../core/container.ts';
import type { Driver, ImageSpec, Launch, SourceFile, System } from '../../core/system.ts';
import type { ComposeProject } from './compose/project.ts';
import type { ClientOptions } from './client-options.ts';
import { parseCommand } from './commands.ts';
import type { SystemDefinition } from './definition.ts';
import { createFunctionClient } from './function-client.ts';
import { createGrpcConnector } from './grpc-client.ts';
import { createHttpClient } from './http-client.ts';
import { createInspector } from './inspect.ts';
import { type NodeNames, createNodeNames } from './node-names.ts';
import { toPeer, toPeers, listPorts, toStartingNode } from './nodes.ts';
import type { Peer, StartingNode } from './peer.ts';
import { createProgramPool } from './program-client.ts';
import { createSettingSpecs } from './settings.ts';
import { runSetup } from './setup.ts';
import { listExistingNodes, createExistingCluster } from './existing-cluster.ts';
import { systemClock } from './system-clock.ts';
import { withTransactions } from './transactions.ts';
import { toOperationNames } from './client-call.ts';

export interface Origin {
  /** The working directory of commands, and the base of relative paths. */
  readonly folder: string;
  /** The file that exports the definition. Undefined if the definition was passed as a value. */
  readonly file?: SourceFile;
}

/** Converts a user's definition to the internal `System` interface. */
export function createCustomSystem(
  declared: SystemDefinition<unknown>,
  origin: Origin,
  composed: ComposeProject | null,
): System {
  const definition = resolveAliases(declared, fieldAliases.system);
  const { name, summary, nodes = 3, addresses: at, workloads = [], nemeses = [] } = definition;
  const { checkerOptions } = definition;
  const names = createNodeNames();
  const folder = resolve(origin.folder, definition.cwd ?? '.');
  const places = at === undefined ? [] : listExistingNodes(at);
  names.learn(places.map((place) => ({ id: place.id, address: place.name })));
  const given = at === undefined ? composed?.nodes.size : places.length;
  const clients = createClients(definition, folder, names);
  const existing = createExistingCluster(definition);
  const clusters = new WeakMap<Node, readonly Node[]>();
  const reader = (node: Node) =>
    clients.connect({
      node: toPeer(node.id, node.addresses),
      timeoutMs: readyMs,
      clock: systemClock,
    });
  return {
    name,
    summary:
      summary ?? `A custom system${origin.file === undefined ? '' : `, ${origin.file.path}`}.`,
    ...(origin.file === undefined ? {} : { file: origin.file }),
    driver: {
      operations: clients.operations,
      connect: (node, options) =>
        clients.connect({
          ...options,
          asksAllNodes: definition.asksAllNodes === true,
          node: toPeer(node.id, node.addresses),
          nodes: node.isBalancer === true ? hiddenPeers : toPeers(clusters.get(node) ?? [node]),
        }),
      inspect: createInspector({
        definition,
        resolveNode: names.find,
        reader: clients.operations.includes('read') ? reader : null,
      }),
      async setup(nodes) {
        for (const node of nodes) clusters.set(node, nodes);
        names.learn(nodes);
        await runSetup(definition, nodes);
      },
      close() {
        clients.close();
        return Promise.resolve();
      },
    },
    extensions: { workloads, nemeses },
    traits: {
      checkerOptions: typeof checkerOptions === 'function' ? checkerOptions : () => checkerOptions,
      mayHoldOldKeys: true,
      expectedExits: definition.expectedExits ?? [],
      needsBaseline: definition.baseline !== false,
      fullRestart: definition.fullRestart !== false,
      defaultNodes: given ?? nodes,
      targetsLeaderFirst: definition.leader !== undefined,
      isHttp: 'kind' in definition.client && definition.client.kind === 'http',
      asksAllNodes: definition.asksAllNodes === true,
      ...(given === undefined ? {} : { maxNodes: given }),
    },
    ...(existing === undefined ? {} : { existing }),
    ...(composed === null ? {} : { warnings: composed.warnings }),
    settings: createSettingSpecs(definition),
    constraints: {
      checkWorld: (world) => findUnsupportedReason(definition, world),
      checkSettings: () => clients.obstacle?.() ?? null,
    },
    launch: createLaunch(definition, composed, { folder, names }),
  };
}

const readyMs = 1000;

/**
 * Stands in for `nodes` behind a load balancer, and throws on access: a client that bypassed the
 * balancer would invalidate the test.
 */
const hiddenPeers = new Proxy<readonly Peer[]>([], {
  get() {
    throw new Error(
      'the client uses `nodes`, which a load balancer hides; set `asksAllNodes: true` in the definition, or omit --via-balancer',
    );
  },
});

function findUnsupportedReason(
  { image, packages, command, compose }: SystemDefinition<unknown>,
  world: WorldName,
): string | null {
  if (world === 'docker' && (image ?? packages ?? compose) === undefined) {
    if (command === undefined) return 'its definition has neither `image` nor `compose`';
    if (process.platform !== 'linux') {
      return "its definition has neither `image` nor `compose`, and only on Linux can a container run this machine's programs";
    }
  }
  if (world === 'local' && command === undefined) return 'its definition has no `command`';
  return null;
}

interface Clients {
  readonly operations: Driver['operations'];
  /** Why no operation can succeed, whatever the nodes do, or null. */
  obstacle?(): string | null;
  connect(options: ClientOptions): ReturnType<Driver['connect']>;
  close(): void;
}

function createClients(
  { client }: SystemDefinition<unknown>,
  folder: string,
  names: NodeNames,
): Clients {
  const noop = (): void => undefined;
  if (!('kind' in client)) {
    return {
      operations: toOperationNames(withTransactions(Object.keys(client))),
      connect: (options) => Promise.resolve(createFunctionClient(client, options)),
      close: noop,
    };
  }
  if (client.kind === 'grpc') {
    const connector = createGrpcConnector(client, folder);
    return {
      obstacle: connector.obstacle,
      operations: toOperationNames(Object.keys(client.calls)),
      connect: (options) => Promise.resolve(connector.connect(options)),
      close: noop,
    };
  }
  if (client.kind === 'http') {
    return {
      operations: toOperationNames(Object.keys(client.requests)),
      connect: (options) => Promise.resolve(createHttpClient(client, options, names.findByAddress)),
      close: noop,
    };
  }
  const pool = createProgramPool(client, folder);
  return { operations: toOperationNames(client.operations), ...pool };
}

function createLaunch(
  definition: SystemDefinition<unknown>,
  composed: ComposeProject | null,
  { folder, names }: { readonly folder: string; readonly names: NodeNames },
): Launch {
  const [first] = composed?.nodes.values() ?? [];
  const { command = '', env = {}, files = {}, logs } = definition;
  const describeNode = (...[place, settings]: Parameters<Launch['command']>): StartingNode => {
    const node = toStartingNode(place, settings);
    names.learn(node.nodes);
    return node;
  };
  return {
    ports: listPorts({ port: composed?.port ?? 8080, ...definition }),
    image: createImageSpec(definition, first),
    ...(definition.sharesAddresses === true ? { sharesAddresses: true } : {}),
    ...(composed === null ? {} : createComposeLaunch(definition, composed, names)),
    folder,
    ...(logs === undefined ? {} : { logs }),
    command: (...place) =>
      parseCommand(typeof command === 'function' ? command(describeNode(...place)) : command),
    environment(...place) {
      const variables = typeof env === 'function' ? env(describeNode(...place)) : env;
      const given = Object.entries(variables).filter(([, value]) => value !== undefined);
      return {
        ...composed?.nodes.get(place[0].id)?.environment,
        ...Object.fromEntries(given.map(([name, value]) => [name, String(value)])),
      };
    },
    files: (...place) => (typeof files === 'function' ? files(describeNode(...place)) : files),
  };
}

function createImageSpec(
  { image, packages }: SystemDefinition<unknown>,
  composed: Container | undefined,
): ImageSpec {
  const reference = image ?? composed?.image ?? '';
  if (packages === undefined) {
    return reference === ''
      ? { kind: 'host' }
      : { kind: 'registry', reference, startsItself: true };
  }
  return reference === ''
    ? { kind: 'packages', packages }
    : { kind: 'registry', reference, packages };
}

/** Services address each other by their names in the Compose file. */
function createComposeLaunch(
  definition: SystemDefinition<unknown>,
  { nodes, companions, port: commonPort = 8080 }: ComposeProject,
  names: NodeNames,
): Pick<Launch, 'alias' | 'container' | 'companions' | 'getPorts'> {
  const allAliases = [...nodes.values()].flatMap(({ aliases = [] }) => aliases);
  const isUnique = (alias: string): boolean =>
    allAliases.indexOf(alias) === allAliases.lastIndexOf(alias);
  for (const [id, { name, aliases = [] }] of nodes) {
    names.learn([name, ...aliases.filter(isUnique)].map((address) => ({ id, address })));
  }
  return {
    alias: (id) => nodes.get(id)?.name,
    container: (id) => nodes.get(id),
    getPorts(id) {
      const { configuredPort, port = commonPort } = nodes.get(id) ?? {};
      const specs = listPorts({ port, ...definition });
      // Clients connect to the first port.
      return specs.map((spec, at) =>
        at === 0 ? { ...spec, port: configuredPort ?? spec.port } : spec,
      );
    },
    companions,
  };
}
