import { execaSync } from 'execa';

/** Whether a program is on the `PATH`. Tests that need a missing one are skipped. */
export function isInstalled(program: string): boolean {
  return !execaSync('which', [program], { reject: false }).failed;
}
