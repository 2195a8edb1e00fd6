import type Docker from 'dockerode';
import { messageOf } from '../core/message-of.ts';
import type { MechanismTrials } from '../core/faults/preflight.ts';
import { tryProcessLimits } from '../worlds/local/limits.ts';
import { createCpuLimiter, tryMemoryLimit } from './limits.ts';
import { expectProcesses } from './processes.ts';

const cgroupRemedy =
  'Use an engine that runs as root, or a rootless one with cgroup v2 and the cpu and memory controllers delegated to it';

/**
 * Creates the trials of what Docker must support for a node's faults. Limits are tried on the
 * node's holder, so that they do not affect the system.
 */
export function createContainerTrials(
  docker: Docker,
  holder: Docker.Container,
  system: () => Docker.Container,
): MechanismTrials {
  return {
    async pause() {
      const { CgroupDriver: driver } = (await docker.info()) as { readonly CgroupDriver?: string };
      if (driver !== 'none') return;
      throw new Error(`Docker cannot pause containers without cgroups. ${cgroupRemedy}`);
    },
    'cpu-limit': () =>
      explainFailure('CPU', async () => {
        const limitCpu = createCpuLimiter(() => holder);
        await limitCpu(0.1);
        await limitCpu(null);
      }),
    'memory-limit': () => explainFailure('memory', () => tryMemoryLimit(holder)),
    'open-files-limit': async () =>
      tryProcessLimits(await expectProcesses(system(), 'limit:memory')),
  };
}

async function explainFailure(resource: string, trial: () => Promise<void>): Promise<void> {
  try {
    await trial();
  } catch (cause) {
    throw new Error(
      `Docker cannot limit the ${resource} of containers (${messageOf(cause)}). ${cgroupRemedy}`,
      { cause },
    );
  }
}
