import { setTimeout as sleep } from 'node:timers/promises';
import type { Node } from '../../core/cluster/cluster.ts';
import type { World, WorldOptions } from '../../core/cluster/world.ts';
import { defaultStateDir } from '../local/state-directory.ts';
import { cleanExisting } from './clean.ts';
import { attachToCluster } from './cluster.ts';
import { withHealing } from './self-healing.ts';

/**
 * Creates the world of clusters that are already running. dtest injects faults only through the
 * hooks that the system defines, and heals them when the cluster is disposed of. `stateDir` holds
 * the record of unhealed faults.
 */
export function createExistingWorld(stateDir: string): World {
  return {
    name: 'existing',
    unavailable: () => Promise.resolve(null),
    clean: (options) => cleanExisting(options, stateDir),
    async start(options) {
      const cluster = attachToCluster(options);
      await waitUntilListening(cluster.nodes, options);
      return withHealing(cluster, options, stateDir);
    },
  };
}

export const existingWorld: World = createExistingWorld(defaultStateDir());

/** The cluster may have been started only moments ago. */
const startTimeoutMs = 10_000;
const pollIntervalMs = 100;

async function waitUntilListening(
  nodes: readonly Node[],
  { signal, onProgress }: WorldOptions,
): Promise<void> {
  const endMs = performance.now() + startTimeoutMs;
  for (const node of nodes) {
    const where = Object.values(node.addresses).map(({ host, port }) => `${host}:${port}`);
    while (!(await node.isRunning())) {
      signal?.throwIfAborted();
      onProgress?.(`waiting until ${node.id} listens on ${where.join(' and ')}`);
      if (performance.now() > endMs) {
        throw new Error(
          `expected ${node.id} to listen on ${where.join(' and ')}, but nothing answered within ${startTimeoutMs / 1000} s; is it running, and is the address correct?`,
        );
      }
      await sleep(pollIntervalMs);
    }
  }
}
