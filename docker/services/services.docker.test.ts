// Whole runs of Compose projects whose verdict depends on more than the processes of their nodes.
import Docker from 'dockerode';
import { copyFileSync, mkdtempSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { messageOf } from '../../core/failure.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { type RunOptions, type SystemDefinition, bench, run, tcp, trySystem } from '../../index.ts';
import { ensureImages } from '../images/index.ts';

type Definition = SystemDefinition<unknown>;

const directory = createSuiteDirectory();
let project = '';
let image = '';
beforeAll(async () => {
  image = (await ensureImages(new Docker(), { kind: 'host' }, () => undefined)).helper.reference;
});
beforeEach(() => {
  project = mkdtempSync(join(directory, 'project-'));
  copyFileSync(join(import.meta.dirname, '../testing/row-store.pl'), join(project, 'store.pl'));
});

const mountStore = './store.pl:/store.pl:ro';

/** A service is the store, unless it has a command. `rest` has the other sections of the file. */
function define(services: Record<string, object>, nodes = ['rows'], rest = {}): Definition {
  const file = join(project, 'compose.yaml');
  const store = { image, command: ['perl', '/store.pl'], volumes: [mountStore], init: true };
  const entries = Object.entries(services).map(([name, own]) => [name, { ...store, ...own }]);
  writeFileSync(file, JSON.stringify({ services: Object.fromEntries(entries) as object, ...rest }));
  const client = tcp({ read: 'GET {key}', write: 'PUT {key} {value}' });
  return { name: 'rows', port: 7100, compose: { file, nodes }, client };
}

const runBriefly = (system: Definition, options: RunOptions = {}) =>
  run({
    system,
    store: join(project, 'store'),
    world: 'docker',
    nemesis: 'none',
    time: '2s',
    rate: 40,
    concurrency: 2,
    ...options,
  });

const shell = (script: string) => ['bash', '-ec', script.replaceAll('$', '$$$$')];
const connect = 'until exec 3<>/dev/tcp/rows/7100; do sleep 0.1; done';
const reset = `${connect}; echo RESET >&3; read -r response <&3; echo "reset: $response"`;
const afterRows = (script: string) => ({ depends_on: ['rows'], command: shell(script) });

it('the test begins after a job that depends on the nodes, but not after a server', async () => {
  // The job listens too, but not on a port that it declares.
  const seed = { ...afterRows(`perl /store.pl & sleep 2; ${reset}`), expose: [7200] };
  const notes: string[] = [];
  const system = define({ rows: {}, seed, front: { depends_on: ['rows'], expose: [7100] } });
  const { valid, reason, path } = await runBriefly(system, { onNote: (line) => notes.push(line) });
  expect(valid, reason).toBe('valid');
  expect(notes.join()).not.toContain('neither ended nor listened');
  expect(readFileSync(join(path, 'services/seed.log'), 'utf8')).toContain(
    'reset: OK\n[dtest] exited with code 0',
  );
});

it('the test begins when a service is healthy, and a worker that completes is started again', async () => {
  const seed = {
    ...afterRows(`sleep 3; ${reset}; touch /tmp/done; sleep infinity`),
    restart: 'unless-stopped',
    healthcheck: { test: 'test -e /tmp/done', interval: '200ms', retries: 500 },
  };
  const worker = { ...afterRows('sleep 0.5'), restart: 'always' };
  const { valid, reason, path } = await runBriefly(define({ rows: {}, seed, worker }));
  expect(valid, reason).toBe('valid');
  expect(readFileSync(join(path, 'services/seed.log'), 'utf8')).toContain('reset: OK');
  expect(readFileSync(join(path, 'services/worker.log'), 'utf8')).toMatch(/exited \d+ times/);
});

it('a job that fails ends a run and a trial with its log', async () => {
  const system = define({ rows: {}, seed: afterRows('echo no fixtures; exit 3') });
  expect(await runBriefly(system).catch(messageOf)).toMatch(/job seed .* code 3.*no fixtures/s);
  const saved = readdirSync(join(project, 'store'), { recursive: true, encoding: 'utf8' });
  expect(saved).toContainEqual(expect.stringContaining('services/seed.log'));
  const { valid, logs } = await trySystem({ system, world: 'docker' });
  expect([valid, logs['the service seed']]).toEqual([
    'invalid',
    expect.arrayContaining(['no fixtures']),
  ]);
});

it('a trial removes a job from the nodes of a system file', async () => {
  define({ rows: {}, seed: afterRows(reset) });
  const system = join(project, 'rows.system.mts');
  const write = (nodes: string, seedRole: string): string => `
import { defineSystem, tcp } from ${JSON.stringify(join(import.meta.dirname, '../../index.ts'))};
export default defineSystem({
  name: 'rows',
  port: 7100,
  compose: { file: 'compose.yaml', nodes: ${nodes} },
  roles: {${seedRole}
    rows: { nodes: ['rows'] },
  },
  client: tcp({ read: 'GET {key}', write: 'PUT {key} {value}' }),
});`;
  writeFileSync(
    system,
    write("['seed', 'rows']", "\n    seed: { nodes: ['seed'], clients: false },"),
  );
  const { nodes, findings } = await trySystem({ system, world: 'docker', apply: true });
  expect([nodes, findings[0]?.next]).toEqual([
    1,
    expect.stringContaining('seed exited with code 0'),
  ]);
  expect(readFileSync(system, 'utf8')).toContain("nodes: ['rows'] },\n  roles: {\n    rows:");
});

/** Runs a script once clients have sent many requests, and so during the test. */
function defineWithLateService(script: string, rows = {}): Definition {
  const volumes = [mountStore, 'log:/log'];
  const wait = 'until [ "$(grep -cs PUT /log/requests)" -gt 25 ]; do sleep 0.1; done 2>/dev/null';
  const services = {
    rows: { volumes, environment: { LOG: '/log/requests' }, ...rows },
    late: { volumes, command: shell(`${wait}; ${script}`) },
  };
  return define(services, ['rows'], { volumes: { log: null } });
}

it('what a job does during the test is not blamed on the nodes', async () => {
  const { valid, reason, path } = await runBriefly(defineWithLateService(reset), { time: '4s' });
  expect([valid, reason]).toEqual([
    'unknown',
    expect.stringMatching(/^the service late exited with code 0 at/),
  ]);
  expect(readFileSync(join(path, 'timeline.log'), 'utf8')).toContain('the service late exited');
});

it('a service that fails during a round of a benchmark makes it unknown', async () => {
  const { compose } = defineWithLateService('exit 5');
  const file = join(project, 'rows.system.mjs');
  const source = `import { tcp } from '${new URL('../../index.ts', import.meta.url).href}';
const client = tcp({ read: 'GET {key}', write: 'PUT {key} {value}' });
export default { name: 'rows', port: 7100, compose: ${JSON.stringify(compose)}, client };`;
  writeFileSync(file, source);
  const load = { time: '4s', rounds: 1, keys: 5, rate: 40, concurrency: 2 };
  const store = join(project, 'store');
  const { valid, rounds } = await bench({ ...load, systems: file, world: 'docker', store });
  expect([valid, rounds[0]?.verdict.reason]).toEqual([
    'unknown',
    expect.stringMatching(/^the service late exited with code 5 at/),
  ]);
});

it('a service that fails without a fault is a doubt, and a step in the story of a later violation', async () => {
  // The node loses its data by itself, after the service has failed.
  const command = shell(
    `perl /store.pl & until [ -e /log/failed ]; do sleep 0.1; done; sleep 1; ${reset}; wait`,
  );
  const system = defineWithLateService('touch /log/failed; exit 5', { command });
  const { valid, findings, path } = await runBriefly(system, { time: '5s' });
  expect(valid).toBe('invalid');
  expect(findings).toContainEqual(
    expect.objectContaining({ status: 'doubt', cause: 'the service late exited with code 5' }),
  );
  expect(readFileSync(join(path, 'explanation.json'), 'utf8')).toContain(
    'the service late exited with code 5',
  );
});

it('a node outwaits a dependency through its restart policy, but a later exit is a crash', async () => {
  const volumes = [mountStore, 'flags:/flags'];
  // The third start succeeds, and the store ends 4 s later.
  const command = shell(
    'echo >> /flags/starts; [ $(wc -l < /flags/starts) -ge 3 ]; timeout 4 perl /store.pl',
  );
  const system = define({ rows: { volumes, command, restart: 'always' } }, ['rows'], {
    volumes: { flags: null },
  });
  const { valid, reason } = await runBriefly(system, { time: '6s' });
  expect([valid, reason]).toEqual(['invalid', expect.stringContaining('exited with code 124')]);
});

it('a node that never starts is quoted, although its restart policy hides its exits', async () => {
  const rows = { command: shell('echo no license; exit 1'), restart: 'always' };
  const { valid, warnings = [] } = await runBriefly({ ...define({ rows }), startTimeoutMs: 2000 });
  expect([valid, warnings.map(({ summary }) => summary).join()]).toEqual([
    'unknown',
    expect.stringMatching(/restart policy.*no license/),
  ]);
});

it('services get their static addresses and their limits', async () => {
  const at = (address: string) => ({ inner: { ipv4_address: address } });
  const check =
    'until exec 3<>/dev/tcp/10.207.9.2/7100; do sleep 0.1; done; [ $(hostname -i) = 10.207.9.3 ]; [ $(ulimit -n) = 3210 ]';
  const services = {
    rows: { networks: at('10.207.9.2') },
    other: { networks: ['inner'] },
    probe: { ...afterRows(check), networks: at('10.207.9.3'), ulimits: { nofile: 3210 } },
  };
  const networks = { inner: { ipam: { config: [{ subnet: '10.207.9.0/28' }] } } };
  const { valid, reason } = await runBriefly(define(services, ['rows'], { networks }));
  expect(valid, reason).toBe('valid');
});

it('a killed node loses its name after every second kill, and gets it back', async () => {
  const watch =
    'perl /store.pl & while sleep 0.1; do getent hosts peer >/dev/null && echo found || echo missing; done';
  const services = { rows: { command: shell(watch) }, peer: { hostname: 'peer' } };
  const roles = {
    rows: { kind: 'server', nodes: ['rows'], dependsOn: ['peer'] },
    peer: { kind: 'server', nodes: ['peer'], dependsOn: [], clients: false },
  } as const;
  const nemesis = ['1s', '5s'].map((at) => ({ fault: 'kill', nodes: ['peer'], at, for: '1500ms' }));
  const system = { ...define(services, ['rows', 'peer']), roles };
  const { faults, path } = await runBriefly(system, { nemesis, time: '8s' });
  expect(faults[0]?.effects).toMatchObject({ killedNodes: 2, nodesWithoutNames: 1 });
  const lines = readFileSync(join(path, 'nodes/n1/node.log'), 'utf8').trim().split('\n');
  expect(lines.filter((line, at) => line !== lines[at - 1])).toEqual(['found', 'missing', 'found']);
});

const power = { nemesis: [{ fault: 'power', at: '2s', for: '200ms' }], time: '4s' };

it('a power loss that misses the data has no effect, and the run names that place', async () => {
  const environment = { ROWS: '/opt/rows', LOG: '/log/requests' };
  const system = define({ rows: { environment, volumes: [mountStore, '/log'] } });
  const { valid, reason } = await runBriefly(system, power);
  expect([valid, reason]).toEqual(['unknown', expect.stringContaining('wrote to /opt/rows,')]);
});

it("a power loss reaches a volume that only the node's image declares", async () => {
  const label = `dtest-test=rows-${process.pid}`;
  onTestFinished(async () => {
    const docker = new Docker();
    for (const { Id } of await docker.listImages({ filters: { label: [label] } }))
      await docker.getImage(Id).remove();
  });
  const build = { dockerfile_inline: `FROM ${image}\nVOLUME /opt/rows\nLABEL ${label}` };
  const system = define({ rows: { build, environment: { ROWS: '/opt/rows/all' } } });
  const { valid, reason } = await runBriefly(system, power);
  expect([valid, reason]).toEqual(['invalid', expect.stringMatching(/lost write|stale read/)]);
});
