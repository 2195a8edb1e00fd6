import { readFile } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { execa } from 'execa';
import type { CpuAssignment, Pinning } from '../../core/bench.ts';
import type { Node } from '../../core/cluster.ts';
import { hasCpuControl } from '../../core/cpu-control.ts';
import { messageOf } from '../../core/message-of.ts';
import { plural } from '../../reports/format.ts';
import { readAllowedCpus } from '../../worlds/local/cpu-control.ts';
import type { BenchRequest } from './request.ts';

/** Keeps the load generator and the nodes on separate cores, if that is possible. */
export interface Pinner {
  /** The assignment of the CPUs, or the reason why there is none. */
  getPinning(): Pinning;
  /**
   * Pins the nodes of a new cluster, and resolves with the CPUs for the load threads, if they need
   * to be set. A failure ends pinning for all systems, so that they are still treated alike.
   */
  pin(nodes: readonly Node[]): Promise<readonly number[] | undefined>;
}

/** Even a single node has background threads, such as those of a garbage collector. */
const minNodeCpus = 2;

/** Creates a pinner that applies the given plan to each cluster. */
export function createPinner(planned: Pinning): Pinner {
  let pinning = planned;
  return {
    getPinning: () => pinning,
    async pin(nodes) {
      if ('whyNot' in planned) return undefined;
      const { generatorCpus, nodeCpus } = planned;
      const allCpus = [...nodeCpus, ...generatorCpus];
      if ('whyNot' in pinning) return allCpus;
      try {
        for (const node of nodes.filter(hasCpuControl)) await node.pinToCpus(nodeCpus);
        return generatorCpus;
      } catch (error) {
        pinning = { whyNot: `a node could not be pinned: ${messageOf(error)}` };
        return allCpus;
      }
    },
  };
}

/** Decides which CPUs of this machine the load threads and the nodes get. */
export async function planPinning(request: BenchRequest, threads: number): Promise<Pinning> {
  const { world, subjects, known } = request;
  if (process.platform !== 'linux') return { whyNot: 'it needs Linux' };
  if (world !== 'local' && world !== 'docker')
    return { whyNot: 'dtest does not run the nodes on this machine' };
  if (subjects.some(({ system }) => known[system]?.traits?.hasClientProcesses === true))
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
      readFile(`/sys/devices/system/cpu/cpu${cpu}/topology/thread_siblings_list`, 'utf8').catch(
        () => String(cpu),
      ),
    ),
  );
  return [...Map.groupBy(cpus, (_, at) => siblings[at]).values()];
}
