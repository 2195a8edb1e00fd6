import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { describe, expect, it } from 'vitest';
import { createSuiteDirectory } from '../../../core/testing/temporary-directory.ts';
import { bench, run } from '../../../index.ts';

const store = createSuiteDirectory();

/** A store that refuses everything unless `SERVES` is set. It serves `WORKERS` connections, each until it closes. */
const server = `const { HOST, PORT, SERVES, WORKERS } = process.env;
const values = new Map();
const web = require('node:http').createServer({ keepAliveTimeout: 0 }, ({ url }, response) => {
  const [, op, key, value] = url.split('/');
  if (!SERVES) return response.writeHead(503).end('not the leader');
  if (op === 'put') values.set(key, decodeURIComponent(value));
  response.end(JSON.stringify(values.get(key) ?? null));
});
const waiting = [];
let free = Number(WORKERS);
function admit() {
  if (free === 0 || waiting.length === 0) return;
  free--;
  const socket = waiting.shift().on('close', () => (free++, admit()));
  web.emit('connection', socket);
  socket.resume();
}
require('node:net').createServer({ pauseOnConnect: true }, (socket) => (waiting.push(socket), admit())).listen(PORT, HOST);`;

function writeSystem(serving: readonly string[], { nodes = 3, workers = 1000, more = '' } = {}) {
  const file = join(mkdtempSync(join(store, 'system-')), 'system.mjs');
  const http = new URL('../../../systems/custom/clients/http-requests.ts', import.meta.url).href;
  const source = `import { http } from '${http}';
export default {
  name: 'store',
  nodes: ${nodes},
  command: () => [process.execPath, '-e', ${JSON.stringify(server)}],
  env: ({ id, host, port }) => ({ HOST: host, PORT: port, WORKERS: ${workers}, SERVES: ${JSON.stringify(serving)}.includes(id) ? 'yes' : '' }),
  client: http({ read: 'GET /get/{key}', write: 'PUT /put/{key}/{value}' }),
  ready: () => true,
  ${more}
};`;
  writeFileSync(file, source);
  return file;
}

const options = { world: 'local', store, time: '1s', rounds: 1, keys: 40, rate: 100 } as const;

describe('a fault for the leader of a system that reports none', () => {
  const paused = { ...options, nemesis: 'pause:leader', concurrency: 4, timeout: '300ms' };

  it('hits the node that accepts writes, and the CSV says so', async () => {
    const { path } = await bench({ ...paused, systems: writeSystem(['n2']) });
    const rows = parse(readFileSync(join(path, 'rounds.csv')), { columns: true });
    expect(rows).toMatchObject([
      {
        fault: 'pause:leader',
        fault_effect: 'n2 (leader) paused',
        version: expect.stringMatching(/^files [\da-f]{16}/u) as string,
      },
    ]);
  });

  it('is refused if several nodes accept writes', async () => {
    const { rounds, failures } = await bench({ ...paused, systems: writeSystem(['n1', 'n2']) });
    expect(rounds).toEqual([]);
    expect(failures?.[0]?.why).toContain('no node was the only one to accept writes');
  });

  it('hits that node in a run too', async () => {
    const { path } = await run({
      workload: 'rw',
      system: writeSystem(['n3']),
      world: 'local',
      store,
      time: '3s',
      rate: 100,
      nemesis: 'pause:leader',
      nemesisInterval: '500ms',
      seed: 1,
    });
    const summaries = readFileSync(join(path, 'history.jsonl'), 'utf8').match(/n\d[^"]* paused/gu);
    expect(new Set(summaries)).toEqual(new Set(['n3 (leader) paused']));
  });
});

it('a server with fewer workers than the clients of the preload serves those of the round', async () => {
  const systems = writeSystem(['n1'], { nodes: 1, workers: 4 });
  const { valid, failures } = await bench({ ...options, systems, concurrency: 2, threads: 2 });
  expect([valid, failures]).toEqual(['valid', []]);
});

it('a cluster size that a system cannot have is refused before the first round', async () => {
  const systems = writeSystem([], { more: 'nodePorts: [7001, 7002, 7003]' });
  await expect(bench({ ...options, systems, nodes: '1,3' })).rejects.toThrow('use --nodes 3');
});
