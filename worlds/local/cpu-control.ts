import { readFile } from 'node:fs/promises';
import { execa } from 'execa';
import type { CpuControl } from '../../core/cluster/cpu-control.ts';
import { procPath } from '../../core/host/platform.ts';
import type { LocalNode } from './node.ts';
import { ignoreIfExited } from './process-tree.ts';

/** The unit of CPU times in /proc (`USER_HZ`), on every architecture that Node.js supports. */
const tickMs = 10;

/**
 * Creates the CPU controls of a local node on Linux. The returned `start` replaces the node's own,
 * and pins each new process.
 */
export function createCpuControl(
  node: Pick<LocalNode, 'pids' | 'start'>,
): CpuControl & Pick<LocalNode, 'start'> {
  let pinned: readonly number[] | undefined;
  const pinToCpus = async (cpus: readonly number[]): Promise<void> => {
    for (const pid of await node.pids()) await ignoreIfExited(pid, pinProcess(pid, cpus));
    pinned = cpus;
  };
  return {
    pinToCpus,
    async start() {
      await node.start();
      if (pinned !== undefined) await pinToCpus(pinned);
    },
    async readCpuTimeMs() {
      const times = await Promise.all((await node.pids()).map(readProcessTimeMs));
      return times.length === 0 ? null : times.reduce((sum, each) => sum + each, 0);
    },
  };
}

/**
 * Adds fields 14 to 17 of /proc/PID/stat: the user and system time of the process, and of its
 * children that have exited (proc(5)).
 */
async function readProcessTimeMs(pid: number): Promise<number> {
  const stat = await readFile(procPath(`${pid}/stat`), 'utf8').catch(() => '');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return tickMs * fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0);
}

/** Pins all threads of a process. taskset fails if one of them exits meanwhile, so it runs twice then. */
async function pinProcess(pid: number, cpus: readonly number[]): Promise<void> {
  const pin = (): Promise<unknown> =>
    execa('taskset', ['--all-tasks', '--pid', '--cpu-list', cpus.join(','), String(pid)]);
  await pin().catch(pin);
}

/** Lists the logical CPUs on which a process may run. */
export async function readAllowedCpus(pid: number): Promise<readonly number[]> {
  const status = await readFile(procPath(`${pid}/status`), 'utf8');
  const list = /^Cpus_allowed_list:\s*(\S+)/m.exec(status)?.[1] ?? '';
  return list.split(',').flatMap((range) => {
    const [first = 0, last = first] = range.split('-').map(Number);
    return Array.from({ length: last - first + 1 }, (_, at) => first + at);
  });
}
