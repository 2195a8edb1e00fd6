// The commands that `npm run bench:campaigns` times, and the project in which they run.
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { packageRoot } from '../../../core/host/package-root.ts';

export interface Case {
  readonly name: string;
  /** The arguments of dtest, without `--json`. */
  readonly words: string;
  /** Whether it must find a violation, or must find none. Absent if that depends on the version of a server. */
  readonly fails?: boolean;
  /** Whether a baseline of version 0.5.0 lacks the feature. */
  readonly isNew?: true;
}

const seeds = '--seeds 1..10';
const steady = '--swarm off --time 10s --nemesis kill,pause --nemesis-interval 2s';
const redisFaults = '--nemesis kill,ambush:kill,ambush:stall';
const oldRuns = [
  'append-paxos/2026-12-18T15-15-39.541',
  'register-raft/2026-12-18T15-14-07.118',
  'register-raft/2026-12-18T15-14-25.915',
  'register-raft/2026-12-18T15-14-53.505',
];

export const cases: readonly Case[] = [
  { name: 'failing Raft', words: `campaign --systems raft --reads local ${seeds}`, fails: true },
  { name: 'failing Redis', words: `campaign ./redis.ts --set sync=no ${seeds}`, fails: true },
  { name: 'failing go-raft', words: `campaign ./broken/kv.system.ts ${seeds}`, fails: true },
  { name: 'passing Raft', words: `campaign --systems raft ${seeds}`, fails: false },
  { name: 'passing Redis', words: `campaign ./redis.ts ${redisFaults} ${seeds}`, fails: false },
  { name: 'passing go-raft', words: `campaign ./fixed/kv.system.ts ${seeds}`, fails: false },
  {
    name: 'feature: the workload api on Redis',
    words: `campaign ./redis-api.ts --nemesis kill ${seeds}`,
    isNew: true,
  },
  {
    name: 'feature: a client of functions',
    words: `campaign ./key-value/functions.ts --workloads rw ${steady} ${seeds}`,
    fails: false,
    isNew: true,
  },
  {
    name: 'feature: four results of format 1',
    words: `check ${oldRuns.map((run) => `released/${run}`).join(' ')}`,
    fails: true,
  },
];

const redis = `nodes: 1,
  settings: { sync: ['always', 'no'] },
  command: ({ host, port, dataDir, settings }) => [
    'redis-server', '--bind', host, '--port', String(port), '--dir', dataDir, '--save', '',
    '--protected-mode', 'no', '--appendonly', 'yes', '--appendfsync', settings.sync,
  ],`;

const systems = {
  'redis.ts': `name: 'redis', ${redis} client: resp({ read: 'GET {key}', write: 'SET {key} {value}' }),`,
  'redis-api.ts': `name: 'redis-api', ${redis} api: 'redis',`,
  'key-value/functions.ts': `name: 'store', nodes: 1, command: 'node server.js',
  env: ({ port, dataDir }) => ({ PORT: port, DATA_DIR: dataDir }),
  client: {
    read: async ({ key }, { url, signal }) => (await (await fetch(url + '/kv/' + key, { signal })).json()).value,
    write: async ({ key, value }, { url, signal }) =>
      (await fetch(url + '/kv/' + key, { signal, method: 'PUT', body: JSON.stringify({ value }) })).json(),
  },`,
};

/** Creates a project whose system files import the dtest of this `bin/dtest.js`. */
export function createProject(directory: string, dtest: string): void {
  mkdirSync(join(directory, 'node_modules'), { recursive: true });
  symlinkSync(dirname(dirname(dtest)), join(directory, 'node_modules/dtest'));
  writeFileSync(join(directory, 'package.json'), '{"type": "module"}');
  const copies = {
    broken: 'examples/go-raft',
    fixed: 'examples/go-raft',
    'key-value': 'examples/key-value',
    released: 'cli/testing/released/store',
  };
  for (const [name, source] of Object.entries(copies))
    cpSync(join(packageRoot, source), join(directory, name), { recursive: true });
  for (const [name, fields] of Object.entries(systems)) {
    const source = `import { defineSystem, resp } from 'dtest';\nexport default defineSystem({ ${fields} });`;
    writeFileSync(join(directory, name), source);
  }
  // The fix of the tutorial "Simulate a Go store".
  const raft = join(directory, 'fixed/raft.go');
  const fixed = readFileSync(raft, 'utf8').replace(
    'r.HardState, r.leader = HardState{Term: term}, ""',
    'r.HardState, r.leader, r.waiting = HardState{Term: term}, "", nil',
  );
  writeFileSync(raft, fixed);
}
