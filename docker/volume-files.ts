import type Docker from 'dockerode';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createFileStream } from '../core/host/files.ts';
import { demultiplex } from './demultiplex.ts';
import { dataDir } from './node-config.ts';
import { type PodSpec, dataVolumeName } from './node-containers.ts';

const maxFiles = 10_000;

/**
 * Lists the regular files on a node's volume, relative to it. A helper container does that, because
 * the system's image may have no shell.
 */
export async function listVolumeFiles(docker: Docker, pod: PodSpec): Promise<readonly string[]> {
  const container = await docker.createContainer({
    Image: pod.helperImage,
    Labels: pod.labels,
    Entrypoint: ['sh', '-c', `find /volume -type f -printf '%P\\n' | head -n ${maxFiles}`],
    Cmd: [],
    HostConfig: {
      NetworkMode: 'none',
      Mounts: [{ Type: 'volume', Source: dataVolumeName(pod), Target: '/volume' }],
      LogConfig: { Type: 'json-file', Config: {} },
    },
  });
  try {
    await container.start();
    await container.wait();
    const output = demultiplex(await container.logs({ stdout: true, follow: false }));
    return output.split('\n').filter((path) => path !== '');
  } finally {
    await container.remove({ force: true });
  }
}

/**
 * Saves each volume of a container as a tar file in a directory. They are not unpacked, because the
 * container chose their paths and links. Rejects if they exceed `maxBytes` in all.
 */
export async function exportVolumes(
  container: Docker.Container,
  directory: string,
  maxBytes: number,
): Promise<void> {
  const { Mounts: mounts } = await container.inspect();
  const volumes = mounts
    .filter(({ Name: name }) => name !== undefined)
    .toSorted(
      (one, other) => Number(one.Destination === dataDir) - Number(other.Destination === dataDir),
    );
  let bytes = 0;
  async function* limit(chunks: AsyncIterable<Buffer | string>): AsyncGenerator<Buffer | string> {
    for await (const chunk of chunks) {
      bytes += chunk.length;
      if (bytes > maxBytes) throw new Error(`it is larger than ${maxBytes / 1e6} MB`);
      yield chunk;
    }
  }
  // A volume that is mounted twice is named after the path that the system chose.
  for (const [first] of Map.groupBy(volumes, ({ Name: name }) => name).values()) {
    const path = first?.Destination ?? dataDir;
    const file = join(directory, `${path.slice(1).replaceAll('/', '-')}.tar`);
    await pipeline(await container.getArchive({ path }), limit, createFileStream(file));
  }
}
