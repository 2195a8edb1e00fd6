import { readFile, readdir } from 'node:fs/promises';
import { execa } from 'execa';
import { messageOf } from '../../core/message-of.ts';
import { procPath } from '../../core/host/platform.ts';
import type { Limited, Resource } from '../../core/cluster/real-node.ts';
import { ignoreIfExited } from './process-tree.ts';

const flags = { memory: '--data', 'open-files': '--nofile' };

/**
 * Creates a limiter for memory and open files. It lowers only soft limits, because raising a hard
 * limit again needs privileges.
 */
export function createProcessLimiter(pids: () => Promise<readonly number[]>): Limited['limit'] {
  const before = { memory: new Map<number, string>(), 'open-files': new Map<number, string>() };
  return async (resource, share) => {
    const flag = flags[resource];
    const original = before[resource];
    const lower = async (pid: number, to: number): Promise<void> => {
      if (!original.has(pid))
        original.set(pid, await prlimit(pid, flag, '--raw', '--noheadings', '--output=SOFT'));
      await prlimit(pid, `${flag}=${Math.floor(to * (await readUsage(pid, resource)))}:`);
    };
    const lift = async (pid: number): Promise<void> => {
      // A child that started in the meantime has inherited the limit.
      const soft = original.get(pid) ?? [...original.values()].at(-1);
      if (soft !== undefined) await prlimit(pid, `${flag}=${soft}:`);
    };
    for (const pid of await pids())
      await ignoreIfExited(pid, share === null ? lift(pid) : lower(pid, share));
    if (share === null) original.clear();
  };
}

/** Rejects, with the remedy, unless dtest may set the limits of these processes. */
export async function tryProcessLimits(pids: readonly number[]): Promise<void> {
  try {
    // Linux requires the same permission for reading the limits of a process as for lowering them.
    for (const pid of pids) await ignoreIfExited(pid, prlimit(pid, '--nofile'));
  } catch (cause) {
    throw new Error(
      `prlimit cannot set the limits of the node's processes (${messageOf(cause)}). Install util-linux, and run dtest as the node's user or as root`,
      { cause },
    );
  }
}

async function readUsage(pid: number, resource: Resource): Promise<number> {
  if (resource === 'open-files') return (await readdir(procPath(`${pid}/fd`))).length;
  return 1024 * (await readStatusField(pid, 'VmData'));
}

/**
 * Runs prlimit as the owner of the process, because root in a container may not set the limits of
 * other users.
 */
async function prlimit(pid: number, ...args: readonly string[]): Promise<string> {
  const owner = { uid: await readStatusField(pid, 'Uid'), gid: await readStatusField(pid, 'Gid') };
  return (await execa('prlimit', [`--pid=${pid}`, ...args], { ...owner, cwd: '/' })).stdout.trim();
}

async function readStatusField(pid: number, field: string): Promise<number> {
  const status = await readFile(procPath(`${pid}/status`), 'utf8');
  return Number(new RegExp(`^${field}:\\s*(\\d+)`, 'm').exec(status)?.[1]);
}
