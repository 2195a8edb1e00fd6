import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { afterEach, describe, expect, it } from 'vitest';
import { isLinux } from '../../core/host/platform.ts';
import { procTable, processTable, psTable } from './process-table.ts';
import { signalGroup } from './process-group.ts';

const groups: number[] = [];
afterEach(async () => {
  for (const group of groups.splice(0)) await signalGroup(group, 'SIGKILL');
});

/** A shell and its child, in a new process group. */
async function spawnGroup(): Promise<number> {
  const child = spawn('sh', ['-c', 'sleep 1000 & echo up; wait'], {
    detached: true,
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  await once(child.stdout, 'data');
  groups.push(child.pid!);
  return child.pid!;
}

const tables = [
  ...(isLinux() ? [{ name: '/proc', table: procTable() }] : []),
  { name: 'ps', table: psTable() },
];

describe.each(tables)('the process table from $name', ({ table }) => {
  it('reports the PID, group and stopped state of a process', async () => {
    const pid = await spawnGroup();
    expect(await table.look(pid)).toMatchObject({ pid, group: pid, isStopped: false });
    await signalGroup(pid, 'SIGSTOP');
    expect((await table.look(pid))?.isStopped).toBe(true);
    await signalGroup(pid, 'SIGCONT');
    expect((await table.look(pid))?.isStopped).toBe(false);
  });

  it('lists every member of a group, and none once it is killed', async () => {
    const pid = await spawnGroup();
    const members = async (): Promise<number> =>
      (await table.all()).filter(({ group }) => group === pid).length;
    expect(await members()).toBe(2);
    await signalGroup(pid, 'SIGKILL');
    expect(await members()).toBe(0);
    expect(await table.look(pid)).toBeNull();
  });

  it('reports a stable start time, which differs from that of an older process', async () => {
    const first = await table.look(await spawnGroup());
    expect((await table.look(first!.pid))?.startedAt).toBe(first!.startedAt);
    expect((await table.look(1))?.startedAt).not.toBe(first!.startedAt);
  });

  it('returns null for a missing process', async () => {
    expect(await table.look(2 ** 22 + 1)).toBeNull();
  });
});

describe('signalling a group', () => {
  it('is harmless if the group is gone', async () => {
    const pid = await spawnGroup();
    await signalGroup(pid, 'SIGKILL');
    await signalGroup(pid, 'SIGKILL');
    await signalGroup(pid, 'SIGCONT');
    expect(await processTable.look(pid)).toBeNull();
  });
});
