import type Docker from 'dockerode';
import type { CpuControl } from '../core/cluster/cpu-control.ts';
import { readAllowedCpus } from '../worlds/local/cpu-control.ts';
import { readStats } from './limits.ts';
import { listContainerPids } from './processes.ts';

/** Creates the CPU controls of a node from its container's control group. */
export function createCpuControl(container: () => Docker.Container): CpuControl {
  return {
    async readCpuTimeMs() {
      // Docker reports 0 for a stopped container, and if it cannot read the control group.
      const totalNs = (await readStats(container())).cpu_stats.cpu_usage.total_usage;
      return totalNs > 0 ? totalNs / 1e6 : null;
    },
    async pinToCpus(cpus) {
      const [pid] = await listContainerPids(container());
      if (pid === undefined) throw new Error('the containers do not run on this kernel');
      const { CpusetCpus: own = '' } = (await container().inspect()).HostConfig;
      if (own !== '') throw new Error('a container has its own cpuset');
      await container().update({ CpusetCpus: cpus.join(',') });
      const allowed = await readAllowedCpus(pid);
      if (allowed.some((cpu) => !cpus.includes(cpu))) throw new Error('Docker ignored the cpuset');
    },
  };
}
