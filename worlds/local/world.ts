import { resolve } from 'node:path';
import { getOs } from '../../core/host/platform.ts';
import type { World } from '../../core/cluster/world.ts';
import { cleanRuns } from './clean.ts';
import { startCluster } from './cluster.ts';
import { defaultStateDir } from './state-directory.ts';

/**
 * Creates the world of local child processes on loopback, which needs neither root nor Docker.
 * `stateDir` holds the records from which `clean` finds what a killed dtest left behind.
 */
export function localWorld(stateDir: string): World {
  return {
    name: 'local',
    unavailable: () =>
      Promise.resolve(
        getOs() === 'win32'
          ? 'local needs process groups and SIGSTOP, which Windows lacks; use WSL'
          : null,
      ),
    // Nodes have different working directories, so paths must be absolute.
    start: (options) =>
      startCluster({ ...options, workDir: resolve(options.workDir) }, resolve(stateDir)),
    clean: (options) => cleanRuns(options, stateDir),
  };
}

export const local: World = localWorld(defaultStateDir());
