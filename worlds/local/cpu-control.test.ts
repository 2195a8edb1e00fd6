import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { describe, expect, it, onTestFinished } from 'vitest';
import { isLinux } from '../../core/host/platform.ts';
import { createCpuControl, readAllowedCpus } from './cpu-control.ts';
import { killProcessTree, listProcessTree } from './process-tree.ts';

/** Uses 150 ms of CPU time, says so, and then exits or stays. */
const burn = `const used = () => { const { user, system } = process.cpuUsage(); return user + system; };
while (used() < 150_000);
if (process.argv[1] === 'stay') { console.log('done'); setInterval(() => {}, 1e6); }`;

/** A node whose shell runs one child to its end, and then one that stays. */
function createBusyNode() {
  let leader: number | undefined;
  onTestFinished(async () => {
    if (leader !== undefined) await killProcessTree(leader);
  });
  return {
    pids: async () => (await listProcessTree(leader)).map(({ pid }) => pid),
    async start() {
      if (leader !== undefined) await killProcessTree(leader);
      const script = '"$0" -e "$1"; "$0" -e "$1" stay; true';
      const child = spawn('sh', ['-c', script, process.execPath, burn], { detached: true });
      leader = child.pid;
      await once(child.stdout, 'data');
    },
  };
}

describe.runIf(isLinux())('a local node', () => {
  it('counts the CPU time of its running and its exited descendants', async () => {
    const control = createCpuControl(createBusyNode());
    expect(await control.readCpuTimeMs()).toBeNull();
    await control.start();
    // Each of the four counters is rounded down to 10 ms.
    expect(await control.readCpuTimeMs()).toBeGreaterThanOrEqual(260);
  });

  it('stays pinned, with all its processes, after a restart', async () => {
    const cpus = (await readAllowedCpus(process.pid)).slice(-1);
    const node = createBusyNode();
    const control = createCpuControl(node);
    await control.pinToCpus(cpus);
    await control.start();
    expect(await Promise.all((await node.pids()).map(readAllowedCpus))).toEqual([cpus, cpus]);
  });
});
