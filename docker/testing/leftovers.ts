import Docker from 'dockerode';
import { randomBytes } from 'node:crypto';
import { existsSync, statfsSync } from 'node:fs';
import { listResources } from '../remove.ts';

/** Lists the Docker resources of a run, as strings such as `container 1a2b…`. */
export async function listLeftovers(runId: string): Promise<string[]> {
  const all = await listResources(new Docker());
  return all.filter(({ mark }) => mark.runId === runId).map(({ kind, id }) => `${kind} ${id}`);
}

/**
 * Lists the host paths of a run's resources, for a local daemon: bridges, volumes, and the file
 * system and network namespace (with its rules) of each running container.
 */
export async function listHostPaths(runId: string): Promise<string[]> {
  const docker = new Docker();
  const all = await listResources(docker);
  const places = all
    .filter(({ mark }) => mark.runId === runId)
    .map(async ({ kind, id }) => {
      if (kind === 'network') return [`/sys/class/net/br-${id.slice(0, 12)}`];
      if (kind === 'volume') return [(await docker.getVolume(id).inspect()).Mountpoint];
      const { State, GraphDriver, NetworkSettings } = await docker.getContainer(id).inspect();
      if (!State.Running) return [];
      // Docker does not report this directory if containerd stores the images.
      const driver = GraphDriver as { Data?: { MergedDir?: string } | null } | undefined;
      return [driver?.Data?.MergedDir ?? '', NetworkSettings.SandboxKey];
    });
  return (await Promise.all(places)).flat().filter((place) => place !== '');
}

/** The magic number of nsfs, on which network namespaces are mounted. */
const nsfs = 0x6e736673;

/**
 * Docker unmounts a network namespace immediately, but may take a minute to delete its mount point.
 */
export function isInUse(place: string): boolean {
  if (!existsSync(place)) return false;
  return !place.includes('/netns/') || statfsSync(place).type === nsfs;
}

/** Returns a unique run ID. */
export function freshRunId(): string {
  return `test-${randomBytes(6).toString('hex')}`;
}
