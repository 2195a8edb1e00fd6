// A key-value service for tests of verdicts. Only n1 serves clients, so its histories are correct.
// BEHAVIOR selects what the nodes do besides; `Behavior` lists the choices.

import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, get } from 'node:http';
import { join } from 'node:path';

export type Behavior =
  /** The nodes never talk to each other. */
  | 'silent'
  /** As `silent`, and nothing is written to the data directory. */
  | 'in-memory'
  /** At the workload's first write, n2 throws, exits with code 7, or sends itself SIGKILL. */
  | 'throws'
  | 'exits'
  | 'kills-itself'
  /** n2 catches and logs an exception at every write. */
  | 'logs-errors'
  /** n1 throws at its first write. */
  | 'cannot-write'
  /** n2 throws at every start but the first. */
  | 'fails-to-restart'
  /** n2 and n3 contact n1 once after each start, and retry until that succeeds. */
  | 'joins-once'
  /** n1 opens a new connection to each peer for every write, and sends nothing else. */
  | 'copies-writes'
  /** n2 begins to serve clients when n1 stops responding. */
  | 'takes-over';

const { ID: id = '', DATA_DIR: dataDir = '', MARKS_DIR: marksDir = '', PEERS = '' } = process.env;
const behavior = process.env.BEHAVIOR as Behavior;
const peers = PEERS.split(',').filter((url) => url !== '');
const dataFile = join(dataDir, 'values.jsonl');
/** The baseline uses this key and greater ones. */
const firstBaselineKey = 2_100_000_000;
const retryMs = 100;

const lines = existsSync(dataFile) ? readFileSync(dataFile, 'utf8').trim().split('\n') : [];
const values = new Map(lines.map((line) => JSON.parse(line) as [string, number]));
let isServing = id === 'n1';

/** Returns true only once for each node, across restarts and wiped disks. */
function isFirstTime(): boolean {
  const mark = join(marksDir, id);
  if (existsSync(mark)) return false;
  writeFileSync(mark, '');
  return true;
}

function ping(url = '', timeout = 500): Promise<boolean> {
  return new Promise((resolve) => {
    const options = { agent: false, signal: AbortSignal.timeout(timeout) };
    get(`${url}/ping`, options, (response) => {
      response.resume();
      resolve(true);
    }).on('error', () => resolve(false));
  });
}

async function joinPrimary(): Promise<void> {
  if (!(await ping(peers[0]))) setTimeout(() => void joinPrimary(), retryMs);
}

function misbehave(): void {
  if (behavior === 'logs-errors') {
    const { stack = '' } = new TypeError('not the primary');
    process.stderr.write(`Uncaught exception in a handler: ${stack}\n`);
  } else if (behavior === 'throws' && isFirstTime()) {
    throw new RangeError('slot 12 is before the snapshot');
  } else if (behavior === 'exits' && isFirstTime()) {
    process.stdout.write('lease lost, shutting down\n');
    process.exit(7);
  } else if (behavior === 'kills-itself' && isFirstTime()) {
    process.kill(process.pid, 'SIGKILL');
  }
}

function write(key: string, value: number): void {
  if (behavior === 'cannot-write') throw new Error('no log file');
  if (behavior !== 'in-memory') appendFileSync(dataFile, `${JSON.stringify([key, value])}\n`);
  values.set(key, value);
  if (behavior === 'copies-writes') for (const peer of peers) void ping(peer);
}

// A wipe explains a failure only if it has erased something.
if (behavior === 'fails-to-restart') appendFileSync(join(dataDir, 'identity'), id);
if (behavior === 'fails-to-restart' && id === 'n2' && !isFirstTime()) {
  throw new Error('the lock file exists');
}
if (behavior === 'joins-once' && id !== 'n1') void joinPrimary();
if (behavior === 'takes-over' && id === 'n2') {
  let hasSeenPrimary = false;
  setInterval(() => {
    void ping(peers[0], 10_000).then((isUp) => {
      isServing ||= hasSeenPrimary && !isUp;
      hasSeenPrimary ||= isUp;
    });
  }, retryMs);
}

createServer((request, response) => {
  const [, route, key = '', value] = (request.url ?? '').split('/');
  if (route === 'put' && id === 'n2' && Number(key) < firstBaselineKey) misbehave();
  if (route !== 'ping' && !isServing) response.statusCode = 503;
  else if (route === 'put') write(key, Number(value));
  response.end(isServing ? JSON.stringify({ value: values.get(key) ?? null }) : 'not the primary');
}).listen(Number(process.env.PORT), '127.0.0.1');
