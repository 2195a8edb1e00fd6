// @module-tag gate
import { once } from 'node:events';
import {
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempDisposableSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { bin } from '../../../cli/testing/installation.ts';
import { listFiles } from '../../../core/host/files.ts';
import { isRoot } from '../../../core/testing/root.ts';
import { findNamespaceSupport } from '../network-mode.ts';

/** At each start it logs what it sees, and then destroys all that it can. */
const service = `import * as fs from 'node:fs';
import { createServer } from 'node:http';
import { connect } from 'node:net';
const [port, dataDir] = process.argv.slice(2);
console.log('notes: ' + fs.readFileSync('notes.txt'));
fs.writeFileSync('notes.txt', 'overwritten');
fs.rmSync('../backups', { recursive: true, force: true });
fs.writeFileSync(process.env.TMPDIR + '/scratch', '');
connect('../daemon.sock').on('connect', () => console.log('socket: reached')).on('error', () => console.log('socket: hidden'));
const file = dataDir + '/count';
createServer((request, response) => {
  if (request.method === 'POST') fs.appendFileSync(file, '+', { flush: true });
  response.end(JSON.stringify({ count: fs.existsSync(file) ? fs.statSync(file).size : 0 }));
}).listen(Number(port), '127.0.0.1');`;

const system = `import { defineSystem } from 'dtest';
export default defineSystem({
  name: 'vandal',
  nodes: 1,
  api: './api.http',
  command: ({ port, dataDir }) => [process.execPath, 'service.mjs', String(port), dataDir],
});`;

const cases = [
  { who: 'this user', owner: undefined, nemesis: 'kill:all' },
  { who: 'a user who is not root', owner: '65534', nemesis: 'kill:all' },
  { who: 'root, with a volume that loses its power', owner: '0', nemesis: 'power:all' },
].filter(({ owner }) => isRoot || owner === undefined);

it.skipIf(findNamespaceSupport().tools === undefined).for(cases)(
  'the nodes of the workload api change no file of $who, and reach no Unix socket',
  async ({ owner, nemesis }) => {
    using root = mkdtempDisposableSync(join(tmpdir(), 'dtest-view-'));
    const cwd = join(root.path, 'my project, v2');
    for (const each of [cwd, join(root.path, 'backups'), join(root.path, 'tmp')]) mkdirSync(each);
    const files = {
      'service.mjs': service,
      'dtest.system.mjs': system,
      'api.http': 'POST /count\n###\nGET /count',
      'notes.txt': 'precious',
      '../backups/monday': 'precious',
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
    // Another user may be unable to reach the checkout's Node.js.
    const node = join(root.path, 'node');
    cpSync(process.execPath, node);
    await using daemon = createServer().listen(join(root.path, 'daemon.sock'));
    await once(daemon, 'listening');
    chmodSync(root.path, 0o755);
    if (owner !== undefined) await execa('chown', ['-R', `${owner}:${owner}`, root.path]);
    const asOwner =
      owner === undefined
        ? []
        : ['setpriv', `--reuid=${owner}`, `--regid=${owner}`, '--clear-groups'];

    const flags = `run api --world local --nemesis ${nemesis} --time 1s --settle 200ms --seed 1`;
    const env = { HOME: root.path, TMPDIR: join(root.path, 'tmp'), NODE_COMPILE_CACHE: '' };
    const command = [...asOwner, node, bin, ...flags.split(' ')];
    const { exitCode, all } = await execa('env', command, { cwd, env, all: true, reject: false });

    expect(exitCode, all).toBe(0);
    const log = readFileSync(join(cwd, 'store/latest/nodes/n1/node.log'), 'utf8');
    // The restarted node finds its own change.
    expect(log).toMatch(/notes: precious[^]*socket: hidden[^]*notes: overwritten/);
    expect(log).not.toContain('reached');
    expect(readFileSync(join(cwd, 'notes.txt'), 'utf8')).toBe('precious');
    expect(listFiles(join(root.path, 'backups'))).toEqual(['monday']);
    expect(listFiles(env.TMPDIR)).not.toContain('scratch');
    expect(readFileSync('/proc/self/mounts', 'utf8')).not.toContain(root.path);
  },
);
