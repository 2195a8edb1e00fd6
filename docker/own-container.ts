import type Docker from 'dockerode';
import { existsSync, readFileSync } from 'node:fs';
import { getHostname, procPath } from '../core/host/platform.ts';

/**
 * Finds the container in which dtest itself runs, if this daemon manages it: for example, a CI job
 * with the host's Docker socket mounted.
 */
export async function findOwnContainer(docker: Docker): Promise<string | undefined> {
  if (!existsSync('/.dockerenv') && !existsSync('/run/.containerenv')) return undefined;
  // The hostname is the container ID, unless the user has set it.
  const mounted = /\/containers\/([0-9a-f]{64})\//.exec(
    readFileSync(procPath('self/mountinfo'), 'utf8'),
  );
  for (const id of [mounted?.[1], getHostname()]) {
    // Docker matches IDs by prefix, so a hostname such as `a` would match unrelated containers.
    if (id === undefined || !/^[0-9a-f]{12,64}$/.test(id)) continue;
    const [found] = await docker.listContainers({ filters: { id: [id] } });
    if (found !== undefined) return found.Id;
  }
  return undefined;
}

/**
 * Finds the container that owns dtest's network namespace. There is none if dtest uses the host's
 * network, from which every container is reachable.
 */
async function findNetworkOwner(docker: Docker): Promise<string | undefined> {
  let id = await findOwnContainer(docker);
  while (id !== undefined) {
    const { NetworkMode: mode = '' } = (await docker.getContainer(id).inspect()).HostConfig;
    if (mode === 'host') return undefined;
    if (!mode.startsWith('container:')) return id;
    id = mode.slice('container:'.length);
  }
  return undefined;
}

/**
 * Connects dtest's container to the cluster's network, because Docker drops traffic between its
 * networks.
 */
export async function joinNetwork(
  docker: Docker,
  network: string,
  chooseAddress: () => string | undefined = () => undefined,
): Promise<void> {
  const own = await findNetworkOwner(docker);
  if (own === undefined) return;
  const address = chooseAddress();
  const endpoint = address !== undefined && {
    EndpointConfig: { IPAMConfig: { IPv4Address: address } },
  };
  await docker.getNetwork(network).connect({ Container: own, ...endpoint });
}

/** Disconnects dtest's container first, because only an empty network can be removed. */
export async function removeNetwork(docker: Docker, id: string): Promise<void> {
  const network = docker.getNetwork(id);
  const own = await findNetworkOwner(docker);
  if (own !== undefined) {
    await network.disconnect({ Container: own, Force: true }).catch(() => undefined);
  }
  await network.remove();
}
