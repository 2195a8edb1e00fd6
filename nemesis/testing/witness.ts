import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import type { Node } from '../../core/cluster/cluster.ts';
import type { System } from '../../core/system/system.ts';
import { createLaunch, createTraits } from '../../core/system/defaults.ts';

/**
 * A program for `node -e` that is unaware of faults. It uses its disk, clock and memory on request,
 * and reports the result.
 */
const program = `
const [place, version] = JSON.parse(process.argv[1]);
const fs = require('node:fs');
const at = (name) => place.dataDir + '/' + name;
const write = (name, bytes, flush) => fs.appendFileSync(at(name), bytes, { flush });
const net = require('node:net');
const hoard = [];
let [heard, resumed] = ['', 0];
const acts = {
  write: (name, count, flush) => write(name, 'x'.repeat(count), flush),
  read: (name) => fs.readFileSync(at(name), 'latin1'),
  // The monotonic clock is the machine's, so the difference is the same in every process with a right clock.
  epoch: () => [Number(process.hrtime.bigint()) / 1e6, Date.now(), Number(process.hrtime.bigint()) / 1e6],
  file: (path) => fs.readFileSync(path, 'utf8'),
  open: () => Array.from({ length: 20 }, () => fs.openSync('/dev/null')).length,
  allocate: () => hoard.push(Buffer.alloc(200e6, 1)),
  work() {
    const [before, startMs] = [process.cpuUsage(), performance.now()];
    const usedMs = () => Object.values(process.cpuUsage(before)).reduce((a, b) => a + b) / 1000;
    while (usedMs() < 60);
    return performance.now() - startMs;
  },
  tell(word) {
    for (const [to, { peer }] of Object.entries(place.peers))
      if (to !== place.id) net.connect(peer).on('error', () => {}).end(word + ' ' + place.id + '>' + to + ',');
  },
  heard: () => heard.split(','),
  resumed: () => resumed,
  child: () => require('node:child_process').spawn('sleep', ['600'], { detached: true, stdio: 'ignore' }).pid,
};
process.on('SIGTERM', () => { console.log('stopped'); process.exit(0); });
process.on('SIGCONT', () => resumed++);
net.createServer((socket) => socket.on('error', () => {}).on('data', (word) => (heard += word))).listen(place.listen.peer);
console.log('started ' + version);
net.createServer((socket) => socket.on('error', () => {}).on('data', (line) => {
  const [act, ...args] = JSON.parse(line);
  let answer;
  try { answer = acts[act](...args) ?? 'ok'; } catch (error) { answer = error.code ?? error.name; }
  socket.end(JSON.stringify(answer));
})).listen(place.listen.client.port, place.listen.client.host);
`;

const refuse = () => Promise.reject(new Error('the witness has no clients'));

export const witness: System = {
  name: 'witness',
  summary: 'Says what its machine does to it.',
  driver: {
    operations: [],
    connect: refuse,
    inspect: refuse,
  },
  settings: [],
  traits: createTraits(),
  launch: createLaunch({
    ports: [
      { name: 'client', port: 7000, reachedBy: 'clients' },
      { name: 'peer', port: 7001, reachedBy: 'peers' },
    ],
    image: { kind: 'bundled' },
    command: (place, { version = '1' }) => [
      place.nodeBinary,
      '-e',
      program,
      JSON.stringify([place, version]),
    ],
  }),
};

/**
 * Sends a command to the test program on a node, which uses its disk, clock or memory on request.
 * Resolves with its response, its error code, or `no answer`.
 */
export async function ask({ addresses }: Node, ...args: readonly unknown[]): Promise<unknown> {
  const socket = connect(addresses.client!);
  socket.write(JSON.stringify(args));
  const output = await text(socket).catch(() => '');
  return output === '' ? 'no answer' : JSON.parse(output);
}

/**
 * Measures how many seconds the node's wall clock is ahead of ours. Discards readings that were
 * delayed by the scheduler.
 */
export async function secondsAhead(node: Node): Promise<number> {
  const monotonicMs = (): number => Number(process.hrtime.bigint()) / 1e6;
  for (;;) {
    const theirs = (await ask(node, 'epoch')) as [number, number, number];
    const ours = [monotonicMs(), Date.now(), monotonicMs()] as const;
    if (theirs[2] - theirs[0] > 100 || ours[2] - ours[0] > 100) continue;
    return Math.round((theirs[1] - theirs[0] - (ours[1] - ours[0])) / 1000) + 0;
  }
}
