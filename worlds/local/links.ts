import {
  type ImpairableNetwork,
  type Link,
  type LinkEvidence,
  type LinkState,
  type Network,
  type ClientCuts,
  type TrafficHold,
  healthyLinks,
  assertSupportedImpairments,
} from '../../core/cluster/cluster.ts';
import { mutex } from '../../core/concurrent/mutex.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { System } from '../../core/system/system.ts';
import { getScriptTimeoutMs } from '../links/shell.ts';
import type { ClusterNetwork, NetworkContext } from './cluster-network.ts';
import type { NamespaceProblem } from './namespaces/support.ts';
import { adviseOnProblem } from './network-mode.ts';
import { clientsEndpoint, listClientRoutes, listPeerRoutes } from './node-config.ts';
import { type Proxies, startProxies } from './proxies.ts';

/**
 * Opens a proxy for every link. `fallback` says why the nodes have no network namespaces,
 * if they should have.
 */
export async function startProxiedNetwork(
  { options, mark, directory, runFile, reserved }: NetworkContext,
  fallback: NamespaceProblem | undefined,
): Promise<ClusterNetwork> {
  const { nodes, keep, system, clientFaults } = options;
  await using undo = new AsyncDisposableStack();
  const timeoutMs = getScriptTimeoutMs(system.traits);
  const proxies = undo.use(await startProxies({ mark, keep, directory, timeoutMs }));
  options.onProgress?.('opening a proxy for every link');
  const fallbackFacts = fallback && {
    networkFallback: fallback.reason,
    networkRemedy: adviseOnProblem(system, fallback),
  };
  if (fallback !== undefined) options.onProgress?.(describeFallback(system, fallback));
  await runFile.add('proxies', proxies.process);
  const routes = [
    ...listPeerRoutes(nodes, system.launch.ports, reserved),
    ...(clientFaults === true ? listClientRoutes(system.launch.ports, reserved) : []),
  ];
  const dial = await proxies.send({ kind: 'open', routes });
  undo.move();
  return {
    network: createProxiedNetwork(nodes, proxies),
    facts: {
      network: 'proxies',
      links: 'proxy',
      ...fallbackFacts,
    },
    listens: reserved,
    dial,
    abandon() {
      proxies.abandon();
      return Promise.resolve();
    },
    [Symbol.asyncDispose]: () => proxies[Symbol.asyncDispose](),
  };
}

function describeFallback(system: System, problem: NamespaceProblem): string {
  return (
    `links go through TCP proxies, because ${problem.reason}. Faults miss UDP and addresses that nodes ` +
    `advertise to each other; if the nodes use either, ${adviseOnProblem(system, problem)}`
  );
}

/** Leaves the nodes on the host's loopback, where their links cannot be cut. */
export function openDirectNetwork({ reserved }: NetworkContext): ClusterNetwork {
  return {
    network: createDirectNetwork(),
    facts: { network: 'direct', links: 'direct' },
    listens: reserved,
    dial: [],
    abandon: () => Promise.resolve(),
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
}

/**
 * Creates a network whose links can be cut and impaired through proxies. Changes are serialized.
 */
function createProxiedNetwork(
  nodes: readonly NodeId[],
  proxies: Proxies,
): Network & ImpairableNetwork & ClientCuts {
  let cut: readonly Link[] = [];
  let cutFromClients: readonly Link[] = [];
  const serialize = mutex();
  const put = (): Promise<LinkEvidence> =>
    proxies.send({ kind: 'apply', cut: [...cut, ...cutFromClients] });
  return {
    apply: (state) =>
      serialize(() => {
        assertKnownLinks(state.cut, nodes);
        cut = state.cut;
        return put();
      }),
    impair: (links) =>
      serialize(() => {
        assertKnownLinks(links, nodes);
        const partly = links.filter(({ loss }) => loss < 1);
        assertSupportedImpairments(
          partly,
          streamImpairments,
          'a stream of bytes cannot drop, duplicate or reorder data',
        );
        return proxies.send({ kind: 'impair', links });
      }),
    hold: createProxiedHold(proxies),
    distances: {
      set: (roundTrips) => proxies.send({ kind: 'distances', roundTrips }),
      measureMs: (links) => serialize(() => proxies.send({ kind: 'measure', links })),
    },
    cutClients: (ids) =>
      serialize(() => {
        cutFromClients = ids.flatMap((id) => [
          { from: clientsEndpoint, to: id },
          { from: id, to: clientsEndpoint },
        ]);
        return put();
      }),
    dropped: async () => (await proxies.send({ kind: 'count' })).held,
    carried: async () => (await proxies.send({ kind: 'count' })).passed,
    traffic: async () =>
      (await proxies.send({ kind: 'traffic' })).filter(
        ({ from, to }) => from !== clientsEndpoint && to !== clientsEndpoint,
      ),
    countImpairments: async () => {
      const { delayed, resets } = await proxies.send({ kind: 'count' });
      return { delayed, resets };
    },
  };
}

function createProxiedHold(proxies: Proxies): TrafficHold {
  const hold = async (links: readonly Link[]): Promise<void> => {
    await proxies.send({ kind: 'hold', links });
  };
  return {
    prepare: () => Promise.resolve(),
    begin: hold,
    advance: (releases) => proxies.send({ kind: 'advance', releases }),
    end: () => hold([]),
  };
}

const streamImpairments = [
  ...(['delayMs', 'slowMs', 'correlation', 'backlog', 'afterMs'] as const),
  ...(['bytesPerSecond', 'pieceBytes', 'resets', 'closes', 'idleCloses'] as const),
];

/** Creates the network of a cluster without proxies, whose links cannot be cut. */
function createDirectNetwork(): Network {
  const evidence: LinkEvidence = { mechanism: 'direct', appliedMs: 0, verifiedMs: 0, probes: 0 };
  return {
    apply: ({ cut }: LinkState) =>
      cut.length === healthyLinks.cut.length
        ? Promise.resolve(evidence)
        : Promise.reject(
            new Error(
              'expected healthy links, because this cluster was started without link faults, got ' +
                `${cut.length} to cut; plan a link fault`,
            ),
          ),
    dropped: () => Promise.resolve(0),
  };
}

function assertKnownLinks(links: readonly Link[], nodes: readonly NodeId[]): void {
  for (const { from, to } of links) {
    if (from !== to && nodes.includes(from) && nodes.includes(to)) continue;
    throw new Error(
      `expected a link between two of ${nodes.join(', ')}, got ${from} → ${to}; nothing was changed`,
    );
  }
}
