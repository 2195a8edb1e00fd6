// Finds the files that a node fills outside its volumes, where no disk fault reaches them.
//
// A workload keeps adding keys, so the files that hold its data grow. Programs also rewrite their
// configuration at each start, and map scratch files, but those keep their size.
import type Docker from 'dockerode';
import type { IncomingMessage } from 'node:http';
import { getStatusCode } from './errors.ts';

export interface LayerFiles {
  /** Records the sizes of the files, when the cluster has become ready. */
  measure(): Promise<void>;
  /** Lists the files that are larger now. */
  listGrown(): Promise<string[]>;
}

/** The Filesystem Hierarchy Standard reserves these for what a program can lose. */
const transientDirectories = ['/run/', '/var/cache/', '/var/log/'];
const deletedKind = 2;
/** In Go's `FileMode`, the higher bits mark everything but a regular file. */
const firstTypeBit = 2 ** 24;

export function watchLayerFiles(getContainer: () => Docker.Container): LayerFiles {
  let before = new Map<string, number>();
  return {
    async measure() {
      before = await readSizes(getContainer());
    },
    async listGrown() {
      const sizes = [...(await readSizes(getContainer()))];
      return sizes.flatMap(([path, size]) => (size > (before.get(path) ?? 0) ? path : [])).sort();
    },
  };
}

async function readSizes(container: Docker.Container): Promise<Map<string, number>> {
  const changes = (await container.changes()) as { Path: string; Kind: number }[] | null;
  const sizes = new Map<string, number>();
  for (const { Path: path, Kind: kind } of changes ?? []) {
    if (kind === deletedKind || transientDirectories.some((each) => path.startsWith(each)))
      continue;
    sizes.set(path, await readSize(container, path));
  }
  return sizes;
}

/** Resolves with 0 for anything but a regular file. */
async function readSize(container: Docker.Container, path: string): Promise<number> {
  try {
    const response = (await container.infoArchive({ path })) as IncomingMessage;
    response.resume();
    const encoded = String(response.headers['x-docker-container-path-stat']);
    const stat = Buffer.from(encoded, 'base64').toString();
    const { size, mode } = JSON.parse(stat) as { size: number; mode: number };
    return mode < firstTypeBit ? size : 0;
  } catch (error) {
    // The program has removed it meanwhile.
    if (getStatusCode(error) === 404) return 0;
    throw error;
  }
}
