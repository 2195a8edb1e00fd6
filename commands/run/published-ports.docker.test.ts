/*
 * Whole runs through published ports, which is how dtest reaches containers on macOS. They take
 * minutes, so they run only with DTEST_DOCKER_REACH=published.
 */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { bin } from '../../cli/testing/installation.ts';
import type { HistoryEvent } from '../../core/history/event.ts';
import { historyOf, operationsOf } from '../../core/history/history.ts';
import type { ImageSpec } from '../../core/system/system.ts';
import { isInstalled } from '../../core/testing/programs.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { debianReference } from '../../docker/images/debian.ts';
import { packagedRecipe } from '../../docker/images/index.ts';
import { buildImages } from '../../docker/index.ts';
import type { RunOptions, RunResult } from '../../index.ts';
import { databases } from '../../systems/databases/index.ts';
import { systems } from '../../systems/index.ts';

const isPublished = process.env.DTEST_DOCKER_REACH === 'published';

const store = createSuiteDirectory();

function listPackages(image: ImageSpec): readonly string[] {
  return ('packages' in image ? image.packages : undefined) ?? [];
}

const hasImage = async (reference: string): Promise<boolean> =>
  !(await execa('docker', ['image', 'inspect', reference], { reject: false })).failed;

/**
 * Without a registry, dtest builds an image for each database from Debian's packages. One image with all
 * of them, under each of those names, is built several times faster.
 */
async function shareOneImage(): Promise<void> {
  const lists = Object.values(systems).map(({ launch }) => listPackages(launch.image));
  const packages = [...new Set(lists.flat())].sort();
  const { system } = await buildImages({ kind: 'packages', packages }, () => undefined);
  for (const list of lists.filter(({ length }) => length > 0)) {
    const { tag } = await packagedRecipe(list);
    if (!(await hasImage(tag))) await execa('docker', ['tag', system.reference, tag]);
  }
}

/** Runs the installed program, with the options in its configuration file. */
async function runInDocker({ workload = 'register', ...options }: RunOptions): Promise<RunResult> {
  const cwd = mkdtempSync(join(store, 'project-'));
  writeFileSync(join(cwd, 'dtest.config.json'), JSON.stringify({ world: 'docker', ...options }));
  const args = [bin, 'run', workload, '--json'];
  const { stdout, stderr } = await execa(process.execPath, args, { cwd, reject: false });
  expect(stdout, stderr).toContain('"valid"');
  const result = JSON.parse(stdout) as RunResult;
  return { ...result, path: join(cwd, result.path) };
}

async function expectValidRun(options: RunOptions): Promise<RunResult> {
  const run = await runInDocker({
    // So short a run may have no successful cas.
    workload: 'rw',
    nemesis: 'none',
    time: '2s',
    rate: 30,
    seed: 1,
    ...options,
  });
  expect(run.valid, run.reason).toBe('valid');
  expect(run.facts).toMatchObject({ reach: 'published' });
  for (const { fault, injected, failed, effective } of run.faults) {
    expect([fault, injected > 0, failed, effective > 0]).toEqual([fault, true, 0, true]);
  }
  return run;
}

