import type Docker from 'dockerode';
import { readFile } from 'node:fs/promises';
import { isLinux, isRootUser, procPath } from '../core/host/platform.ts';
import { listProcessTree } from '../worlds/local/process-tree.ts';
import { findControlGroup, throttleGroup } from '../worlds/local/storage/throttle.ts';
import type { Reach } from './endpoint.ts';

/**
 * Whether dtest can modify the processes of containers. Only root can, and only if it sees them,
 * which it does not from another machine or another container. That is checked on `sample`, a running container.
 */
export async function canReachProcesses(
  { kind }: Reach,
  sample?: Docker.Container,
): Promise<boolean> {
  if (!isLinux() || !isRootUser()) return false;
  return sample === undefined ? kind === 'address' : (await listContainerPids(sample)).length > 0;
}

/** Lists the host PIDs of a container's processes. Empty if it is not running. */
export async function listContainerPids(container: Docker.Container): Promise<readonly number[]> {
  const { Running: isRunning, Pid: first } = (await container.inspect()).State;
  if (!isRunning) return [];
  const groups = await readFile(procPath(`${first}/cgroup`), 'utf8').catch(() => '');
  // The container may have just exited, or the PID may belong to a daemon on another machine.
  if (!groups.includes(container.id)) return [];
  return (await listProcessTree(first)).map(({ pid }) => pid);
}

/**
 * Like `listContainerPids`, but rejects if the processes cannot be modified, and then recommends the
 * `alternative` fault.
 */
export async function expectProcesses(
  container: Docker.Container,
  alternative: string,
): Promise<readonly number[]> {
  const pids = await listContainerPids(container);
  const isRoot = isRootUser();
  if (pids.length > 0 && isRoot) return pids;
  const found = isRoot ? "the container's processes are not visible from here" : 'it is not root';
  throw new Error(
    `expected dtest to run as root on the Docker host, but ${found}. Run it there with sudo, or use another variant, such as ${alternative}`,
  );
}

/** Throttles writes through the container's cgroup, so the limit ends with the container. */
export async function throttleContainer(
  container: Docker.Container,
  device: string,
  perSecond: number | null,
): Promise<void> {
  if (perSecond === null && !isRootUser()) return;
  const [first] =
    perSecond === null
      ? await listContainerPids(container)
      : await expectProcesses(container, 'disk:full');
  if (first === undefined) return;
  const group = await findControlGroup(first);
  if (group.includes(container.id)) await throttleGroup(group, device, perSecond);
}
