import { readFile } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { execa } from 'execa';
import type { CpuAssignment, Pinning } from '../../../core/run/bench.ts';
import { worldTraits } from '../../../core/cluster/world-traits.ts';
import { isLinux, sysPath } from '../../../core/host/platform.ts';
import { plural } from '../../../reports/format.ts';
import { readAllowedCpus } from '../../../worlds/local/cpu-control.ts';
import type { BenchRequest } from './request.ts';

/** Even a single node has background threads, such as those of a garbage collector. */
const minNodeCpus = 2;

/** Decides which CPUs of this machine the load threads and the nodes get. */
export async function planPinning(request: BenchRequest, threads: number): Promise<Pinning> {
  const { world, subjects, known } = request;
  if (!isLinux()) return { whyNot: 'it needs Linux' };
  if (!worldTraits[world].isOnThisMachine)
    return { whyNot: 'dtest does not run the nodes on this machine' };
  if (subjects.some(({ system }) => known[system]?.traits.hasClientProcesses))
    return { whyNot: 'the clients are separate programs' };
  const cpus = await readAllowedCpus(process.pid);
  // Other containers with a quota would choose the same CPUs.
  if (availableParallelism() < cpus.length) return { whyNot: 'dtest runs under a CPU quota' };
  const nodes = Math.max(...request.nodes);
  const assignment = assignCpus(await groupByCore(cpus), { threads, nodes });
  if (assignment === null) {
    const users = `${plural(threads, 'load thread')} and ${plural(nodes, 'node')}`;
    return { whyNot: `too few CPUs (${cpus.length}) for ${users}` };
  }
  const { failed } = await execa('taskset', ['--version'], { reject: false });
  return failed ? { whyNot: 'taskset (util-linux) is not installed' } : assignment;
}

/**
 * Gives the load threads whole physical cores, and the nodes the rest. `cores` lists the logical
 * CPUs of each core. Returns null unless every thread and every node gets a CPU.
 */
export function assignCpus(
  cores: readonly (readonly number[])[],
  { threads, nodes }: { readonly threads: number; readonly nodes: number },
): CpuAssignment | null {
  const remaining = [...cores];
  const generatorCpus: number[] = [];
  while (generatorCpus.length < threads && remaining.length > 0) {
    generatorCpus.push(...(remaining.pop() ?? []));
  }
  const nodeCpus = remaining.flat();
  if (nodeCpus.length < Math.max(nodes, minNodeCpus)) return null;
  const ascending = (one: number, other: number): number => one - other;
  return { generatorCpus: generatorCpus.sort(ascending), nodeCpus: nodeCpus.sort(ascending) };
}

/** Groups logical CPUs that are hardware threads of the same core. */
async function groupByCore(cpus: readonly number[]): Promise<readonly (readonly number[])[]> {
  const siblings = await Promise.all(
    cpus.map((cpu) =>
      readFile(sysPath(`devices/system/cpu/cpu${cpu}/topology/thread_siblings_list`), 'utf8').catch(
        () => String(cpu),
      ),
    ),
  );
  return [...Map.groupBy(cpus, (_, at) => siblings[at]).values()];
}
