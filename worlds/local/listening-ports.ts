import { readFile, readdir, readlink } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Address } from '../../core/cluster.ts';
import { procPath } from '../../core/platform.ts';
import { listProcessTree } from './process-tree.ts';

const pollIntervalMs = 50;

/** Whether a process or its descendants listen on the ports of these addresses. */
export async function hasSockets(
  leader: number | undefined,
  addresses: readonly Address[],
): Promise<boolean> {
  const ports = await listListeningPorts((await listProcessTree(leader)).map(({ pid }) => pid));
  return addresses.every(({ port }) => ports.includes(port));
}

/** Waits until `hasSockets`, or until the timeout. */
export async function waitForSockets(
  leader: number | undefined,
  addresses: readonly Address[],
  timeoutMs: number,
  signal: AbortSignal,
): Promise<void> {
  const endMs = performance.now() + timeoutMs;
  while (!signal.aborted && performance.now() < endMs && !(await hasSockets(leader, addresses)))
    await sleep(pollIntervalMs);
}

/** Lists the TCP ports on which these processes listen, in ascending order. Empty without /proc. */
export async function listListeningPorts(pids: readonly number[]): Promise<readonly number[]> {
  const files = new Set((await Promise.all(pids.map(listOpenFiles))).flat());
  // These tables are those of the process's network namespace.
  const tables = await Promise.all(
    ['tcp', 'tcp6'].map((name) =>
      readFile(procPath(`${pids[0]}/net/${name}`), 'latin1').catch(() => ''),
    ),
  );
  const rows = tables.join('').matchAll(/^ *\d+: \w+:(\w{4}) \S+ 0A(?: +\S+){5} +(\d+)/gm);
  const ports = [...rows]
    .filter(([, , inode = '']) => files.has(`socket:[${inode}]`))
    .map(([, port = '']) => Number.parseInt(port, 16));
  return [...new Set(ports)].toSorted((one, other) => one - other);
}

/** A process or a file may disappear at any moment. */
export async function listOpenFiles(pid: number): Promise<readonly string[]> {
  const directory = procPath(`${pid}/fd`);
  const names = await readdir(directory).catch(() => []);
  return Promise.all(names.map((name) => readlink(`${directory}/${name}`).catch(() => '')));
}
