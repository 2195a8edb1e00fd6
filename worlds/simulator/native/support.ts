import { getArch, getOs, isLinux } from '../../../core/host/platform.ts';
import { processors } from './processors.ts';

/** Why the simulator cannot run programs on this machine, as a clause; null if it can. */
export function whyMachineUnsupported(): string | null {
  return isLinux() && getArch() in processors
    ? null
    : `the simulator runs programs only on Linux for x86-64 and arm64, not on ${getOs()} for ${getArch()}`;
}
