import Docker from 'dockerode';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import { ownerMark } from '../worlds/shared/owner.ts';
import { findSystem } from '../plan/registry/find-system.ts';
import { chooseWorld } from '../plan/worlds/worlds.ts';
import type { Cluster } from '../core/cluster/cluster.ts';
import { collectFaultNeeds } from '../core/faults/fault-needs.ts';
import { nodeIds } from '../core/cluster/node-id.ts';
import { isLinux } from '../core/host/platform.ts';
import type { System } from '../core/system/system.ts';
import { eventually } from '../core/testing/eventually.ts';
import type { WorldOptions } from '../core/cluster/world.ts';
import { http } from '../systems/custom/clients/http-requests.ts';
import { execute } from './execute.ts';
import { ensureImages } from './images/index.ts';
import { imageId } from './images/pull-and-build.ts';
import { docker as world } from './index.ts';
import { resourceName } from './labels.ts';
import { startRegistry } from './testing/registry.ts';

const runId = `compose-${process.pid}`;
const client = http({ read: 'GET /{key}' });
let project = '';
let image = '';
beforeEach(async () => {
  project = mkdtempSync(join(tmpdir(), 'dtest-compose-'));
  image = (await ensureImages(new Docker(), { kind: 'host' }, () => undefined)).helper.reference;
});
afterEach(() => {
  rmSync(project, { recursive: true });
});

function start(system: System, overrides: Partial<WorldOptions> = {}): Promise<Cluster> {
  return world.start({
    runId,
    owner: ownerMark(),
    keep: false,
    nodes: nodeIds(system.traits.defaultNodes ?? 1),
    system,
    settings: {},
    workDir: project,
    ...collectFaultNeeds([]),
    ...overrides,
  });
}

function loadCompose(text: string, nodes: readonly string[]): Promise<System> {
  const file = join(project, 'compose.yaml');
  writeFileSync(file, `name: ${runId}\n${text}`);
  return findSystem({ name: 'composed', compose: { file, nodes }, client });
}

function shell(container: string, script: string): Promise<string> {
  return execute(new Docker().getContainer(resourceName(runId, container)), ['sh', '-ec', script]);
}

async function getImageOf(container: string): Promise<string> {
  return (await new Docker().getContainer(resourceName(runId, container)).inspect()).Config.Image;
}

function removeImagesAtEnd(...names: readonly string[]): void {
  onTestFinished(async () => {
    for (const name of names) await new Docker().getImage(name).remove();
  });
}

it('nodes have the image, names, port and replicas of their service', async () => {
  const dockerfile = [
    `FROM ${image} AS chosen`,
    'ARG FLAVOR',
    'ENV FLAVOR=$FLAVOR',
    'COPY . /source',
    'FROM chosen',
    'ENV FLAVOR=wrong',
  ];
  writeFileSync(join(project, 'Recipe'), dockerfile.join('\n'));
  writeFileSync(join(project, '.dockerignore'), '*.yaml');
  const system = await loadCompose(
    `
services:
  pool: { image: "${image}", scale: 2, expose: [7001] }
  built:
    build: { dockerfile: Recipe, target: chosen, args: { FLAVOR: mint } }
    hostname: tower
    container_name: keep
    networks: { default: { aliases: [gate] } }
    extra_hosts: ['far:192.0.2.7']
    tmpfs: /fast
    expose: [7002]
`,
    ['pool', 'built'],
  );
  await using cluster = await start(system);
  removeImagesAtEnd(await getImageOf('n3'));

  expect(cluster.nodes.map(({ id }) => system.launch.getPorts?.(id)[0]?.port)).toEqual([
    7001, 7001, 7002,
  ]);
  expect(await shell('n3', 'echo $FLAVOR $(ls /source) $(uname -n) $(stat -fc %T /fast)')).toBe(
    'mint Recipe tower tmpfs',
  );
  const lookUp = async (from: string, name: string): Promise<readonly string[]> =>
    (await shell(from, `getent ahostsv4 ${name} | cut -d' ' -f1 | sort -u`)).split('\n');
  const third = await lookUp('n1', 'n3');
  expect(third).toEqual([expect.stringMatching(/^\d/)]);
  for (const name of ['built', 'tower', 'keep', 'gate']) {
    expect(await lookUp('n1', name)).toEqual(third);
  }
  expect(await lookUp('n3', 'pool')).toHaveLength(2);
  expect(await lookUp('n3', 'far')).toEqual(['192.0.2.7']);
});

it("builds leave the user's tags alone, and services run what was built", async () => {
  const docker = new Docker();
  const names = [`${runId}-unnamed`, `${runId}-release`];
  for (const repo of names) await docker.getImage(image).tag({ repo });
  removeImagesAtEnd(...names);
  const build = (text: string): string =>
    `{ dockerfile_inline: "FROM ${image}\\nENV BUILT=${text}" }`;
  const system = await loadCompose(
    `
services:
  named: { image: ${runId}-release, build: ${build('named')} }
  unnamed: { build: ${build('unnamed')} }
  sibling: { image: ${runId}-release }
`,
    ['named', 'unnamed'],
  );
  await using _cluster = await start(system);
  removeImagesAtEnd(await getImageOf('n1'), await getImageOf('n2'));

  const built = ['n1', 'n2', 'sibling'].map((name) => shell(name, 'echo $BUILT'));
  expect(await Promise.all(built)).toEqual(['named', 'unnamed', 'named']);
  for (const name of names) expect(await imageId(docker, name)).toBe(await imageId(docker, image));
});

