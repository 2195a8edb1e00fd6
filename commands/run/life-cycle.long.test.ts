// @module-tag gate
import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'vitest';
import { containsPath } from '../../core/host/contains-path.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import {
  type RunOptions,
  type RunResult,
  type StartingNode,
  type SystemDefinition,
  type Variables,
  defineNemesis,
  defineSystem,
  http,
  run,
  trySystem,
} from '../../index.ts';
import { type RecordedResult, runWithoutReports } from '../testing/run-without-reports.ts';
import type { ScheduledFault } from '../../plan/fault-schedule.ts';
import { pause } from '../../nemesis/pause.ts';
import { RunAborted } from '../shared/runs/saved-run.ts';
import { formatWhole } from '../../reports/document/verbose.ts';
import { createRunDocument } from '../../reports/run-document.ts';

const store = createSuiteDirectory();

const service = join(import.meta.dirname, 'testing', 'life-cycle-service.ts');

interface Scenario extends RunOptions {
  readonly definition?: Partial<SystemDefinition>;
  readonly variables?: (node: StartingNode) => Variables;
  readonly faults?: readonly ScheduledFault[];
}

function defineService({ definition, variables }: Scenario): SystemDefinition<unknown> {
  return defineSystem({
    name: 'life-cycle',
    cwd: store,
    nodes: 2,
    command: ({ start }) => [process.execPath, service, start],
    env: (node) => {
      const { id, host, port, dataDir, start } = node;
      return {
        ID: id,
        HOST: host,
        PORT: port,
        DATA_DIR: dataDir,
        START: start,
        ...variables?.(node),
      };
    },
    files: ({ start }) => ({ 'start.txt': start }),
    ready: 'GET /ready',
    client: http(
      { read: 'GET /get/{key} -> value', write: 'POST /put/{key}/{value}' },
      { fail: 503, dataLoss: { status: 410, body: /volume is gone/ } },
    ),
    ...definition,
  });
}

function createOptions(scenario: Scenario): RunOptions {
  const { definition: _, variables: __, faults, ...options } = scenario;
  const length = faults ? { nemesis: faults, time: '2s', rate: 30 } : { nemesis: 'none', ops: 40 };
  const common = {
    world: 'local',
    concurrency: 2,
    seed: 1,
    store: mkdtempSync(join(store, 'run-')),
  };
  return { ...common, ...length, system: defineService(scenario), ...options };
}

function runService(scenario: Scenario): Promise<RecordedResult> {
  return runWithoutReports(createOptions(scenario));
}

function readLog({ path }: Pick<RunResult, 'path'>, node: string): string {
  return readFileSync(join(path, 'nodes', node, 'node.log'), 'utf8');
}

const kill = (node: string, at: string, duration: string): ScheduledFault => ({
  fault: 'kill',
  nodes: [node],
  at,
  for: duration,
});

describe.concurrent('each start', () => {
  it('has its own command, variables and files, and is followed by the hook', async ({
    expect,
  }) => {
    const unsealed: string[] = [];
    const peerDirectories = new Map<string, string | undefined>();
    let attempts = 0;
    const result = await runService({
      variables({ id, dataDir, nodes }) {
        peerDirectories.set(id, nodes[0]?.dataDir === dataDir ? 'own' : nodes[0]?.dataDir);
        return { SEALED: 1 };
      },
      definition: {
        async afterStart({ id, start, request }) {
          await request('POST /unseal');
          unsealed.push(`${id} ${start}`);
        },
        async setup(nodes) {
          for (const node of nodes) await node.request('GET /ready');
          if (++attempts < 2) throw new Error('not yet');
        },
      },
      faults: [{ ...kill('n2', '1s', '100ms'), fault: 'wipe' }, kill('n1', '1500ms', '100ms')],
    });
    expect(result.valid, result.reason).not.toBe('invalid');
    expect(attempts).toBe(2);
    expect(unsealed.sort()).toEqual(['n1 first', 'n1 restart', 'n2 first', 'n2 wiped']);
    const listStarts = (node: string) => readLog(result.run, node).match(/(?<=started with ).*/g);
    expect(listStarts('n1')).toEqual(['first first first', 'restart restart restart']);
    expect(listStarts('n2')).toEqual(['first first first', 'wiped wiped wiped']);
    expect(peerDirectories.get('n2')).toMatch(/\.dtest-work-[^/]+\/n1\/data$/);
  });

  it('that is refused while a peer is down is repeated', async ({ expect }) => {
    let restarts = 0;
    const result = await runService({
      variables: ({ id, start }) =>
        id === 'n2' && start === 'restart' && restarts++ === 0 ? { REFUSES: 1 } : {},
      faults: [{ ...kill('n1', '1s', '100ms'), nodes: ['n1', 'n2'] }],
    });
    expect(result.valid, result.reason).toBe('valid');
    expect(result.warnings?.[0]?.summary).toMatch(/^n2 exited with code 1 .*refusing to start/);
    expect(formatWhole(createRunDocument(result.run))).toContain(
      '| error: cannot join the cluster',
    );
  });

  it('that follows a refused one must last, also if the last fault has made it', async ({
    expect,
  }) => {
    const troubles: Variables[] = [{ REFUSES: 1 }, { GIVES_UP: 1 }];
    const retrying = defineNemesis({
      name: 'retrying',
      uses: ['kill'],
      targets: 'all',
      inject: async ({ nodes: [, node] }) => {
        await node?.kill();
        await node?.start().catch(() => undefined);
      },
      heal: ({ nodes: [, node] }) => node?.start(),
    });
    const result = await runService({
      variables: ({ id, start }) =>
        id === 'n2' && start === 'restart' ? (troubles.shift() ?? {}) : {},
      definition: { nemeses: [retrying], fullRestart: false },
      faults: [{ fault: 'retrying', at: '1s', for: '1s' }],
    });
    expect(readLog(result.run, 'n2').match(/started with restart/g)).toHaveLength(3);
    expect(result.valid, result.reason).toBe('valid');
  });
});

