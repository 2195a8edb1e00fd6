import type Docker from 'dockerode';
import { resolve } from 'node:path/posix';
import type { Container, Mount } from '../core/system/container.ts';
import { dataDir } from './node-config.ts';

/**
 * Lists the mounts of a node. Those of a Compose service include the volumes that only its image declares,
 * because the image keeps its data there, and Docker would put them where no disk fault reaches.
 */
export async function listNodeMounts(
  docker: Docker,
  image: string,
  container: Container | undefined,
): Promise<readonly Mount[]> {
  const { mounts = [], tmpfs = [], service } = container ?? {};
  if (service === undefined) return mounts;
  const { Volumes: declared } = (await docker.getImage(image).inspect()).Config;
  const taken = [
    ...mounts.map(({ target }) => target),
    ...tmpfs.map((each) => each.split(':')[0] ?? ''),
    dataDir,
  ].map((path) => resolve('/', path));
  const own = Object.keys((declared as object | null) ?? {})
    .map((path) => resolve('/', path))
    .filter((path) => !taken.includes(path));
  return [
    ...mounts,
    ...own.map((target): Mount => ({ kind: 'volume', name: null, target, readOnly: false })),
  ];
}
