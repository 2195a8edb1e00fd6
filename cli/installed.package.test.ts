// @module-tag gate
import {
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { startTestRedis } from '../commands/campaign/queue/testing/redis.ts';
import { findEntryPoints } from '../scripts/build/entry-points.js';
import { isLinux } from '../core/host/platform.ts';
import type { Results } from '../core/run/run.ts';
import { isThorough } from '../core/testing/tries.ts';
import { whyMachineUnsupported } from '../worlds/simulator/native/support.ts';
import { commands } from './commands.ts';
import { inkInTitle } from './testing/chart-ink.ts';
import { copyInstallation, resolveInstalled } from './testing/installation.ts';
import { type OrdinaryUser, ordinaryUser } from './testing/ordinary-user.ts';

const root = join(import.meta.dirname, '..');
const base = mkdtempSync(join(tmpdir(), 'dtest für alle '));
chmodSync(base, 0o755);
let user: OrdinaryUser;
const tarball = resolveInstalled('dtest.tgz');

beforeAll(async () => {
  user = await ordinaryUser(base);
});

afterAll(async () => {
  await user.remove();
  rmSync(base, { recursive: true });
});

/** An empty directory that the user owns. */
async function emptyDirectory(name: string): Promise<string> {
  const directory = join(base, name);
  mkdirSync(directory);
  await user.owns(directory);
  return directory;
}

/** A directory of the user that has dtest already. */
async function createProject(name: string): Promise<string> {
  const directory = join(base, name);
  copyInstallation(directory);
  await user.owns(directory);
  return directory;
}

async function install(directory: string, ...args: readonly string[]): Promise<void> {
  const { exitCode, stderr } = await user.run('npm', ['install', ...args], { cwd: directory });
  expect(exitCode, stderr).toBe(0);
}

/** Without system fonts, charts have text only if the package includes a font. */
const npx = (cwd: string, ...args: readonly string[]) =>
  user.run('npx', ['--no-install', 'dtest', ...args], {
    cwd,
    env: { DISABLE_SYSTEM_FONTS_LOAD: '1' },
  });

interface Lockfile {
  readonly packages: Readonly<Record<string, { readonly hasInstallScript?: boolean }>>;
}

describe('installed from the tarball', () => {
  let directory = '';
  beforeAll(async () => {
    directory = await emptyDirectory('tarball');
    await install(directory, tarball);
  });

  it('dtest is three packages without install scripts, and less than 60 MB', async () => {
    const lockfile = readFileSync(join(directory, 'node_modules/.package-lock.json'), 'utf8');
    const { packages } = JSON.parse(lockfile) as Lockfile;
    expect(Object.keys(packages).length).toBe(3);
    expect(Object.values(packages).filter((each) => each.hasInstallScript === true)).toEqual([]);
    const { stdout } = await execa('du', ['-sk', join(directory, 'node_modules')]);
    // The canvas binary takes 35 MB, and the manual 3 MB. dtest's own code is not minified, so that stack traces are readable.
    expect(Number.parseInt(stdout, 10)).toBeLessThan(60_000);
  });

  it('dtest lists its bundled dependencies with their versions and licenses', () => {
    const dist = join(directory, 'node_modules/dtest/dist');
    const text = readFileSync(join(dist, 'bundled-dependencies.json'), 'utf8');
    const listed = JSON.parse(text) as { name: string; version: string; license: string }[];
    // pg-protocol is a transitive dependency, and Chart.js is copied instead of bundled.
    expect(listed.map(({ name }) => name)).toEqual(
      expect.arrayContaining(['@oclif/core', 'chart.js', 'pg', 'pg-protocol']),
    );
    for (const { name, version, license } of listed) {
      expect(version, name).toMatch(/^\d+\.\d+\.\d+/);
      expect(license, name).toMatch(/^\(?\w/);
    }
  });

  it('dtest runs a cluster, checks it and renders charts with text', async () => {
    const args = [
      '-w',
      'local',
      '-n',
      '3',
      '-t',
      '5s',
      '--rate',
      '200',
      '--nemesis',
      'partition:isolate-leader',
      '--json',
    ];
    const { stdout } = await npx(directory, 'run', 'register', ...args, '--nemesis-interval', '2s');
    const json = JSON.parse(stdout) as Results & { path: string };
    expect(json.valid, json.reason).toBe('valid');
    const charts = join(directory, json.path, 'charts');
    expect(await inkInTitle(join(charts, 'latency-raw.png'))).toBeGreaterThan(1000);
    // Checks in worker threads, which must find their own file.
    const check = await npx(directory, 'check', json.path, '--threads', '2');
    expect(check.stdout).toMatch(/^VALID/);
    const bin = join(directory, 'node_modules/dtest/bin/dtest.js');
    const hardened = ['--disallow-code-generation-from-strings', bin, 'check', json.path];
    expect((await execa(process.execPath, hardened, { cwd: directory })).stdout).toMatch(/^VALID/);
  });

  it('a program gets the types, and wrong types are compile errors', async () => {
    const program = `import { defineConfig, defineModel } from 'dtest';
export const config = defineConfig({ nodes: 3 });
// @ts-expect-error There is no such flag.
export const wrong = defineConfig({ nodse: 3 });
export const model: ReturnType<typeof defineModel> | undefined = undefined;
`;
    writeFileSync(join(directory, 'program.ts'), program);
    const flags = ['--noEmit', '--strict', '--module', 'nodenext', '--target', 'es2024'];
    const tsc = join(root, 'node_modules/typescript/bin/tsc');
    const compile = [tsc, ...flags, '--skipDefaultLibCheck', 'program.ts'];
    const { stdout } = await execa(process.execPath, compile, { cwd: directory, reject: false });
    expect(stdout).toBe('');
  });
});

describe('every command and entry point of the tarball', () => {
  let cwd = '';
  const loadLog = join(base, 'commands', 'loaded.txt');
  const commandsRun = new Set<string>();

  beforeAll(async () => {
    cwd = await createProject('commands');
    for (const name of ['models', 'protocol', 'seats']) {
      cpSync(join(root, 'examples', name), join(cwd, name), { recursive: true });
    }
    // Every process and thread logs the modules that it loads.
    writeFileSync(
      join(cwd, 'log-loads.cjs'),
      `const { appendFileSync } = require('node:fs');
      require('node:module').registerHooks({ load(url, context, next) {
        if (!url.includes('/chunks/')) appendFileSync(${JSON.stringify(loadLog)}, url + '\\n');
        return next(url, context);
      } });`,
    );
    await user.owns(cwd);
  });

  const bin = 'node_modules/dtest/bin/dtest.js';

  /** Runs a command line, expects its exit code, and returns its standard output. */
  async function dtest(
    line: string,
    exitCodes: readonly number[] = [0],
    variables = {},
  ): Promise<string> {
    const args = line.split(' ');
    const env = { NODE_OPTIONS: `--require "${join(cwd, 'log-loads.cjs')}"`, ...variables };
    const { exitCode, stdout, stderr } = await user.run('node', [bin, ...args], { cwd, env });
    expect(exitCodes, `${line}\n${stdout}\n${stderr}`).toContain(exitCode);
    commandsRun.add(args[0] ?? '');
    return stdout;
  }

  /** Starts a command that runs until the end of the test. */
  function startInBackground(line: string) {
    const args = line.split(' ');
    const running = execa(process.execPath, [bin, ...args], { cwd, reject: false });
    onTestFinished(async () => {
      running.kill();
      await running;
    });
    commandsRun.add(args[0] ?? '');
    return running;
  }

  it('check reads a large history in a subprocess', async () => {
    const lines = Array.from({ length: 15_000 }, (_, value) => [
      { process: 0, type: 'invoke', f: 'write', value },
      { process: 0, type: 'ok', f: 'write', value },
      { process: 0, type: 'invoke', f: 'read', value },
      { process: 0, type: 'ok', f: 'read', value },
    ]);
    writeFileSync(join(cwd, 'large.jsonl'), toJsonLines(lines.flat()));
    expect(await dtest('check large.jsonl')).toMatch(/^VALID .* 30,000 operations/);
  });

  it('check searches in threads', async () => {
    // No order of concurrent swaps gives the value that is read, and the search must try many.
    const events = ['a', 'b'].flatMap((key) => {
      const writes = Array.from({ length: 18 }, (_, process) => ({ process, key, value: process }));
      return [
        ...writes.map((write) => ({ ...write, type: 'invoke', f: 'write' })),
        ...writes.map((write) => ({ ...write, type: 'ok', f: 'write' })),
        { process: 0, key, type: 'invoke', f: 'read', value: null },
        { process: 0, key, type: 'ok', f: 'read', value: 99 },
      ];
    });
    writeFileSync(join(cwd, 'hard.jsonl'), toJsonLines(events));
    const limits = '--algorithm porcupine --threads 2 --max-steps 1000000';
    expect(await dtest(`check hard.jsonl ${limits}`, [2])).toContain('steps of search were not');
  });

  it("check uses a user's model and draws a page", async () => {
    await dtest('check models/seats-booked-twice.jsonl -m models/seats.ts --html page.html', [1]);
    expect(readFileSync(join(cwd, 'page.html'), 'utf8')).toContain('const module0 =');
  });

  it('run, replay, report and compare work on a simulated run', async () => {
    await dtest('run register -w sim -n 3 -t 1s --nemesis none --seed 1');
    expect(await dtest('replay latest')).toContain('byte for byte');
    expect(await dtest('report latest')).toContain('report.html');
    expect(await dtest('compare latest latest')).toContain('throughput');
  });

  it('remember excuses no bug that needs no fault, and replay searches for it', async () => {
    const flags = '-w sim -n 3 -t 1s --rate 100 --keys 1 --nemesis none --reads local --seed 1';
    await dtest(`run rw ${flags}`, [1]);
    expect(await dtest('remember latest --budget 4')).toMatch(/^covers +nothing/m);
    expect(await dtest('replay latest --set reads=index --budget 2', [2])).toContain('a fix needs');
  });

  it('shrink reduces a history', async () => {
    const line = 'shrink models/seats-booked-twice.jsonl --model models/seats.ts';
    expect(await dtest(line, [0, 1])).toContain('book');
  });

  it("run starts nodes of a bundled store and of a user's protocol", async () => {
    const flags = '-w local -n 3 -t 2s --rate 200 --nemesis partition --nemesis-interval 500ms';
    // A run this short is unknown if no partition had an effect.
    for (const system of ['raft', 'protocol/register.protocol.ts']) {
      expect(await dtest(`run --system ${system} ${flags}`, [0, 2])).toMatch(
        /^under faults .* [1-9][\d,.]*\/s/m,
      );
    }
  });

  it('an async node asks for the bundler, and then runs in the simulator and natively', async () => {
    // In the project's root, it would become the default system of the other tests.
    cpSync(
      join(root, 'systems/bundled/async-node/testing/relay.node.js'),
      join(cwd, 'relay/relay.node.js'),
    );
    const line = 'run --system relay/relay.node.js -t 1s --rate 30 --nemesis none --world';
    await dtest(`${line} sim`, [254]);
    await install(cwd, 'rolldown');
    for (const world of ['sim', 'local'])
      expect(await dtest(`${line} ${world}`)).toMatch(/^✓ VALID/);
  });

  it('run partitions nodes in network namespaces', async () => {
    const line =
      'run -w local -n 3 -t 2s --rate 200 --nemesis partition --nemesis-interval 500ms --json';
    const stdout = await dtest(line, [0, 2], { DTEST_LOCAL_NETWORK: 'namespaces' });
    const network = process.platform === 'linux' ? 'namespaces' : 'proxies';
    expect(JSON.parse(stdout)).toMatchObject({ facts: { network } });
  });

  it('bench generates load in threads at a fixed rate', async () => {
    const flags = '--world local --rate 200 --rounds 1 --time 1s';
    expect(await dtest(`bench loopback ${flags}`)).toContain('loopback');
  });

  it('campaign runs shards in threads, and merge joins them', async () => {
    for (const shard of [1, 2]) {
      await dtest(
        `campaign --workloads register --seeds 1..4 --workers 2 --shard ${shard}/2 --store parts/${shard}`,
      );
    }
    expect(await dtest('merge parts')).toMatch(/^✓ VALID/);
  });

  it('worker takes the runs of a campaign from a queue', async () => {
    await using redis = await startTestRedis();
    void startInBackground(`worker --queue ${redis.url} --workers 1`);
    expect(await dtest(`campaign --workloads register --seeds 1..2 --queue ${redis.url}`)).toMatch(
      /^✓ VALID/,
    );
  });

  it('try, init, list, completion, doctor and clean run', async () => {
    await dtest('try seats/seats.system.ts --world local');
    expect(await dtest('init')).toContain('dtest.system.');
    expect(await dtest('list checkers')).toContain('linearizable');
    expect(await dtest('completion bash')).toContain('complete ');
    expect(await dtest('doctor', [0, 1, 2, 255])).toContain('Node.js');
    await dtest('clean --leave-kept');
  });

  it('explore injects faults into a request', async () => {
    writeFileSync(
      join(cwd, 'seats/seats.explore.ts'),
      `import { defineSystem } from 'dtest';
      const env = ({ host, port, dataDir }) => ({ HOST: host, PORT: port, DATA_DIR: dataDir });
      export default defineSystem({ name: 'seats', roles: { web: { nodes: 1, command: 'node server.js', env } } });
      export const scenarios = { look: ({ web, id }) => web.request('GET /shows/' + id) };`,
    );
    expect(await dtest('explore seats/seats.explore.ts --faults reset')).toMatch(/^✓ VALID/);
  });

  it('serve sends its page script', async () => {
    const server = startInBackground('serve --port 0');
    const address = await new Promise<string>((resolve, reject) => {
      server.stdout.on('data', (text: Buffer) => {
        const [url] = /http:\/\/\S+/.exec(text.toString()) ?? [];
        if (url !== undefined) resolve(url);
      });
      void server.then(({ stderr }) => reject(new Error(stderr)));
    });
    const response = await fetch(new URL('/assets/page.js', address));
    expect(await response.text()).toContain('const module0 =');
  });

  it.runIf(isLinux())('the program that provides the guest in a container runs', async () => {
    const program = 'node_modules/dtest/dist/worlds/simulator/native/build-main.js';
    const args = ['--require', join(cwd, 'log-loads.cjs'), program];
    const { exitCode, stderr } = await user.run('node', args, { cwd });
    expect(exitCode, stderr).toBe(0);
  });

  it.runIf(whyMachineUnsupported() === null)('the simulator runs functions and TLS', async () => {
    const directory = join(cwd, 'secure');
    mkdirSync(directory);
    const subject = '-subj /CN=store.test -addext subjectAltName=DNS:store.test';
    const key = '-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem';
    await execa('openssl', `req -x509 ${subject} ${key} -out cert.pem`.split(' '), {
      cwd: directory,
    });
    writeFileSync(
      join(directory, 'server.mjs'),
      `import { readFileSync } from 'node:fs';
      import { createServer } from 'node:https';
      const values = new Map();
      createServer({ cert: readFileSync('cert.pem'), key: readFileSync('key.pem') }, (request, response) => {
        const [, key, value] = request.url.split('/');
        if (value !== undefined) values.set(key, value);
        response.end(values.get(key) ?? 'null');
      }).listen(process.env.PORT);`,
    );
    writeFileSync(
      join(directory, 'secure.system.mjs'),
      `import { defineSystem, http } from 'dtest';
      export default defineSystem({
        name: 'secure',
        nodes: 1,
        command: 'node server.mjs',
        env: ({ port }) => ({ PORT: port }),
        inMemory: true,
        setup: () => undefined,
        tls: { ca: 'cert.pem', serverName: 'store.test' },
        client: http({ read: 'GET /{key}', write: 'PUT /{key}/{value}' }),
      });`,
    );
    await user.owns(directory);
    // The certificate is valid from now on.
    const date = new Date(Date.now() + 86_400_000).toISOString().slice(0, 10);
    const flags = `-w sim -t 1s --rate 30 --keys 2 --nemesis none --seed 1 --date ${date}`;
    expect(await dtest(`run rw secure/secure.system.mjs ${flags}`)).toMatch(/^✓ VALID/);
  });

  it('the tests above have run every command and loaded every entry point', () => {
    expect([...commandsRun].sort()).toEqual(Object.keys(commands).sort());
    const loaded = readFileSync(loadLog, 'utf8');
    const notLoaded = findEntryPoints(root).filter(
      (path) => !loaded.includes(`/dist/${path.replace(/\.ts$/, '.js')}\n`),
    );
    expect(notLoaded).toEqual([
      // It is bundled into simulated nodes.
      'bundled/async-node/simulated/realm/main.ts',
      // Browsers run both scripts, which the tests above have found in pages.
      'cli/serve/server/pages/scripts/main.ts',
      // It runs after a kill -9, as in testing/acceptance.ts.
      'plan/worlds/clean-main.ts',
      'reports/page/scripts/main.ts',
      // Simulated processes cannot write to the log.
      'systems/custom/simulated/process/functions-main.ts',
      'systems/custom/simulated/process/library.ts',
      'systems/custom/simulated/process/tls-main.ts',
      // The stage kubernetes loads it from this package.
      'worlds/kubernetes/index.ts',
      // It gets no NODE_OPTIONS.
      'worlds/local/spawn/subreaper-main.ts',
      ...(isLinux() ? [] : ['worlds/simulator/native/build-main.ts']),
    ]);
  });
});

function toJsonLines(events: readonly object[]): string {
  return events.map((event) => `${JSON.stringify(event)}\n`).join('');
}

describe.runIf(isThorough)('in Jest', { tags: 'second-tier' }, () => {
  it('a test can run dtest', async () => {
    const directory = await createProject('jest');
    await install(directory, 'jest@30.5.2');
    const test = `test('stays linearizable', async () => {
      const { run } = await import('dtest');
      const { valid, reason } = await run({ world: 'local', nodes: 3, time: '2s', nemesis: 'none' });
      expect({ valid, reason }).toMatchObject({ valid: 'valid' });
    }, 300_000);`;
    const command = 'NODE_OPTIONS=--experimental-vm-modules npx jest';
    writeFileSync(join(directory, 'raft.test.js'), test);
    const { exitCode, stderr } = await user.run('sh', ['-c', command], { cwd: directory });
    expect(exitCode, stderr).toBe(0);
    expect(stderr).toContain('1 passed');
  });
});

describe('installed without what is optional', () => {
  it('dtest runs, and reports that it rendered no charts', async () => {
    const directory = await emptyDirectory('no pictures');
    await install(directory, '--omit=optional', tarball);
    const run = await npx(directory, 'run', 'register', '-w', 'sim', '-t', '5s', '--seed', '1');
    expect(run.exitCode, run.stderr).toBe(0);
    expect(run.stdout).toContain('the report "charts" could not be rendered');
    expect(readFileSync(join(directory, 'store/latest/report.html'), 'utf8')).toContain('<canvas>');
  });
});

describe.runIf(isThorough)('with an unsupported Node.js version', { tags: 'second-tier' }, () => {
  const platform = `${process.platform}-${process.arch}`;

  it.runIf(platform === 'linux-x64')('the library says so on Node.js 24', async () => {
    const cwd = await createProject('node 24');
    await install(cwd, `node-${platform}@24.21.0`);
    const node = join(cwd, `node_modules/node-${platform}/bin/node`);
    for (const program of ["import('dtest')", "require('dtest')"]) {
      const { stderr } = await user.run(node, ['--eval', program], { cwd });
      expect(stderr).toContain('dtest: expected Node.js 26 or newer, got 24.21.0');
    }
  });

  it.runIf(platform === 'linux-x64').each(['0.12.18', '8.16.2', '20.20.2'])(
    'dtest prints one line on %s, and exits with code 255',
    async (version) => {
      const directory = await emptyDirectory(`node ${version}`);
      await install(directory, `node-${platform}@${version}`);
      cpSync(join(root, 'bin'), join(directory, 'bin'), { recursive: true });
      const node = join(directory, `node_modules/node-${platform}/bin/node`);
      const ended = await user.run(node, [join(directory, 'bin/dtest.js'), 'run'], {
        cwd: directory,
      });
      const says = `dtest: expected Node.js 26 or newer, got ${version};`;
      expect(ended).toMatchObject({ exitCode: 255, stdout: '' });
      expect(ended.stderr).toMatch(new RegExp(`^${says}[^\\n]+$`));
    },
  );
});

describe.runIf(isThorough)("installed with Yarn's Plug'n'Play", { tags: 'second-tier' }, () => {
  it('dtest runs nodes that sync their logs, and renders its reports', async () => {
    const [tools, directory] = [
      await emptyDirectory('yarn'),
      await emptyDirectory('plug and play'),
    ];
    await install(tools, '@yarnpkg/cli-dist@4.19.0');
    writeFileSync(join(directory, 'package.json'), '{}');
    writeFileSync(join(directory, 'yarn.lock'), '');
    await user.owns(directory);
    const registry = await user.run('npm', ['config', 'get', 'registry'], { cwd: tools });
    const env = {
      YARN_ENABLE_TELEMETRY: '0',
      YARN_GLOBAL_FOLDER: join(tools, 'global'),
      YARN_NPM_REGISTRY_SERVER: registry.stdout,
    };
    const yarn = (...args: readonly string[]) =>
      user.run(join(tools, 'node_modules/.bin/yarn'), args, { cwd: directory, env });
    const added = await yarn('add', `dtest@${tarball}`);
    expect(added.exitCode, added.stdout).toBe(0);
    const run = await yarn(...'dtest run -w local -n 1 -t 1s --rate 50 --nemesis none'.split(' '));
    expect(run.exitCode, run.stderr).toBe(0);
    const latest = join(directory, 'store/latest');
    expect(await inkInTitle(join(latest, 'charts/latency-raw.png'))).toBeGreaterThan(1000);
    expect(readFileSync(join(latest, 'report.html'), 'utf8')).toContain('<canvas>');
  });
});
