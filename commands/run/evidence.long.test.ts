// @module-tag gate
import { mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { reservePorts } from '../../worlds/local/ports.ts';
import type { SystemDefinition } from '../../systems/custom/definition.ts';
import { type RunResult, type RunOptions, defineSystem, http, run } from '../../index.ts';
import { type RecordedResult, runWithoutReports } from '../testing/run-without-reports.ts';
import type { ScheduledFault } from '../../plan/fault-schedule.ts';
import type { Behavior } from './testing/scripted-service.ts';
import { formatWhole } from '../../reports/document/verbose.ts';
import { createRunDocument } from '../../reports/run-document.ts';

const store = createSuiteDirectory();

const service = join(import.meta.dirname, 'testing', 'scripted-service.ts');
const client = http(
  { read: 'GET /get/{key} -> value', write: 'POST /put/{key}/{value}' },
  { notDone: [503] },
);

interface Scenario extends RunOptions {
  readonly definition?: Partial<SystemDefinition>;
  readonly faults?: readonly ScheduledFault[];
}

/** Without faults, a run ends after a number of operations, so that a slow machine does the same. */
function chooseLength(faults: Scenario['faults']): RunOptions {
  return faults ? { nemesis: faults, time: '3s', rate: 60 } : { nemesis: 'none', ops: 90 };
}

/** These need a write to n2. It refuses requests, so it gets few, and all of them could be reads. */
const triggeredByWrite: readonly Behavior[] = ['throws', 'exits', 'kills-itself', 'logs-errors'];

function createOptions(
  behavior: Behavior,
  { definition, faults, ...options }: Scenario = {},
): RunOptions {
  const directory = mkdtempSync(join(store, 'marks-'));
  const system = defineSystem({
    name: behavior,
    cwd: store,
    command: [process.execPath, service],
    env: ({ id, port, dataDir, peers }) => ({
      BEHAVIOR: behavior,
      ID: id,
      PORT: port,
      DATA_DIR: dataDir,
      MARKS_DIR: directory,
      PEERS: peers.map(({ url }) => url).join(),
    }),
    client,
    ...definition,
  });
  const common = { world: 'local', concurrency: 3, seed: 5, store: directory };
  const mix = triggeredByWrite.includes(behavior) ? { readRatio: 0 } : {};
  return { ...common, ...chooseLength(faults), ...mix, system, ...options };
}

function runService(behavior: Behavior, scenario?: Scenario): Promise<RecordedResult> {
  return runWithoutReports(createOptions(behavior, scenario));
}

function readReport({ run: { path } }: RecordedResult, name: string): string {
  return readFileSync(join(path, name), 'utf8');
}

const killN2 = { fault: 'kill', nodes: ['n2'], at: '1s', for: '200ms' };

describe.concurrent('a node that dtest did not stop', () => {
  it('makes the run invalid, although a later kill restarted it', async ({ expect }) => {
    const result = await run(createOptions('throws', { faults: [killN2] }));
    expect(result.exitCode).toBe(1);
    expect(result.reason).toMatch(
      /^node crash: n2 exited with code 1 at .*: RangeError: slot 12 is before the snapshot$/,
    );
    for (const text of [
      formatWhole(createRunDocument(result.run)),
      readReport(result, 'report.html'),
    ]) {
      expect(text).toContain('at misbehave');
    }
  });

  it('makes the run invalid if that is why the baseline fails', async ({ expect }) => {
    const { valid, reason } = await runService('cannot-write', { nodes: 1 });
    expect(valid).toBe('invalid');
    expect(reason).toMatch(
      /n1 exited with code 1 before the workload began, .*: Error: no log file/,
    );
  });

  it('is reported with the signal that ended it', async ({ expect }) => {
    const { reason } = await runService('kills-itself', { expectedExit: ['7', 'SIGABRT'] });
    expect(reason).toMatch(/^node crash: n2 was terminated by SIGKILL/);
  });

  it('makes the run invalid if it dies when it is restarted', async ({ expect }) => {
    const { reason } = await runService('fails-to-restart', { faults: [killN2] });
    expect(reason).toMatch(/^node crash: n2 exited with code 1 .*: Error: the lock file exists/);
  });

  it('may refuse to start after its disk was wiped', async ({ expect }) => {
    const faults = [{ ...killN2, fault: 'wipe' }];
    const { valid, exercised } = await runService('fails-to-restart', { faults });
    expect(valid).not.toBe('invalid');
    expect(exercised?.expectedExits).toBeGreaterThan(0);
  });

  it.for<Scenario>([{ definition: { expectedExits: [7] } }, { expectedExit: ['lease lost'] }])(
    'is restarted and counted if its exit is declared as expected: %j',
    async (scenario, { expect }) => {
      const { valid, reason, exercised } = await runService('exits', scenario);
      expect(valid, reason).toBe('valid');
      expect(exercised).toMatchObject({ expectedExits: 1, restarts: 1 });
    },
  );

  it('is found by its log if a shell loop restarts it', async ({ expect }) => {
    const loop = ['sh', '-c', 'while :; do "$0" "$1"; done', process.execPath, service];
    const result = await runService('throws', { definition: { command: loop } });
    expect(readReport(result, 'nodes/n2/node.log')).toContain('RangeError');
    expect(result.reason).toBe(
      'node crash: n2 logged an uncaught exception: RangeError: slot 12 is before the snapshot',
    );
  });

  it('has not crashed if it only logs the exceptions that it handles', async ({ expect }) => {
    const result = await runService('logs-errors');
    expect(readReport(result, 'nodes/n2/node.log')).toContain('TypeError');
    expect(result.valid, result.reason).toBe('valid');
  });
});

describe.concurrent('what a run exercised', () => {
  it('is in the terminal, the reports and the JSON', async ({ expect }) => {
    // The writes would show the leader only if several nodes got one before the kill.
    const definition = { leader: ({ id }: { id: string }) => id === 'n1' };
    const result = await run(createOptions('silent', { definition, faults: [killN2] }));
    const { exercised } = JSON.parse(readReport(result, 'results.json')) as RunResult;
    expect(result.valid, result.reason).toBe('valid');
    expect(exercised).toMatchObject({ failovers: 0, restarts: 1, expectedExits: 0 });
    expect(Object.keys(exercised?.operations ?? {})).toEqual(['read', 'write']);
    expect(Object.keys(exercised?.nodes ?? {})).toEqual(['n1']);
    const reports = ['summary.md', 'report.html'].map((name) => readReport(result, name));
    for (const report of [formatWhole(createRunDocument(result.run)), ...reports]) {
      const text = report.replaceAll('&#40;', '(').replaceAll('&#41;', ')').replaceAll(/\s+/g, ' ');
      expect(text).toContain('1 node restart');
      expect(text).toMatch(/n3 served no reads or writes \(.*not the primary/);
      expect(text).toContain('failover (no other node took over)');
      expect(text).toContain('cas (the client has no such operation)');
    }
  });

  it('excludes replication on a single node', async ({ expect }) => {
    const { valid, exercised } = await runService('silent', { nodes: 1 });
    expect(valid).toBe('valid');
    expect(exercised?.notTried).toContain('replication (the cluster has a single node)');
  });

  it('includes a failover that only the acknowledged writes show', async ({ expect }) => {
    // The evidence needs writes to several nodes before the fault, and one to n2 during it.
    const faults = [{ fault: 'kill', nodes: ['n1'], at: '5s', for: '6s' }];
    const { exercised } = await runService('takes-over', { faults, time: '10s' });
    expect(exercised?.failoverEvidence).toBe('acknowledged-writes');
    expect(exercised?.failovers).toBeGreaterThan(0);
  });
});

describe.concurrent('a fault counts only on its own evidence', () => {
  const partitionAndKill = [
    { fault: 'partition', nodes: ['n1'], at: '1s', for: '3s' },
    { fault: 'kill', nodes: ['n3'], at: '1500ms', for: '100ms' },
  ];
  const scenario = { faults: partitionAndKill, time: '4s' };

  it('a partition that blocked only a restarted node has none', async ({ expect }) => {
    const { valid, reason } = await runService('joins-once', scenario);
    expect(valid).toBe('unknown');
    expect(reason).toContain('the fault "partition" was injected once, but never had any effect');
  });

  it('a partition that blocked connections opened for single writes has', async ({ expect }) => {
    const { valid, reason } = await runService('copies-writes', scenario);
    expect(valid, reason).toBe('valid');
  });

  it('a disk fault that found no data has none', async ({ expect }) => {
    const faults = [{ ...killN2, fault: 'wipe' }];
    const definition = {
      ready: 'GET /ping',
      files: { 'service.conf': 'verbose = false\n' },
    } as const;
    const { valid, reason } = await runService('in-memory', { faults, definition });
    expect(valid).toBe('unknown');
    expect(reason).toContain('volume held no data');
  });

  it('the errors of a kill are no evidence for a cut of an existing cluster', async ({
    expect,
  }) => {
    await using ports = await reservePorts(3);
    await using cluster = startExistingCluster(ports.ports);
    const system = defineSystem({
      name: 'existing',
      client,
      addresses: ports.ports.map((port) => `127.0.0.1:${port}`),
      start: ({ id }) => cluster.start(id),
      kill: ({ id }) => cluster.kill(id),
      cut: () => undefined,
    });
    const faults = [
      { fault: 'kill', nodes: ['n1'], at: '1s', for: '1s' },
      { fault: 'partition', nodes: ['n2'], at: '1200ms', for: '500ms' },
    ];
    const result = await runWithoutReports({
      system,
      store,
      ...chooseLength(faults),
      concurrency: 3,
    });
    const counts = result.faults.map(({ fault, effective }) => [fault, effective]);
    expect(Object.fromEntries(counts)).toEqual({ kill: 1, partition: 0 });
    expect(result.valid).toBe('unknown');
  });
});

interface ExistingCluster extends AsyncDisposable {
  start(id: string): void;
  kill(id: string): Promise<void>;
}

function startExistingCluster(ports: readonly number[]): ExistingCluster {
  const dataDir = mkdtempSync(join(store, 'existing-'));
  const portsById = new Map(ports.map((port, at) => [`n${at + 1}`, port]));
  const stoppers = new Map<string, () => Promise<unknown>>();
  const start = (id: string): void => {
    const env = { BEHAVIOR: 'silent', ID: id, PORT: `${portsById.get(id)}`, DATA_DIR: dataDir };
    const child = execa(process.execPath, [service], { env, reject: false });
    stoppers.set(id, () => {
      child.kill('SIGKILL');
      return child;
    });
  };
  const kill = async (id: string): Promise<void> => {
    await stoppers.get(id)?.();
  };
  for (const id of portsById.keys()) start(id);
  return {
    start,
    kill,
    async [Symbol.asyncDispose]() {
      await Promise.all([...stoppers.keys()].map(kill));
    },
  };
}
