import { spawnSync } from 'node:child_process';

/** Whether a program is on the `PATH`. Tests that need a missing one are skipped. */
export function isInstalled(program: string): boolean {
  return spawnSync('which', [program]).status === 0;
}
