// No command changes a file that it was not told to write, and what a command prints can be followed.
// @module-tag gate
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  readlinkSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createSuiteDirectory } from '../core/testing/temporary-directory.ts';
import { exitCodes } from '../core/verdict/exit-codes.ts';
import { pointLatestAt } from '../results/latest.ts';
import { reservePorts } from '../worlds/local/ports.ts';
import { commands } from './commands.ts';
import { bin } from './testing/installation.ts';

const root = createSuiteDirectory();
const scratch = createSuiteDirectory();
const project = join(root, 'project');

/** Its nodes share their values in files. With DROPS, it soon loses every other write. Its start stands for an editor that saves the user's files. */
const server = `import { existsSync, readFileSync, renameSync, utimesSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
for (const file of ['notes/thesis.txt', 'vendor/library.js']) utimesSync(file, new Date(), new Date());
writeFileSync('started', '');
let writes = 0;
createServer(async (request, response) => {
  const file = process.env.SHARED + '/' + encodeURIComponent(request.url);
  if (request.method !== 'PUT') return existsSync(file) ? response.end(readFileSync(file)) : response.writeHead(404).end();
  writeFileSync(file + process.pid, await text(request));
  if (!process.env.DROPS || ++writes < 10 || writes % 2 === 0) renameSync(file + process.pid, file);
  else console.log('dropped');
  response.end();
}).listen(Number(process.argv[3]), '127.0.0.1');`;

const scenarios = `import { defineSystem, http } from 'dtest';
export default defineSystem({
  name: 'switch',
  roles: { web: { nodes: 1, command: [process.execPath, ${JSON.stringify(join(import.meta.dirname, 'testing/switchable-service.ts'))}], env: ({ port }) => ({ PORT: port, MODE: process.env.DROPS ? 'crashing' : 'correct' }) } },
  client: http({ read: 'GET /{key} -> value', write: 'PUT /{key}/{value}' }),
});
export const scenarios = {
  async store({ web }) {
    await web.request('PUT /a/1');
    await web.request('GET /a');
  },
};`;

// The steps use these ports for a minute, in which another test must not get them.
const reserved = await reservePorts(2);
afterAll(() => reserved[Symbol.asyncDispose]());

beforeAll(() => {
  const [port, other] = reserved.ports;
  const readme = [
    `node server.js --port ${port}`,
    `node server.js --port ${other}`,
    `curl -X PUT localhost:${port}/kv/a -d 5`,
    `curl localhost:${port}/kv/a`,
  ];
  const files = {
    'project/README.md': ['```sh', ...readme, '```', ''].join('\n'),
    'project/package.json': '{"type": "module"}',
    'project/server.js': server,
    'project/explore/app.mjs': scenarios,
    'project/vendor/library.js': 'export {};',
    'project/out.edn.tmp': 'mine',
    'project/junit.xml.tmp': 'mine',
    'notes/thesis.txt': 'draft',
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  symlinkSync('../notes', join(project, 'notes'));
  symlinkSync('.', join(project, 'itself'));
});

/** Reads every entry below a directory, without following links. */
function readTree(directory: string, tree: Record<string, string> = {}): Record<string, string> {
  for (const name of readdirSync(directory)) {
    const path = join(directory, name);
    const found = lstatSync(path);
    if (found.isDirectory()) readTree(path, tree);
    const content = found.isFile() ? readFileSync(path, 'latin1') : 'a directory';
    tree[relative(project, path)] = found.isSymbolicLink() ? `→ ${readlinkSync(path)}` : content;
  }
  return tree;
}

function start(line: string, drops: boolean) {
  const script = `dtest() { exec "$NODE" "$DTEST" "$@"; }; ${line}`;
  const ofServer = { SHARED: scratch, DROPS: drops ? '1' : '' };
  const env = { NODE: process.execPath, DTEST: bin, TMPDIR: scratch, ...ofServer };
  return execa('sh', ['-c', script], { cwd: project, env, all: true, reject: false });
}

/** A command has accepted its arguments once it shows its progress, so it need not finish. */
async function expectAccepted(line: string, drops: boolean): Promise<void> {
  const child = start(line, drops);
  child.stderr.on('data', (chunk) => String(chunk).includes(' · ') && child.kill('SIGTERM'));
  const { exitCode, all } = await child;
  const hasFailed = exitCode === exitCodes.error && !all.includes('SIGTERM');
  expect(exitCode === exitCodes.badInput || hasFailed, `${line}\n${all}`).toBe(false);
}

const load = '--world local --nemesis none --rate 150 --concurrency 2 --keys 2 --time 1s';
const bench =
  'bench ./dtest.system.ts --world local -c 2 --keys 2 --pinning off --rounds 1 --time 1s';
const campaign = `campaign --workloads rw --seeds 1 ${load}`;
const explore = "explore ./explore/app.mjs --pin 'fin after test>web GET /a'";

/** The command line, its exit code, and what it may write besides results. The service drops writes if the code is 1. */
const steps: readonly (readonly [line: string, exitCode: number, writes?: RegExp])[] = [
  ['init', 0, /^dtest\.(system|config)\.ts$/],
  // Its nodes exchange no message, so a partition cannot be tried.
  ['try --apply --world local', 2, /^dtest\.system\.ts$/],
  [`run rw ${load}`, 0],
  ['replay latest', 0],
  ['check store/latest', 0],
  [campaign, 0],
  [campaign, 1],
  ['merge store/campaign/$(ls store/campaign | tail -n 1)', 1],
  [`run rw ${load} --junit junit.xml`, 1, /^junit\.xml$/],
  ['replay latest', 1],
  ['check store/latest', 1],
  ['check store/latest --export edn --output out.edn', 0, /^out\.edn$/],
  ['report latest', 0],
  ['shrink latest --budget 1', 1],
  ['remember latest --budget 1 --log-line dropped', 0, /^dtest-bugs/],
  [bench, 0],
  [bench, 1],
  ['compare store/bench*/*', 1],
  [explore, 0],
  [explore, 1],
  ['clean', 0],
];

it('the steps have every command that writes files', () => {
  const others = ['completion', 'doctor', 'list', 'serve', 'worker'];
  const covered = new Set([...steps.map(([line]) => line.split(' ')[0]), ...others]);
  expect(covered).toEqual(new Set(Object.keys(commands)));
});

it.for(steps)('dtest %s, with exit code %i, leaves the project as it was', async (step) => {
  const [line, expected, writes] = step;
  const readProject = () =>
    Object.entries(readTree(root)).filter(
      ([path]) => !/^store(\/|$)/.test(path) && writes?.test(path) !== true,
    );
  const drops = expected === 1 || line.startsWith('remember');
  const before = readProject();
  const { exitCode, stdout, all } = await start(`dtest ${line}`, drops);
  expect(exitCode, all).toBe(expected);

  const paths = stdout.match(new RegExp(String.raw`(?:\bstore|${scratch})/[\w./-]*\w`, 'g')) ?? [];
  expect(paths.filter((path) => !existsSync(resolve(project, path)))).toEqual([]);
  expect(readProject()).toEqual(before);
  if (line === 'init') expect(readTree(project)['dtest.system.ts']).toContain('commands:');

  const latest = join(project, 'store/latest');
  const target = existsSync(latest) && readlinkSync(latest);
  for (const [, next = ''] of stdout.matchAll(/^\s*next:? +(dtest .*)/gm))
    await expectAccepted(next, drops);
  // The next step continues with this step's result.
  if (target !== false) await pointLatestAt(dirname(latest), join(dirname(latest), target));
});
