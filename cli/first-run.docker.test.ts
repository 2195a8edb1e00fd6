import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { createSuiteDirectory } from '../core/testing/temporary-directory.ts';
import { type EngineChanges, startEngineProxy } from '../docker/testing/engine-proxy.ts';
import { bin } from './testing/installation.ts';

const directory = createSuiteDirectory();
const shortRun = 'run register --nodes 3 --time 2s --nemesis none';

/** Runs the installed dtest on a changed engine, without debootstrap or a cached base image. */
async function dtest(changes: EngineChanges, line: string, exitCode = 0) {
  using engine = await startEngineProxy(changes);
  const env = {
    DOCKER_HOST: engine.host,
    XDG_CACHE_HOME: directory,
    PATH: '/usr/bin:/bin',
    NO_COLOR: '1',
  };
  const result = await execa(process.execPath, [bin, ...line.split(' ')], {
    cwd: directory,
    env,
    reject: false,
  });
  expect(result.exitCode, `${result.stdout}\n${result.stderr}`).toBe(exitCode);
  return result;
}

async function dtestJson(changes: EngineChanges, line: string): Promise<unknown> {
  return JSON.parse((await dtest(changes, `${line} --json`)).stdout);
}

const withoutRegistry: EngineChanges = {
  refuse(call) {
    if (call === 'POST /images/create') return [500, 'registry: no such host'];
    return call.startsWith('GET /images/') && call !== 'GET /images/json'
      ? [404, 'No such image']
      : undefined;
  },
};
const fallbackFor = (reason: string) => ({
  worldFallback: expect.stringContaining(reason) as unknown,
});
const noRegistry = fallbackFor('registry: no such host');

it('with an engine that has no image and no registry, a run is local and says why', async () => {
  const { stdout } = await dtest(withoutRegistry, `${shortRun} --store offline`);
  expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(
    /^✓ VALID.*Docker failed: .*Could not pull or build a base image.* tested .*\(local, /,
  );
  const report = readFileSync(join(directory, 'offline/latest/report.html'), 'utf8');
  expect(report).toContain('registry: no such host');
  expect(globSync('offline/*/2*', { cwd: directory })).toHaveLength(1);
});

it.for([
  ['try raft --nodes 3', { world: 'local', ...noRegistry }],
  [
    'bench raft --nodes 3 --rounds 1 --time 1s --concurrency 2',
    { cells: [{ world: 'local' }], facts: noRegistry },
  ],
] as const)('so is dtest %s', async ([line, expected]) => {
  expect(await dtestJson(withoutRegistry, line)).toMatchObject(expected);
});

it('--world docker fails on that engine, and names the remedies', async () => {
  const { stderr } = await dtest(withoutRegistry, `${shortRun} --world docker`, 255);
  expect(stderr).toMatch(/docker pull or docker load[^]*--world local/);
});

it.for([
  ['cannot create a network', /^POST \/networks\/create/],
  ['cannot start a container', /^POST \/containers\/.*\/start/],
] as const)('a run is local if the engine %s', async ([, pattern]) => {
  const changes: EngineChanges = {
    refuse: (call) => (pattern.test(call) ? [500, 'out of order'] : undefined),
  };
  expect(await dtestJson(changes, shortRun)).toMatchObject({
    plan: { world: 'local' },
    facts: fallbackFor('out of order'),
  });
});

it('a run is local if the containers of a bundled system do not keep running', async () => {
  let starts = 0;
  // The three holders come first. 304 means "already started".
  const changes: EngineChanges = {
    refuse: (call) =>
      /^POST \/containers\/.*\/start/.test(call) && ++starts > 3 ? [304, ''] : undefined,
  };
  expect(await dtestJson(changes, shortRun)).toMatchObject({
    plan: { world: 'local' },
    facts: fallbackFor('n1'),
  });
});

/** Like Docker Desktop. The first inspections of a container show each form of a port that is not published yet. */
function publishPortsLate(): EngineChanges {
  const bindings = [null, [], [{ HostPort: '' }], [{ HostPort: '0' }]];
  const stages = [null, {}, ...bindings.map((each) => ({ '7000/tcp': each }))];
  const inspections = new Map<string, number>();
  return {
    replace(call) {
      if (call === 'GET /info') return { OperatingSystem: 'Docker Desktop' };
      if (!/^GET \/containers\/\w+\/json/.test(call)) return undefined;
      const count = inspections.get(call) ?? 0;
      inspections.set(call, count + 1);
      return count < stages.length ? { NetworkSettings: { Ports: stages[count] } } : undefined;
    },
  };
}

it('a run stays in Docker if its ports are published late', async () => {
  expect(await dtestJson(publishPortsLate(), `${shortRun} --store late`)).toMatchObject({
    valid: 'valid',
    plan: { world: 'docker' },
    facts: { reach: 'published' },
  });
});

it.for([
  ['no registry', withoutRegistry, noRegistry],
  ['no usable engine', { refuse: () => [503, 'paused'] as const }, fallbackFor('paused')],
] as const)('that run is replayed locally on a machine with %s', async ([, changes, facts]) => {
  const [run] = globSync('late/*/2*', { cwd: directory });
  expect(await dtestJson(changes, `replay ${run}`)).toMatchObject({
    runs: [{ plan: { world: 'local' }, facts }],
  });
});
