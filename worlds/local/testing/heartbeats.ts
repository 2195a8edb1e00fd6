import { mkdir, mkdtempDisposable } from 'node:fs/promises';
import { once } from 'node:events';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { eventually } from '../../../core/testing/eventually.ts';
import type { Cluster, Link, Node } from '../../../core/cluster/cluster.ts';
import { type NodeId, nodeIds } from '../../../core/cluster/node-id.ts';
import type { System } from '../../../core/system/system.ts';
import type { WorldOptions } from '../../../core/cluster/world.ts';
import { createLaunch, createTraits } from '../../../core/system/defaults.ts';
import { localWorld } from '../world.ts';
import type { Heard, NodeConfig } from './heartbeat-node.ts';

const program = join(import.meta.dirname, 'heartbeat-node.ts');

/** The test system of the local world, whose nodes exchange numbered heartbeats. */
export const heartbeats: System = {
  name: 'heartbeats',
  summary: 'Counts aloud to its peers and says what it heard.',
  driver: {
    operations: ['read', 'write'],
    connect: (node) =>
      Promise.resolve({
        invoke: async ({ op, value }) => ({
          phase: 'ok',
          value: await ask(node, op === 'read' ? 'read' : `write ${JSON.stringify(value)}`),
        }),
        [Symbol.asyncDispose]: () => Promise.resolve(),
      }),
    inspect: async (node) => ({
      id: node.id,
      role: 'other',
      term: 0,
      commitIndex: 0,
      appliedIndex: 0,
      counters: { heard: Object.keys(await heardBy(node)).length },
    }),
  },
  settings: [],
  traits: createTraits(),
  launch: createLaunch({
    ports: [
      { name: 'client', port: 7000, reachedBy: 'clients' },
      { name: 'peer', port: 7001, reachedBy: 'peers' },
    ],
    image: { kind: 'bundled' },
    command: (place, settings) => [
      place.nodeBinary,
      program,
      JSON.stringify({ place, settings } satisfies NodeConfig),
    ],
  }),
};

/** A local world with temporary directories for one test. */
export interface Stage extends AsyncDisposable {
  readonly stateDir: string;
  readonly workDir: string;
  start(options?: Partial<WorldOptions>): Promise<Cluster>;
}

/** Creates temporary directories in which a test can start local clusters. */
export async function openStage(): Promise<Stage> {
  const root = await mkdtempDisposable(join(tmpdir(), 'dtest-local-test-'));
  const stateDir = join(root.path, 'state');
  const workDir = join(root.path, 'work');
  await mkdir(workDir);
  return {
    stateDir,
    workDir,
    start: (options) =>
      localWorld(stateDir).start({
        runId: 'run-1',
        owner: `test-${process.pid}`,
        keep: false,
        nodes: nodeIds(5),
        system: heartbeats,
        settings: {},
        linkFaults: true,
        workDir,
        ...options,
      }),
    [Symbol.asyncDispose]: () => root.remove(),
  };
}

/** Starts a cluster on a stage of its own, which is removed with it. */
export async function startOnStage(options?: Partial<WorldOptions>): Promise<Cluster> {
  await using undo = new AsyncDisposableStack();
  const cluster = undo.use(await undo.use(await openStage()).start(options));
  const resources = undo.move();
  return { ...cluster, [Symbol.asyncDispose]: () => resources.disposeAsync() };
}

/** The part of a node that is needed to connect to it. */
type NodeAddress = Pick<Node, 'id' | 'addresses'>;

const askDeadlineMs = 120_000;

/** Sends a line to a node on a new connection, and returns its response. */
export async function ask(node: NodeAddress, line: string): Promise<string> {
  const address = node.addresses.client;
  if (address === undefined) throw new Error(`expected ${node.id} to have a client port`);
  const socket = connect({ ...address, noDelay: true });
  try {
    socket.write(`${line}\n`);
    // The interface forwards the socket's errors, which make `once` reject.
    const lines = createInterface({ input: socket });
    const signal = AbortSignal.timeout(askDeadlineMs);
    const [answer] = (await once(lines, 'line', { signal })) as [string];
    return answer;
  } finally {
    socket.destroy();
  }
}

/** Fetches the heartbeats that a node has received, by sender. */
export async function heardBy(node: NodeAddress): Promise<Readonly<Record<NodeId, Heard>>> {
  return JSON.parse(await ask(node, 'heard')) as Record<NodeId, Heard>;
}

/** The heartbeats received on every directed link between these nodes, keyed by `from → to`. */
export async function heardOver(
  nodes: readonly NodeAddress[],
): Promise<ReadonlyMap<string, Heard>> {
  const all = await Promise.all(
    nodes.map(async (node) =>
      Object.entries(await heardBy(node)).map(
        ([from, heard]) => [linkName({ from, to: node.id }), heard] as const,
      ),
    ),
  );
  return new Map(all.flat());
}

export function linkName({ from, to }: Link): string {
  return `${from} → ${to}`;
}

/** Lists the directed links from one group of nodes to another. */
export function linksBetween(from: readonly NodeId[], to: readonly NodeId[]): Link[] {
  return from.flatMap((a) => to.filter((b) => b !== a).map((b) => ({ from: a, to: b })));
}

/** Both directions of every link between two groups. */
export function split(one: readonly NodeId[], other: readonly NodeId[]): Link[] {
  return [...linksBetween(one, other), ...linksBetween(other, one)];
}

/**
 * Returns the links that currently carry heartbeats, once each expected link has carried three.
 * Heartbeats that were already in flight are not counted: by its second response, a node has read
 * everything that arrived before the first request.
 */
export async function findLiveLinks(
  nodes: readonly NodeAddress[],
  expected: readonly Link[],
): Promise<readonly string[]> {
  await heardOver(nodes);
  const before = await heardOver(nodes);
  const moreOver = (now: ReadonlyMap<string, Heard>, name: string): number =>
    (now.get(name)?.count ?? 0) - (before.get(name)?.count ?? 0);
  let now = before;
  await eventually(`heartbeats over ${expected.map(linkName).join(', ')}`, async () => {
    now = await heardOver(nodes);
    return expected.every((link) => moreOver(now, linkName(link)) >= 3);
  });
  return [...now.keys()].filter((name) => moreOver(now, name) > 0).sort();
}
