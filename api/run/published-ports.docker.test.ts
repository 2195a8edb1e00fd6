/*
 * Whole runs through published ports, which is how dtest reaches containers on macOS. They take
 * minutes, so they run only with DTEST_DOCKER_REACH=published.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { isInstalled } from '../../core/testing/programs.ts';
import { operationsOf } from '../../core/history.ts';
import type { Run } from '../../core/run.ts';
import type { ImageSpec } from '../../core/system.ts';
import { buildImages } from '../../docker/index.ts';
import { type RunOptions, defineSystem, http } from '../../index.ts';
import { databases } from '../../systems/databases/index.ts';
import { systems } from '../../systems/index.ts';
import { createRunRequest } from './run.ts';
import { recordRun } from './saved-run.ts';

const isPublished = process.env.DTEST_DOCKER_REACH === 'published';

let store = '';
beforeAll(() => {
  store = mkdtempSync(join(tmpdir(), 'dtest-published-'));
});
afterAll(() => {
  rmSync(store, { recursive: true });
  vi.restoreAllMocks();
});

function listPackages(image: ImageSpec): readonly string[] {
  return ('packages' in image ? image.packages : undefined) ?? [];
}

/** An image for each database would take several times as long to build. */
const sharedImage: ImageSpec = {
  kind: 'packages',
  packages: [
    ...new Set(Object.values(systems).flatMap(({ launch }) => listPackages(launch.image))),
  ].sort(),
};

/** Runs a test without reports, in the shared image if the system comes from Debian's packages. */
async function runInDocker(options: RunOptions): Promise<Run> {
  const request = await createRunRequest({ world: 'docker', store, ...options });
  const { launch } = request.parts.system;
  const isPackaged = listPackages(launch.image).length > 0;
  if (isPackaged) vi.spyOn(launch, 'image', 'get').mockReturnValue(sharedImage);
  const { run } = await recordRun(request, {});
  if (isPackaged) expect(run.facts.images).toEqual(await buildImages(sharedImage, () => undefined));
  return run;
}

async function expectValidRun(options: RunOptions): Promise<Run> {
  const run = await runInDocker({
    // So short a run may have no successful cas.
    workload: 'rw',
    nemesis: 'none',
    time: '2s',
    rate: 30,
    seed: 1,
    ...options,
  });
  expect(run.results.valid, run.results.reason).toBe('valid');
  expect(run.facts).toMatchObject({ reach: 'published' });
  for (const { fault, injected, failed, bit } of run.results.faults) {
    expect([fault, injected > 0, failed, bit > 0]).toEqual([fault, true, 0, true]);
  }
  return run;
}

describe.runIf(isPublished).concurrent('through published ports', () => {
  /** Defines a service that listens only some seconds after each start. */
  const defineSlowService = async (name: string) => {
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
    return defineSystem({
      name,
      compose: { file, nodes: ['slow'] },
      client: http({ read: 'GET /kv/{key} -> value', write: 'PUT /kv/{key} {"value": {value}}' }),
    });
  };

  it('setup waits until the service listens', async () => {
    const system = defineSystem({
      ...(await defineSlowService('set-up')),
      setup: ([node]) => node?.request('GET /status'),
    });
    await expectValidRun({ system });
  });

  it("writes to a dead node fail definitely after a client's first one", async () => {
    const nemesisFile = join(store, 'faults.json');
    const kill = { fault: 'kill', nodes: ['n1'], at: '1s', for: '2s' };
    writeFileSync(nemesisFile, JSON.stringify([kill]));
    const system = await defineSlowService('killed');
    const options = { concurrency: 1, readRatio: 0, time: '4s' };
    const { history } = await expectValidRun({
      ...options,
      system,
      nemesis: undefined,
      nemesisFile,
    });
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
    await buildImages(sharedImage, () => undefined);
  });

  it("is invalid with etcd's serializable reads", async () => {
    const faults = { nemesis: 'partition:isolate-leader', nemesisInterval: '3s', time: '10s' };
    const options = { system: 'etcd', nodes: 3, reads: 'local', failFast: true } as const;
    const { results } = await runInDocker({ ...options, ...faults, rate: 200 });
    expect(results.valid).toBe('invalid');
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

  it.for(Object.entries(runs))('%s is valid', async ([system, options], { skip }) => {
    const program = programs[system];
    skip(program !== undefined && !isInstalled(program));
    await expectValidRun({ system, ...options });
  });
});
