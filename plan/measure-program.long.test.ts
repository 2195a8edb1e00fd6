// @module-tag gate
import { cpSync, existsSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { procPath } from '../core/host/platform.ts';
import { eventually } from '../core/testing/eventually.ts';
import { isInstalled } from '../core/testing/programs.ts';
import { createSuiteDirectory } from '../core/testing/temporary-directory.ts';
import { type RunOptions, run } from '../index.ts';
import { whyMachineUnsupported } from '../worlds/simulator/native/support.ts';
import { createRunRequest } from '../commands/run/run.ts';

const root = createSuiteDirectory();
const python = '/usr/bin/python3';
const leader = `leader: (node) => node.request('LEADS')`;
let projects = 0;

/** Creates a project with the rotating store, whose system file has these further fields. */
function createProject(fields: string, options: object = {}) {
  const directory = join(root, String(projects++));
  cpSync(join(import.meta.dirname, 'testing'), directory, { recursive: true });
  const system = join(directory, 'store.system.mts');
  writeFileSync(
    system,
    `import { defineSystem, tcp } from 'dtest';
    export default defineSystem({
      name: 'store', nodes: 2,
      command: ({ index, port, dataDir }) => ['${python}', '-S', 'rotating-store.py', index + '', port + '', dataDir],
      client: tcp({ read: 'GET {key}', write: 'PUT {key} {value}' }, { fail: { body: /refused/ } }),
      ${fields}
    });`,
  );
  const configure = (values: object): void =>
    writeFileSync(join(directory, 'options.json'), JSON.stringify(values));
  configure(options);
  const store = join(root, `store-${projects}`);
  return { configure, flags: { system, store, world: 'sim', seed: 1, date: '2027-01-15' } };
}

async function createPlan(flags: RunOptions) {
  const lines: string[] = [];
  const { plan } = await createRunRequest({ ...flags, onNote: (line) => void lines.push(line) });
  const notes = lines.join('\n');
  return { plan, notes, wasStarted: notes.includes('to measure it') };
}

function readIfPresent(path: string): string {
  return existsSync(path) ? readFileSync(path, 'utf8') : '';
}

const isUnsupported = whyMachineUnsupported() !== null || !isInstalled('cc') || !existsSync(python);

describe.skipIf(isUnsupported)('the measurement of a program', () => {
  it('does not start one without a leader for a single run', async () => {
    expect(await createPlan(createProject('').flags)).toMatchObject({ wasStarted: false });
  });

  it('is remembered until a file of the program changes', async () => {
    const { flags, configure } = createProject(leader);
    const first = await createPlan(flags);
    expect(first).toMatchObject({ wasStarted: true, plan: { hasUnusedKeys: true } });
    expect(await createPlan(flags)).toMatchObject({ wasStarted: false, plan: first.plan });
    expect(await createPlan({ ...flags, seed: 2, rate: 7 })).toMatchObject({ wasStarted: false });

    configure({ turnSeconds: 3, values: { 73: 5 } });
    const { plan, wasStarted } = await createPlan(flags);
    expect([wasStarted, plan.hasUnusedKeys]).toEqual([true, undefined]);
    expect(plan.electionMs).toBeGreaterThan(2 * first.plan.electionMs!);
  });

  it('reports a very slow failover, and does not adopt it', async () => {
    const { plan, notes } = await createPlan(createProject(leader, { turnSeconds: 20 }).flags);
    expect(notes).toMatch(/warning: store needs about (?:1[7-9]|2[0-2]) s to replace/);
    expect(plan.electionMs).toBe(10_000);
    expect(plan.measuredFailover).toMatchObject({ outcome: 'slow' });
  });

  it.each([
    [0, false],
    [12_000, true],
  ])(
    'after a costly first start, takes a restart with %i calls for costly: %s',
    async (restartCalls, isCostly) => {
      const { flags } = createProject('', { firstStartCalls: 12_000, restartCalls });
      const { notes } = await createPlan({ ...flags, swarm: 'wide', nemesis: 'all' });
      expect(notes).not.toContain('could not be measured');
      expect(notes.includes('is costly to start')).toBe(isCostly);
    },
  );
});

describe.skipIf(isUnsupported)('a start that hangs', () => {
  const setup = `setup: ([node]) => node.request('GET 1')`;
  const waitsFor = procPath('modules');

  it.each([
    ['in its setup', `${setup}, ${leader}`],
    ['without a setup', leader],
  ])('at a gap %s names the gap and the last log lines', async (_, fields) => {
    const { flags } = createProject(`${fields}, startTimeoutMs: 3000`, { waitsFor });
    const notes: string[] = [];
    const { valid, reason, warnings } = await run({
      ...flags,
      onNote: (line) => void notes.push(line),
    });
    expect(valid).toBe('unknown');
    const ofRun = [reason, ...(warnings ?? []).map(({ summary }) => summary)];
    for (const lines of [notes, ofRun]) {
      expect(lines.join('\n')).toMatch(`because it lacks the file ${waitsFor}`);
      expect(lines.join('\n')).toMatch(/the log of n2 ends with .*"waiting for /);
    }
  });

  it.each([
    ['a measurement', leader],
    ['a run', ''],
  ])('in %s shows its progress, writes its logs and can be interrupted', async (_, fields) => {
    const { flags } = createProject(`startTimeoutMs: 1e9, ${fields}`, { waitsFor });
    const interruption = new AbortController();
    let notes = '';
    const onNote = (line: string): void => void (notes += `${line}\n`);
    const running = run({ ...flags, signal: interruption.signal, onNote });
    const findLogs = (): string => {
      const runs = join(flags.store, 'rw-store');
      return /logs in (.*)/.exec(notes)?.[1] ?? join(runs, readdirSync(runs)[0]!, 'nodes');
    };
    try {
      await eventually('a note', () => /still starting[^]* n1 \| .*waiting for/.test(notes));
      await eventually('a log', () =>
        readIfPresent(join(findLogs(), 'n2/node.log')).includes('waiting for'),
      );
    } finally {
      interruption.abort();
    }
    const error = (await running.catch((cause: unknown) => cause)) as Error;
    expect(`${error.message} ${String(error.cause)}`).toContain('ended by the user');
  });
});