describe.concurrent('a first start that fails', () => {
  const script = 'echo "FATAL no license"; seq -f "  at frame %g" 100; exit 1';
  const definition = { command: ['sh', '-c', script], nodes: 1 };

  it('aborts the run with its first error, and saves its log', async ({ expect }) => {
    const error: unknown = await runService({ definition }).catch((each: unknown) => each);
    if (!(error instanceof RunAborted)) throw new Error('expected the run to be aborted');
    expect(String(error.cause)).toMatch(/exited with code 1; its log:\nFATAL no license\n/);
    expect(readLog(error, 'n1')).toContain('at frame 50\n');
  });

  it('is shown by `try`', async ({ expect }) => {
    const { logs } = await trySystem({ system: defineService({ definition }), world: 'local' });
    expect(logs.n1?.[0]).toBe('FATAL no license');
  });
});

describe.concurrent('an error of the harness', () => {
  const lasting = {
    ...pause,
    name: 'lasting',
    inject: () => Promise.resolve({}),
    heal: () => Promise.reject(new Error('cannot heal')),
  };
  const runWith = (logViolations: readonly string[]) =>
    runService({
      definition: { nemeses: [lasting], logViolations },
      faults: [{ fault: 'lasting', nodes: ['n2'], for: '100ms' }],
    });

  it('aborts a run without a violation', async ({ expect }) => {
    await expect(runWith([])).rejects.toThrow(RunAborted);
  });

  it('does not discard a violation', async ({ expect }) => {
    const { valid, warnings } = await runWith(['[ERR_ASSERTION]: not']);
    expect(valid).toBe('invalid');
    expect(warnings?.[0]?.summary).toContain('cannot heal');
  });
});

describe.concurrent('a handled error in a log', () => {
  it('is a warning', async ({ expect }) => {
    const { valid, warnings, dataPath } = await run(createOptions({}));
    expect(valid).toBe('valid');
    expect(warnings).toMatchObject([{ log: [expect.stringContaining('AssertionError')] }]);
    expect(dataPath).toBeUndefined();
  });

  it('is a violation if the user says so', async ({ expect }) => {
    const { valid, reason } = await runService({
      definition: { logViolations: ['[ERR_ASSERTION]: not'] },
    });
    expect(valid).toBe('invalid');
    expect(reason).toMatch(/^node n2 logged a match of .* not the primary/);
  });
});

describe.concurrent('an exit after `corrupt`', () => {
  const scenario = {
    variables: () => ({ CHECKS_DATA: 1 }),
    faults: [{ ...kill('n2', '1s', '300ms'), fault: 'corrupt', file: 'checked.bin' }],
  };

  it('is reported with its log', async ({ expect }) => {
    const { valid, reason, warnings, faults } = await runService(scenario);
    expect(valid, reason).toBe('valid');
    expect(warnings?.[0]?.log).toContain('fatal: checked.bin is damaged');
    expect(faults[0]?.writesAtRisk).toBeGreaterThan(0);
  });

  it('is a violation if the system must survive it', async ({ expect }) => {
    const { reason } = await runService({ ...scenario, definition: { mustSurvive: ['corrupt'] } });
    expect(reason).toMatch(/^node crash: n2 exited with code 2 .*checked.bin is damaged/);
  });
});

it('data that a client reports as gone makes the run invalid, and the rest is kept', async ({
  expect,
}) => {
  const faults = [kill('n1', '1s', '100ms')];
  const variables = () => ({ LOSES_DATA: 1 });
  const result = await run(createOptions({ variables, faults, opsPerKey: 10 }));
  const { reason, path, dataPath = '' } = result;
  expect(reason).toMatch(/^data loss: .* on n1 reported that data is gone.*the volume is gone/);
  expect(formatWhole(createRunDocument(result.run))).toContain(`node data  ${dataPath}`);
  expect(readdirSync(join(dataPath, 'n1')).sort()).toEqual(['start.txt', 'values.jsonl']);
  expect(containsPath(path, dataPath)).toBe(false);
  rmSync(dataPath, { recursive: true });
});
