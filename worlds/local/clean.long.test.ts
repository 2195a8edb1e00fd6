import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, readFile, readdir, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { eventually } from '../../core/testing/eventually.ts';
import type { Address } from '../../core/cluster/cluster.ts';
import { type Stage, ask, linksBetween, findLiveLinks, openStage } from './testing/heartbeats.ts';
import { detectNamespaces } from './namespaces/support.ts';
import { processTable } from './process-table.ts';
import type { RunRecord } from './run-record.ts';
import { findMarkedProcesses } from './run-mark.ts';
import { localWorld } from './world.ts';

const allDead = { isAlive: () => false, includeKept: false };
const allAlive = { isAlive: () => true, includeKept: false };

const children: ChildProcess[] = [];
afterEach(() => {
  vi.unstubAllEnvs();
  for (const child of children.splice(0)) child.kill('SIGKILL');
});

/** A child process that has started a three-node cluster and paused the first node. */
async function doomedOwner(stage: Stage, ...manner: string[]) {
  const program = join(import.meta.dirname, 'testing', 'doomed-owner.ts');
  const owner = spawn(process.execPath, [program, stage.stateDir, stage.workDir, ...manner], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  children.push(owner);
  const [line] = (await once(createInterface({ input: owner.stdout }), 'line')) as [string];
  return { owner, addresses: JSON.parse(line) as Record<string, Address>[] };
}

async function killed(owner: ChildProcess): Promise<void> {
  owner.kill('SIGKILL');
  await once(owner, 'exit');
}

function recordPath({ stateDir }: Stage): string {
  return join(stateDir, 'runs', 'doomed.json');
}

async function recordOf(stage: Stage): Promise<RunRecord> {
  return JSON.parse(await readFile(recordPath(stage), 'utf8')) as RunRecord;
}

describe('clean', () => {
  it('removes everything that a killed dtest left: paused nodes, their children, directories and the record', async () => {
    await using stage = await openStage();
    const { owner } = await doomedOwner(stage);
    await killed(owner);
    const { mark, processes } = await recordOf(stage);
    expect(Object.keys(processes).sort()).toEqual(['n1', 'n2', 'n3', 'proxies']);
    expect(await findMarkedProcesses(mark)).not.toEqual([]);

    const lines = await localWorld(stage.stateDir).clean(allDead);

    expect(lines.join('\n')).toMatch(/ended n1 of run doomed/);
    expect(await findMarkedProcesses(mark)).toEqual([]);
    await eventually('the workplace to be empty', () => !existsSync(stage.workDir));
    expect(await readdir(join(stage.stateDir, 'runs'))).toEqual([]);
    expect(await localWorld(stage.stateDir).clean(allDead)).toEqual([]);
  });

  it.skipIf(detectNamespaces().tools === undefined)(
    'has only the nodes to end if the killed dtest used network namespaces',
    async () => {
      vi.stubEnv('DTEST_LOCAL_NETWORK', 'namespaces');
      await using stage = await openStage();
      const { owner } = await doomedOwner(stage);
      const { mark, processes } = await recordOf(stage);
      const nodeGroups = ['n1', 'n2', 'n3'].map((id) => processes[id]?.pid);
      const listHelpers = async () =>
        (await findMarkedProcesses(mark)).filter(({ group }) => !nodeGroups.includes(group));
      try {
        expect(processes).toHaveProperty('inbound relay');
        await killed(owner);
        await eventually(
          'the shells and relays to exit',
          async () => (await listHelpers()).length === 0,
        );
      } finally {
        await localWorld(stage.stateDir).clean(allDead);
      }
      expect(await findMarkedProcesses(mark)).toEqual([]);
    },
  );

  it('lets the proxies of a killed dtest exit by themselves', async () => {
    await using stage = await openStage();
    const { owner } = await doomedOwner(stage);
    const { proxies } = (await recordOf(stage)).processes;
    await killed(owner);
    await eventually(
      'the proxies to end',
      async () => (await processTable.look(proxies!.pid)) === null,
    );
    await localWorld(stage.stateDir).clean(allDead);
  });

  it('spares a run whose dtest is alive', async () => {
    await using stage = await openStage();
    await using cluster = await stage.start({ nodes: ['n1', 'n2'] });
    expect(await localWorld(stage.stateDir).clean(allAlive)).toEqual([]);
    await findLiveLinks(cluster.nodes, linksBetween(['n1', 'n2'], ['n1', 'n2']));
  });

  it('spares a kept run while its dtest is alive, even if kept runs are included', async () => {
    await using stage = await openStage();
    const { addresses } = await doomedOwner(stage, 'keep');
    expect(await localWorld(stage.stateDir).clean({ ...allAlive, includeKept: true })).toEqual([]);
    expect(await ask({ id: 'n1', addresses: addresses[0]! }, 'pid')).toMatch(/^\d+$/);
    const { mark } = await recordOf(stage);
    await localWorld(stage.stateDir).clean({ ...allDead, includeKept: true });
    expect(await findMarkedProcesses(mark)).toEqual([]);
  });

  it('leaves a kept cluster and its links up until kept runs are included', async () => {
    await using stage = await openStage();
    const { owner, addresses } = await doomedOwner(stage, 'dispose');
    if (owner.exitCode === null) await once(owner, 'exit');
    expect(await localWorld(stage.stateDir).clean(allDead)).toEqual([]);
    const nodes = addresses.map((each, at) => ({ id: `n${String(at + 1)}`, addresses: each }));
    const ids = nodes.map(({ id }) => id);
    await findLiveLinks(nodes, linksBetween(ids, ids));

    const { mark } = await recordOf(stage);
    const lines = await localWorld(stage.stateDir).clean({ ...allDead, includeKept: true });
    expect(lines.join('\n')).toContain('ended proxies of run doomed');
    expect(await findMarkedProcesses(mark)).toEqual([]);
  });

  it('spares a process that reused the PID of a dead one', async () => {
    await using stage = await openStage();
    const bystander = spawn('sleep', ['1000'], { detached: true, stdio: 'ignore' });
    children.push(bystander);
    const processes = { n1: { pid: bystander.pid!, startedAt: 'another time' } };
    await writeRecord(stage, formatRecord({ workDir: stage.workDir, processes }));
    expect(await localWorld(stage.stateDir).clean(allDead)).toEqual([
      'removed the record of run doomed',
    ]);
    expect(await processTable.look(bystander.pid!)).not.toBeNull();
  });

  it('removes no directory without the mark of the run, nor one behind a symlink', async () => {
    await using stage = await openStage();
    const strange = join(stage.workDir, 'strange');
    const marked = join(stage.workDir, 'marked');
    const link = join(stage.workDir, 'link');
    for (const directory of [strange, marked]) await mkdir(directory);
    await writeFile(join(marked, '.dtest-run'), 'some mark');
    await symlink(marked, link);
    await writeRecord(stage, formatRecord({ workDir: stage.workDir, folders: [strange, link] }));
    await localWorld(stage.stateDir).clean(allDead);
    expect((await readdir(stage.workDir)).sort()).toEqual(['marked', 'strange']);
    expect(await readdir(marked)).toEqual(['.dtest-run']);
  });

  it.each([
    { damage: 'a torn file', text: '{"runId": "doomed", "own' },
    { damage: 'other JSON', text: '[1, 2, 3]' },
    { damage: 'a PID that signals many processes', text: formatRecordOfPid(-1) },
    { damage: 'the first process', text: formatRecordOfPid(1) },
  ])('reports $damage and continues', async ({ text }) => {
    await using stage = await openStage();
    await writeRecord(stage, text);
    await writeFile(join(stage.stateDir, 'runs', 'next.json'), formatRecord({ runId: 'next' }));
    const lines = await localWorld(stage.stateDir).clean(allDead);
    expect(lines).toHaveLength(2);
    expect(lines[0]).toContain(`could not read ${recordPath(stage)}`);
    expect(lines[1]).toBe('removed the record of run next');
  });
});

function formatRecord(fields: Partial<RunRecord>): string {
  const texts = { runId: 'doomed', owner: 'nobody', mark: 'some mark', workDir: '/nowhere/at/all' };
  return JSON.stringify({ ...texts, keep: false, folders: [], processes: {}, ...fields });
}

function formatRecordOfPid(pid: number): string {
  return formatRecord({ processes: { n1: { pid, startedAt: 'x' } } });
}

async function writeRecord(stage: Stage, text: string): Promise<void> {
  await mkdir(join(stage.stateDir, 'runs'), { recursive: true });
  await writeFile(recordPath(stage), text);
}
