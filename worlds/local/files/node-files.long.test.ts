// @module-tag gate
import { once } from 'node:events';
import {
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  realpathSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { bin } from '../../../cli/testing/installation.ts';
import { listFiles } from '../../../core/host/files.ts';
import { isLinux } from '../../../core/host/platform.ts';
import { isRoot } from '../../../core/testing/root.ts';
import { createSuiteDirectory } from '../../../core/testing/temporary-directory.ts';
import { findViewTools } from './view-support.ts';

const suite = createSuiteDirectory();
const hasViews = findViewTools() !== undefined;

/** A correct store, which uses its project as it would in development. Any refusal crashes it. */
const service = `import * as fs from 'node:fs';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { homedir, tmpdir } from 'node:os';
const [port, dataDir] = process.argv.slice(2);
const save = (path, text) => {
  const draft = tmpdir() + '/draft' + port;
  fs.writeFileSync(draft, text);
  fs.renameSync(draft, path);
};
if (fs.realpathSync(dataDir) !== dataDir) throw new Error('dataDir leads through a link');
fs.renameSync('cache', 'cache.' + Date.now());
fs.mkdirSync('cache');
save(import.meta.dirname + '/uploads/new', 'new');
fs.renameSync('uploads/new', dataDir + '/uploaded');
fs.appendFileSync(import.meta.dirname + '/service.log', 'notes: ' + fs.readFileSync('../notes') + '\\n');
fs.writeFileSync('../notes', 'overwritten');
fs.writeFileSync('token', 'issued');
if (process.env.HAS_VIEW) {
  fs.writeFileSync(homedir() + '/.history', 'overwritten');
  fs.writeFileSync('node_modules/0.js', 'overwritten');
}
connect(homedir() + '/agent.sock').on('connect', function () { console.log('socket: reached'); this.destroy(); }).on('error', () => {});
const values = JSON.parse(fs.readFileSync('db.json'));
createServer((request, response) => {
  const [, key, value] = request.url.split('/');
  if (value !== undefined) save('db.json', JSON.stringify(Object.assign(values, { [key]: Number(value) })));
  response.end(JSON.stringify({ value: values[key] ?? null }));
}).listen(Number(port), '127.0.0.1');`;

const starts = {
  command: `nodes: 1,
    command: ({ port, dataDir }) => [process.execPath, import.meta.dirname + '/service.mjs', String(port), dataDir],
    setup: ['grep issued token && echo seeded >db.seed'],`,
  commands: `commands: [process.execPath + ' service.mjs ' + process.env.PORT + ' {dataDir}'],
    nodePorts: [Number(process.env.PORT)],`,
};

const defineSystem = (start: string): string => `import { defineSystem, http } from 'dtest';
export default defineSystem({
  name: 'notes',
  ${start}
  logs: [import.meta.dirname + '/service.log'],
  client: http({ read: 'GET /{key} -> value', write: 'PUT /{key}/{value}' }),
});`;

/** Creates a home directory with a repository, in whose directory `app` the nodes start. */
function createHome(start: string) {
  const root = realpathSync(mkdtempSync(join(suite, 'user-')));
  const cwd = join(root, 'home/my project, v2/app');
  const modules = Array.from({ length: 400 }, (_, at) => [`node_modules/${at}.js`, '']);
  const files = {
    'service.mjs': service,
    'dtest.system.mjs': defineSystem(start),
    'db.json': '{}',
    'cache/entry': 'precious',
    'uploads/old': 'precious',
    '../notes': 'precious',
    '../package.json': '{}',
    '../../.history': 'precious',
    ...Object.fromEntries(modules),
  } as Record<string, string>;
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), text);
  }
  mkdirSync(join(root, 'tmp'));
  for (const each of [suite, root]) chmodSync(each, 0o755);
  const readFiles = () =>
    listFiles(join(root, 'home'))
      .filter((path) => !/\/store\/|^\.cache\//.test(path))
      .map((path) => `${path}: ${readFileSync(join(root, 'home', path), 'utf8')}`);
  return { root, cwd, readFiles };
}

async function findFreePort(): Promise<number> {
  await using server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  return (server.address() as { port: number }).port;
}

const cases = [
  { who: 'this user', start: 'command', hasView: true },
  { who: 'a user who is not root', start: 'command', hasView: true, owner: '65534' },
  { who: 'a user who is not root', start: 'commands', hasView: true, owner: '65534' },
  { who: 'a user without namespaces', start: 'command', hasView: false },
] as const;

it.for(cases.filter((each) => (hasViews || !each.hasView) && (isRoot || !('owner' in each))))(
  'a node of $start renames as it would without dtest, and changes no file of $who',
  async ({ start, hasView, ...user }) => {
    const { root, cwd, readFiles } = createHome(starts[start]);
    await using agent = createServer().listen(join(root, 'home/agent.sock'));
    await once(agent, 'listening');
    const owner = 'owner' in user ? user.owner : undefined;
    // Another user may be unable to reach the checkout's Node.js.
    const node = owner === undefined ? process.execPath : join(root, 'node');
    if (owner !== undefined) {
      cpSync(process.execPath, node);
      await execa('chown', ['-R', `${owner}:${owner}`, root]);
    }
    const asOwner = owner
      ? ['setpriv', `--reuid=${owner}`, `--regid=${owner}`, '--clear-groups']
      : [];
    const before = readFiles();

    const flags =
      'run rw --world local --nemesis kill --time 2s --nemesis-interval 500ms --rate 50 --seed 1';
    const env = {
      HOME: join(root, 'home'),
      TMPDIR: join(root, 'tmp'),
      PORT: String(await findFreePort()),
      NODE_COMPILE_CACHE: '',
      ...(hasView ? { HAS_VIEW: '1' } : { DTEST_PLATFORM: isLinux() ? 'ubuntu' : 'macos' }),
    };
    const command = [...asOwner, node, bin, ...flags.split(' ')];
    const { exitCode, all } = await execa('env', command, { cwd, env, all: true, reject: false });

    expect(exitCode, all).toBe(0);
    const log = readFileSync(join(cwd, 'store/latest/nodes/n1/node.log'), 'utf8');
    expect(log).toContain('socket: reached');
    // The restarted node finds its own change.
    expect(log).toMatch(/notes: precious\nnotes: overwritten/);
    expect(readFiles()).toEqual(before);
    expect(readdirSync(cwd).filter((name) => name.startsWith('.'))).toEqual([]);
    expect(readdirSync(env.TMPDIR).filter((name) => /^dtest-\w{8}$/.test(name))).toEqual([]);
  },
);

it.runIf(hasViews)(
  'a rename that only the view refuses is no violation, and is named',
  async () => {
    const { root, cwd } = createHome(starts.command);
    // Only the restarted node moves a file out of its project.
    const move = `if (fs.existsSync('token')) fs.renameSync('token', '${root}/token');\n`;
    writeFileSync(join(cwd, 'service.mjs'), service.replace('const save', `${move}const save`));
    const flags =
      'run rw --world local --nemesis kill --time 2s --nemesis-interval 500ms --rate 50 --settle 1s';
    const env = { HOME: join(root, 'home') };
    const options = { cwd, env, all: true, reject: false };
    const { exitCode, all } = await execa(process.execPath, [bin, ...flags.split(' ')], options);
    expect(exitCode, all).toBe(2);
    expect(all?.replaceAll(/\s+/g, ' ')).toContain("dtest's view of the files");
  },
);
