import { readFileSync } from 'node:fs';
import { execaSync } from 'execa';
import {
  getHostname,
  getMachineId,
  isLinux,
  procPath,
  readPidNamespace,
} from '../../core/host/platform.ts';
import { defaultStateDir } from '../local/state-directory.ts';

/**
 * Identifies this process as the owner of resources: `HOST:PID:START:PID_NAMESPACE:MACHINE_ID`. Process
 * IDs are reused, containers with one host name each have their own, and a host name may change. The
 * last two fields may be empty or absent.
 */
export function ownerMark(): string {
  const start = readStartTime(process.pid) ?? 'unknown';
  const machine = getMachineId(defaultStateDir());
  return [getHostname(), process.pid, start, readPidNamespace(), machine].join(':');
}

/** `unknown` means that the owner is on another machine or in another PID namespace. */
export type OwnerState = 'running' | 'exited' | 'unknown';

/** Looks for the owning process. A mark without a PID namespace is checked in this one. */
export function checkOwner(owner: string): OwnerState {
  const [host, pid, start, namespace = '', machine = ''] = owner.split(':');
  const isThisMachine = host === getHostname() || machine === getMachineId(defaultStateDir());
  if (!isThisMachine || (namespace !== '' && namespace !== readPidNamespace())) return 'unknown';
  const number = Number(pid);
  const isRunning = Number.isInteger(number) && number > 0 && readStartTime(number) === start;
  return isRunning ? 'running' : 'exited';
}

/** Whether the owning process is still running. One that cannot be checked counts as running. */
export function isOwnerAlive(owner: string): boolean {
  return checkOwner(owner) !== 'exited';
}

/**
 * The start time of a process in the operating system's format; undefined if there is no such
 * process.
 */
function readStartTime(pid: number): string | undefined {
  try {
    if (isLinux()) {
      const stat = readFileSync(procPath(`${String(pid)}/stat`), 'utf8');
      // The command name, in parentheses, may contain spaces, so field 22 is counted from its end.
      const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
      return fields[0] === 'Z' ? undefined : fields[19];
    }
    return readStartFromPs(pid);
  } catch {
    return undefined;
  }
}

/**
 * Reads a process's start time from ps(1). Its format depends on the time zone and the locale, so
 * both are pinned.
 */
export function readStartFromPs(pid: number): string {
  const env = { LC_ALL: 'C', TZ: 'UTC' };
  const { stdout } = execaSync('ps', ['-o', 'lstart=', '-p', String(pid)], { env });
  return stdout.trim().replaceAll(/[\s:]+/g, '-');
}
