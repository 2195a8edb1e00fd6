import { json } from 'node:stream/consumers';
import type { Cluster, Node } from '../../core/cluster/cluster.ts';
import type { Launch, System } from '../../core/system/system.ts';
import { connect } from 'node:net';
import { eventually } from '../../core/testing/eventually.ts';
import type { WorldOptions } from '../../core/cluster/world.ts';
import { createLaunch, createTraits } from '../../core/system/defaults.ts';
import { docker } from '../index.ts';

/**
 * A program for `node -e` in a container. It appends to a file on each start, and sends UDP
 * greetings to its peers.
 */
const program = `
const [place] = process.argv.slice(1).map((word) => JSON.parse(word));
const fs = require('node:fs');
const file = place.dataDir + '/starts';
fs.appendFileSync(file, 'x');
const heard = Object.fromEntries(Object.keys(place.peers).map((id) => [id, 0]));
const idOf = Object.fromEntries(Object.entries(place.peers).map(([id, at]) => [at.peer.host, id]));
const socket = require('node:dgram').createSocket('udp4');
socket.on('message', (_, { address }) => heard[idOf[address]]++);
socket.on('error', () => {});
socket.bind(place.listen.peer.port);
setInterval(() => {
  for (const { peer } of Object.values(place.peers)) socket.send('hello', peer.port, peer.host, () => {});
}, 20);
const status = () => JSON.stringify({
  wallMs: Date.now(),
  id: place.id, starts: fs.statSync(file).size, heard, pid: process.pid,
  capabilities: /CapEff:\\s*(\\w+)/.exec(fs.readFileSync('/proc/self/status', 'utf8'))[1],
});
require('node:net').createServer((client) => client.on('error', () => {}).end(status()))
  .listen(place.listen.client.port, place.listen.client.host, () => console.log(place.id + ' listens'));
`;

const launch: Launch = createLaunch({
  ports: [
    { name: 'client', port: 7000, reachedBy: 'clients' },
    { name: 'peer', port: 7001, reachedBy: 'peers' },
  ],
  image: { kind: 'bundled' },
  command: ({ start: _start, ...place }) => [
    place.nodeBinary,
    '-e',
    program,
    JSON.stringify(place),
  ],
});

const refuse = () => Promise.reject(new Error('The chatter has no clients.'));

/**
 * A system whose nodes count the messages from each peer, so that real traffic shows the state of
 * the links.
 */
export const chatter: System = {
  name: 'chatter',
  summary: 'nodes that greet each other and count the greetings',
  driver: {
    operations: [],
    connect: refuse,
    inspect: refuse,
  },
  settings: [],
  traits: createTraits(),
  launch,
};

export interface ChatterStatus {
  readonly id: string;
  /** The number of starts on this data directory. */
  readonly starts: number;
  /** Greetings by sender since the last start. */
  readonly heard: Readonly<Record<string, number>>;
  readonly capabilities: string;
  /** The node's wall clock. */
  readonly wallMs: number;
}

const answerTimeoutMs = 30_000;

/** Fetches the status of the test program that exchanges messages with its peers. */
export async function askChatter(node: Node): Promise<ChatterStatus> {
  const { host, port } = node.addresses.client ?? { host: '', port: 0 };
  const socket = connect({ host, port });
  socket.setTimeout(answerTimeoutMs, () => socket.destroy(new Error(`${node.id} says nothing`)));
  return (await json(socket)) as ChatterStatus;
}

/** Waits until the program of a node answers, and returns its status. */
export function waitForChatter(node: Node): Promise<ChatterStatus> {
  return eventually(`an answer of ${node.id}`, () => askChatter(node).catch(() => undefined));
}

/**
 * Starts a cluster and waits for its programs to listen. `start` alone resolves as soon as the
 * containers run.
 */
export async function startChatter(options: WorldOptions): Promise<Cluster> {
  const cluster = await docker.start(options);
  for (const node of cluster.nodes) await waitForChatter(node);
  return cluster;
}

/**
 * Returns the options for a five-node cluster of the chatter test program, whose nodes exchange
 * messages with their peers.
 */
export function chatterOptions(runId: string, owner = 'test'): WorldOptions {
  return {
    runId,
    owner,
    keep: false,
    nodes: ['n1', 'n2', 'n3', 'n4', 'n5'],
    system: chatter,
    settings: {},
    linkFaults: true,
    workDir: '',
  };
}
