import { createConnection } from 'node:net';
import { json } from 'node:stream/consumers';
import type { Node } from '../../core/cluster/cluster.ts';
import type { System } from '../../core/system/system.ts';
import { createLaunch } from '../../core/system/defaults.ts';
import { chatter } from './chatter.ts';

/**
 * A program for `node -e` in a container. On request it sends numbered datagrams to its peer, and
 * reports those received. Containers share the host's monotonic clock, so one-way delays can be
 * measured.
 */
const program = `
const [place] = process.argv.slice(1).map((word) => JSON.parse(word));
const [peer] = Object.values(place.peers);
const nowMs = () => Number(process.hrtime.bigint()) / 1e6;
let arrivals = [];
const socket = require('node:dgram').createSocket('udp4');
socket.on('message', (bytes) => {
  const [number, sentMs] = bytes.toString().split(' ').map(Number);
  arrivals.push({ number, sentMs, arrivedMs: nowMs() });
});
socket.bind(place.listen.packets.port);
const net = require('node:net');
let streamError = null;
let streams = 0;
net.createServer((stream) => {
  streams++;
  stream.on('error', ({ code }) => (streamError = code)).resume();
}).listen(place.listen.stream.port);
const checksums = () => {
  const [names, counts] = require('node:fs').readFileSync('/proc/net/snmp', 'utf8')
    .split('\\n').filter((line) => line.startsWith('Udp:')).map((line) => line.split(' '));
  return Number(counts[names.indexOf('InCsumErrors')]);
};
const verbs = {
  send: async ({ first, count, bytes }) => {
    for (let number = first; number < first + count; number++) {
      socket.send((number + ' ' + nowMs() + ' ').padEnd(bytes, '.'), peer.packets.port, peer.packets.host);
      await new Promise((resolve) => setTimeout(resolve, 1));
    }
  },
  arrivals: () => arrivals,
  forget: () => { arrivals = []; },
  badChecksums: checksums,
  stream: () => new Promise((resolve) => {
    const stream = net.connect(peer.stream.port, peer.stream.host);
    const timer = setInterval(() => stream.write('x'), 5);
    stream.on('error', ({ code }) => { clearInterval(timer); resolve(code); });
  }),
  streams: () => streams,
  streamError: () => streamError,
};
net.createServer({ allowHalfOpen: true }, (client) => {
  let text = '';
  client.on('error', () => {}).on('data', (chunk) => (text += chunk)).on('end', async () => {
    // A probe only checked whether the port is open.
    if (text === '') return client.end();
    const [verb, request] = JSON.parse(text);
    client.end(JSON.stringify((await verbs[verb](request)) ?? null));
  });
}).listen(place.listen.client.port, place.listen.client.host);
`;

/** Two nodes that measure the links between them. */
export const meter: System = {
  ...chatter,
  name: 'meter',
  summary: 'nodes that measure the links between them',
  launch: createLaunch({
    ports: [
      { name: 'client', port: 7000, reachedBy: 'clients' },
      { name: 'packets', port: 7001, reachedBy: 'peers' },
      { name: 'stream', port: 7002, reachedBy: 'peers' },
    ],
    image: { kind: 'bundled' },
    command: ({ start: _start, ...place }) => [
      place.nodeBinary,
      '-e',
      program,
      JSON.stringify(place),
    ],
  }),
};

/** Sends a JSON request to the test program on a node, and returns its response. */
export async function askMeter<Answer>(node: Node, verb: string, request = {}): Promise<Answer> {
  const { host, port } = node.addresses.client ?? { host: '', port: 0 };
  const socket = createConnection({ host, port }).end(JSON.stringify([verb, request]));
  return (await json(socket)) as Answer;
}