describe.runIf(isPublished).concurrent('through published ports', () => {
  /** Writes the system file of a service that listens only some seconds after each start. */
  const defineSlowService = async (name: string, fields = '') => {
    const { system: image } = await buildImages({ kind: 'bundled' }, () => undefined);
    const program = join(import.meta.dirname, '../../systems/custom/testing/kv-service.ts');
    const slow = {
      image: image.reference,
      entrypoint: ['sh', '-c', 'sleep 3; exec node /kv-service.ts'],
      environment: { DATA_DIR: '/var/lib/dtest' },
      volumes: [`${program}:/kv-service.ts:ro`],
    };
    const file = join(store, `${name}.yaml`);
    writeFileSync(file, JSON.stringify({ services: { slow } }));
    const path = join(store, `${name}.system.mjs`);
    writeFileSync(
      path,
      `import { defineSystem, http } from 'dtest';
      export default defineSystem({
        name: '${name}',
        compose: { file: '${name}.yaml', nodes: ['slow'] },
        client: http({ read: 'GET /kv/{key} -> value', write: 'PUT /kv/{key} {"value": {value}}' }),
        ${fields}
      });`,
    );
    return path;
  };

  it('setup waits until the service listens', async () => {
    const system = await defineSlowService(
      'set-up',
      "setup: ([node]) => node.request('GET /status')",
    );
    await expectValidRun({ system });
  });

  it("writes to a dead node fail definitely after a client's first one", async () => {
    const nemesisFile = join(store, 'faults.json');
    const kill = { fault: 'kill', nodes: ['n1'], at: '1s', for: '2s' };
    writeFileSync(nemesisFile, JSON.stringify([kill]));
    const system = await defineSlowService('killed');
    const options = { concurrency: 1, readRatio: 0, time: '4s' };
    const { path } = await expectValidRun({
      ...options,
      system,
      nemesis: undefined,
      nemesisFile,
    });
    const lines = readFileSync(join(path, 'history.jsonl'), 'utf8').trim().split('\n');
    const history = historyOf(lines.slice(1).map((line) => JSON.parse(line) as HistoryEvent));
    // While the process is dying, its socket may accept any number of connections.
    const death = [...history.events()].find(({ phase }) => phase === 'active')!;
    const writes = operationsOf(history).flatMap(({ invoke, complete }) =>
      complete?.op === 'write' && invoke.index > death.index ? [complete] : [],
    );
    const reasons = writes.map((write) => ('reason' in write ? write.reason : undefined));
    expect(reasons).toContain('unreachable');
    expect(reasons.filter((reason) => reason === 'disconnected').length).toBeLessThanOrEqual(1);
  });

  it('raft survives partitions, kills and pauses', async () => {
    const nemesis = 'partition:isolate-leader,kill,pause';
    await expectValidRun({ system: 'raft', nodes: 3, nemesis, nemesisInterval: '2s', time: '8s' });
  });
});

/** The options with which each database runs. The faults are those that depend on addresses. */
const runs: Readonly<Record<string, RunOptions>> = {
  // In a JVM that has just started, lightweight transactions are slow, and time out if they contend.
  cassandra: { nodes: 1, concurrency: 1, ops: 40, time: '2m', timeout: '20s' },
  galera: {},
  rabbitmq: { workload: 'queue' },
  patroni: {},
  // Each client discovers the replica set in its first operation, which must precede the failover.
  mongodb: { nemesis: 'failover', nemesisInterval: '8s', time: '12s' },
  'valkey-cluster': {
    workload: 'set',
    readRatio: 0,
    set: ['wait=1'],
    nemesis: 'failover',
    nemesisInterval: '2s',
    time: '3s',
  },
  etcd: { nodes: 3, nemesis: 'partition:isolate-leader,kill', nemesisInterval: '2s', time: '7s' },
  zookeeper: { nodes: 3 },
  nats: {},
  consul: {},
  postgresql: {},
  mariadb: {},
  'redis-sentinel': {},
  // At a fixed rate, a holder's lease can expire while its next step waits for its turn.
  redlock: { workload: 'lock', nodes: 3, rate: 0, time: '4s' },
  redis: {},
};

describe.runIf(isPublished).concurrent('a database with published ports', () => {
  beforeAll(async () => {
    if (await hasImage(debianReference)) await shareOneImage();
  });

  it("is invalid with etcd's serializable reads", async () => {
    const faults = { nemesis: 'partition:isolate-leader', nemesisInterval: '3s', time: '10s' };
    const options = { system: 'etcd', nodes: 3, reads: 'local', failFast: true } as const;
    const { valid } = await runInDocker({ ...options, ...faults, rate: 200 });
    expect(valid).toBe('invalid');
  });

  it('has a run here if it is bundled', () => {
    expect(Object.keys(runs)).toEqual(expect.arrayContaining(Object.keys(databases)));
  });

  /** Debian has no package of these, so without a registry they run this machine's program. */
  const programs: Readonly<Record<string, string>> = {
    mongodb: 'mongod',
    consul: 'consul',
    'valkey-cluster': 'valkey-server',
  };

  const { patroni, ...others } = runs;

  // Its bootstrap has timeouts of three seconds, and its lock for that has no lease.
  it('patroni is valid', { concurrent: false }, async () => {
    await expectValidRun({ system: 'patroni', ...patroni });
  });

  it.for(Object.entries(others))('%s is valid', async ([system, options], { skip }) => {
    const program = programs[system];
    skip(program !== undefined && !isInstalled(program) && (await hasImage(debianReference)));
    await expectValidRun({ system, ...options });
  });
});