it('an image is pulled or built for the platform of its service', async () => {
  await using registry = await startRegistry({ architecture: 's390x' });
  const { reference } = registry;
  // These images have no programs, so their containers start only with the engine's init.
  const system = await loadCompose(
    `
x-foreign: &foreign { platform: linux/s390x, command: absent, init: true }
services:
  pulled: { <<: *foreign, image: "${reference}" }
  built: { <<: *foreign, image: ${runId}-foreign, build: { dockerfile_inline: "FROM scratch\\nCOPY . /" } }
`,
    ['pulled', 'built'],
  );
  expect(system.warnings).toEqual([]);
  await using _cluster = await start(system);
  const names = [reference, await getImageOf('n2')];
  removeImagesAtEnd(...names);
  for (const name of names) {
    expect(await new Docker().getImage(name).inspect()).toMatchObject({ Architecture: 's390x' });
  }
});

it('services start in the order of depends_on, also those that wait for a node', async () => {
  // The first check of the database fails, which only its start period excuses.
  const system = await loadCompose(
    `
x-common: &common { image: "${image}", volumes: ['log:/log'] }
services:
  database:
    <<: *common
    healthcheck:
      test: test -e /tmp/second && echo database > /tmp/line && cp -n /tmp/line /log/order || ! touch /tmp/second
      interval: 200ms
      retries: 1
      start_period: 1m
  migration:
    <<: *common
    command: sh -c "echo \\"migration\\" >> /log/order"
    depends_on: { database: { condition: service_healthy } }
  node:
    <<: *common
    command: sh -c 'echo node >> /log/order; sleep infinity'
    healthcheck: { test: grep node /log/order, interval: 200ms, retries: 500 }
    depends_on: { migration: { condition: service_completed_successfully } }
  proxy:
    <<: *common
    command: sh -c 'echo proxy >> /log/order'
    depends_on: { node: { condition: service_healthy } }
  unchecked: { <<: *common, healthcheck: { test: [NONE] } }
volumes: { log: }
`,
    ['node'],
  );
  await using _cluster = await start(system);
  const readOrder = (): Promise<string> => shell('n1', 'cat /log/order');
  await eventually('the proxy', async () => (await readOrder()).includes('proxy'));
  expect(await readOrder()).toBe('database\nmigration\nnode\nproxy');
});

it('a service is PID 1 unless it asks for an init', async () => {
  const system = await loadCompose(
    `
services:
  job: { image: "${image}", command: sh -c 'test $$$$ = 1' }
  bare:
    image: "${image}"
    command: sleep infinity
    depends_on: { job: { condition: service_completed_successfully } }
  wrapped: { image: "${image}", command: sleep infinity, init: true }
`,
    ['bare', 'wrapped'],
  );
  await using _cluster = await start(system);
  expect(await shell('n1', 'cat /proc/1/comm')).toBe('sleep');
  expect(await shell('n2', 'cat /proc/1/comm')).toMatch(/-init$/);
});

it('a failed job ends the start with its exit code and log', async () => {
  const system = await loadCompose(
    `
services:
  job: { image: "${image}", command: sh -c 'echo no schema; exit 7' }
  node: { image: "${image}", depends_on: { job: { condition: service_completed_successfully } } }
`,
    ['node'],
  );
  await expect(start(system)).rejects.toThrow(/job .* exited with code 7.*no schema/s);
});

it('an interruption ends the wait for a dependency', async () => {
  const system = await loadCompose(
    `
services:
  endless: { image: "${image}" }
  node: { image: "${image}", depends_on: { endless: { condition: service_completed_successfully } } }
`,
    ['node'],
  );
  const interruption = new AbortController();
  const onProgress = (message: string): void => {
    if (message.includes('waiting for endless')) interruption.abort(new Error('interrupted'));
  };
  await expect(start(system, { onProgress, signal: interruption.signal })).rejects.toThrow(
    'interrupted',
  );
});

it.runIf(isLinux())(
  'a program of the host runs in a container on request, and cannot write to the project',
  async () => {
    const script = `
      try { require('node:fs').writeFileSync('written', '') } catch ({ code }) { console.log(code, process.version) }
      setInterval(() => {}, 1000)`;
    writeFileSync(join(project, 'main.cjs'), script);
    const command = [process.execPath, 'main.cjs'];
    const system = await findSystem({ name: 'hosted', nodes: 1, cwd: project, command, client });
    expect((await chooseWorld('auto', system)).world.name).toBe('local');

    await using cluster = await start(system);
    const readLogs = async (): Promise<string> => (await cluster.nodes[0]?.logs()) ?? '';
    await eventually('output', async () => (await readLogs()) !== '');
    expect(await readLogs()).toContain(`EROFS ${process.version}`);
  },
);
