import type Docker from 'dockerode';
import type { CpuLimit } from '../core/cluster/cluster.ts';

const periodUs = 100_000;
/** The kernel's minimum quota. */
const minQuotaUs = 1000;

/** Docker can change a memory limit, but cannot remove it. */
const unlimitedBytes = 2 ** 50;
/** Docker's minimum memory limit. */
const minMemoryBytes = 6 << 20;

/**
 * Creates a function that sets a container's CPU quota and returns the periods throttled since its
 * last call.
 */
export function createCpuLimiter(container: () => Docker.Container): CpuLimit['limitCpu'] {
  let counted = 0;
  return async (share) => {
    const before = counted;
    counted = (await readStats(container())).cpu_stats.throttling_data.throttled_periods;
    await setCpuQuota(container(), share);
    return Math.max(0, counted - before);
  };
}

/**
 * Limits a container to a multiple of its current memory usage, without swap. The kernel may kill
 * it as a result.
 */
export async function limitMemory(
  container: Docker.Container,
  share: number | null,
): Promise<void> {
  const set = (bytes: number): Promise<unknown> =>
    container.update({ Memory: bytes, MemorySwap: bytes });
  if (share === null) {
    // Docker rejects the update while the container is being killed for the limit, and accepts it
    // afterwards.
    await set(unlimitedBytes).catch(async () => {
      await container.wait({ condition: 'not-running' });
      await set(unlimitedBytes);
    });
    return;
  }
  const { usage } = (await readStats(container)).memory_stats;
  let refusal: unknown;
  // cgroups v1 rejects a limit below the memory that it can reclaim.
  for (const tried of new Set([share, 1, 1.05, 1.2, 1.5])) {
    refusal = await set(Math.max(minMemoryBytes, Math.round(tried * usage))).then(
      () => null,
      (error: unknown) => error,
    );
    if (refusal === null || !(await container.inspect()).State.Running) return;
  }
  throw refusal;
}

/** Rejects unless Docker applies memory limits. It ignores them if its cgroups lack the controller. */
export async function tryMemoryLimit(container: Docker.Container): Promise<void> {
  await container.update({ Memory: unlimitedBytes, MemorySwap: unlimitedBytes });
  const { Memory: found = 0 } = (await container.inspect()).HostConfig;
  if (found === 0) throw new Error('it ignored the limit');
}

/** Reads the current counters of a container's control group. */
export function readStats(container: Docker.Container): Promise<Docker.ContainerStats> {
  return container.stats({ stream: false, 'one-shot': true });
}

/**
 * Limits a container to a fraction of one CPU, or lifts the limit, and verifies that Docker applied
 * it.
 */
async function setCpuQuota(container: Docker.Container, share: number | null): Promise<void> {
  const quotaUs = share === null ? -1 : Math.max(minQuotaUs, Math.round(share * periodUs));
  await container.update({ CpuPeriod: periodUs, CpuQuota: quotaUs });
  const { CpuQuota: found } = (await container.inspect()).HostConfig;
  if (found === quotaUs) return;
  throw new Error(`expected Docker to set a CPU quota of ${quotaUs} µs, got ${String(found)}`);
}
