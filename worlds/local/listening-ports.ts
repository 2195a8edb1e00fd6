import { readFile, readdir, readlink } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import type { Address } from '../../core/cluster.ts';
import { isLinux, procPath } from '../../core/platform.ts';
import { createToolEnvironment } from './namespaces/support.ts';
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

/** Lists the TCP ports on which these processes listen, in ascending order. */
export async function listListeningPorts(pids: readonly number[]): Promise<readonly number[]> {
  if (pids.length === 0) return [];
  const ports = isLinux()
    ? await readListeningPorts(pids)
    : (await askLsofForSockets(pids, 'LISTEN')).map((name) => Number(name.split(':').at(-1)));
  return [...new Set(ports)].toSorted((one, other) => one - other);
}

/**
 * Lists the TCP sockets of processes on a system without /proc, as `HOST:PORT` or
 * `HOST:PORT->HOST:PORT`, optionally only those in one state.
 */
export async function askLsofForSockets(
  pids: readonly number[],
  state?: 'LISTEN',
): Promise<readonly string[]> {
  const filter = state === undefined ? [] : [`-sTCP:${state}`];
  const args = ['-nP', '-a', '-p', pids.join(','), '-iTCP', ...filter, '-Fn'];
  // It exits with code 1 if it finds nothing.
  const { stdout } = await execa('lsof', args, { env: createToolEnvironment(), reject: false });
  return stdout.split('\n').flatMap((line) => (line.startsWith('n') ? line.slice(1) : []));
}

async function readListeningPorts(pids: readonly number[]): Promise<readonly number[]> {
  const files = new Set((await Promise.all(pids.map(listOpenFiles))).flat());
  // These tables are those of the process's network namespace.
  const tables = await Promise.all(
    ['tcp', 'tcp6'].map((name) =>
      readFile(procPath(`${pids[0]}/net/${name}`), 'latin1').catch(() => ''),
    ),
  );
  const rows = tables.join('').matchAll(/^ *\d+: \w+:(\w{4}) \S+ 0A(?: +\S+){5} +(\d+)/gm);
  return [...rows]
    .filter(([, , inode = '']) => files.has(`socket:[${inode}]`))
    .map(([, port = '']) => Number.parseInt(port, 16));
}

/** A process or a file may disappear at any moment. */
export async function listOpenFiles(pid: number): Promise<readonly string[]> {
  const directory = procPath(`${pid}/fd`);
  const names = await readdir(directory).catch(() => []);
  return Promise.all(names.map((name) => readlink(`${directory}/${name}`).catch(() => '')));
}
