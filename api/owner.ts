import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { getHostname, isLinux, procPath, readPidNamespace } from '../core/platform.ts';

/**
 * Identifies this process as the owner of resources: host name, process ID, start time and, on Linux,
 * PID namespace. Process IDs are reused, and containers with one host name each have their own.
 */
export function ownerMark(): string {
  const start = readStartTime(process.pid) ?? 'unknown';
  const namespace = readPidNamespace();
  return [getHostname(), process.pid, start, ...(namespace === undefined ? [] : [namespace])].join(
    ':',
  );
}

/**
 * Whether the owning process is still running. One on another host or in another PID namespace cannot
 * be checked and counts as running. A mark without a namespace is checked in this one.
 */
export function isOwnerAlive(owner: string): boolean {
  const [host, pid, start, namespace] = owner.split(':');
  if (host !== getHostname()) return true;
  if (namespace !== undefined && namespace !== readPidNamespace()) return true;
  const number = Number(pid);
  return Number.isInteger(number) && number > 0 && readStartTime(number) === start;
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
  const env = { ...process.env, LC_ALL: 'C', TZ: 'UTC' };
  const started = execFileSync('ps', ['-o', 'lstart=', '-p', String(pid)], {
    encoding: 'utf8',
    env,
  });
  return started.trim().replaceAll(/[\s:]+/g, '-');
}
