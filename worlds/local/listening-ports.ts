import { readFile, readdir, readlink } from 'node:fs/promises';
import { execa } from 'execa';
import type { Address } from '../../core/cluster/cluster.ts';
import { isLinux, procPath } from '../../core/host/platform.ts';
import { pollUntil } from '../shared/wait.ts';
import { createToolEnvironment } from './namespaces/support.ts';
import { listProcessTree } from './process-tree.ts';

const pollIntervalMs = 50;
const listeningRow = /^ *\d+: \w+:(\w{4}) \S+ 0A(?: +\S+){5} +(\d+)/gm;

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
  const isDone = async () => signal.aborted || (await hasSockets(leader, addresses));
  await pollUntil(isDone, timeoutMs, pollIntervalMs);
}

/** Lists the TCP ports on which these processes listen, in ascending order. */
export async function listListeningPorts(pids: readonly number[]): Promise<readonly number[]> {
  if (pids.length === 0) return [];
  // The tables of a process are those of its network namespace.
  const ports = isLinux()
    ? await readSocketPorts(pids, `${pids[0]}/net`, listeningRow)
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

/**
 * Lists the ports of these processes' sockets in the TCP tables of `directory` under /proc, which has
 * sockets by inode and ports in hexadecimal. `row` captures the port and the inode.
 */
export async function readSocketPorts(
  pids: readonly number[],
  directory: string,
  row: RegExp,
): Promise<readonly number[]> {
  const files = new Set((await Promise.all(pids.map(listOpenFiles))).flat());
  const tables = await Promise.all(
    ['tcp', 'tcp6'].map((name) =>
      readFile(procPath(`${directory}/${name}`), 'latin1').catch(() => ''),
    ),
  );
  return [...tables.join('').matchAll(row)]
    .filter(([, , inode = '']) => files.has(`socket:[${inode}]`))
    .map(([, port = '']) => Number.parseInt(port, 16));
}

/** A process or a file may disappear at any moment. */
async function listOpenFiles(pid: number): Promise<readonly string[]> {
  const directory = procPath(`${pid}/fd`);
  const names = await readdir(directory).catch(() => []);
  return Promise.all(names.map((name) => readlink(`${directory}/${name}`).catch(() => '')));
}
