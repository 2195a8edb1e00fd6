// Finds the files that a node fills outside its volumes, where no disk fault reaches them.
//
// A workload keeps adding keys, so the files that hold its data grow, or multiply. Programs also rewrite
// their configuration at each start, unpack a library under a new name, and cache compiled code, but
// those files keep their size, and appear only once or with a start.
import { posix } from 'node:path';
import type Docker from 'dockerode';
import type { IncomingMessage } from 'node:http';
import { getStatusCode } from './errors.ts';

export interface LayerFiles {
  /** Records the sizes of the files: when the cluster has become ready, and before each restart. */
  measure(): Promise<void>;
  /** Lists the files that seem to hold data. */
  listData(): Promise<string[]>;
}

type Sizes = ReadonlyMap<string, number>;

/** Each measurement delays a restart, and a few show how the files grow. */
const maxMeasurements = 4;
/** The Filesystem Hierarchy Standard reserves these for what a program can lose. */
const transientDirectories = ['/run/', '/var/cache/', '/var/log/'];
const deletedKind = 2;
/** In Go's `FileMode`, the higher bits mark everything but a regular file. */
const firstTypeBit = 2 ** 24;

export function watchLayerFiles(getContainer: () => Docker.Container): LayerFiles {
  const measurements: Sizes[] = [];
  return {
    async measure() {
      if (measurements.length < maxMeasurements) measurements.push(await readSizes(getContainer()));
    },
    listData: async () => findDataFiles([...measurements, await readSizes(getContainer())]),
  };
}

/** Finds the data among successive measurements. No start lies between the first two. */
export function findDataFiles(measurements: readonly Sizes[]): string[] {
  const largest = new Map<string, number>();
  const grown = new Set<string>();
  const added = measurements.map((sizes) => {
    const paths = [...sizes].flatMap(([path, size]) =>
      size > 0 && !largest.has(path) ? path : [],
    );
    for (const [path, size] of sizes) {
      if (size > (largest.get(path) ?? Infinity)) grown.add(path);
      largest.set(path, Math.max(size, largest.get(path) ?? 0));
    }
    return paths;
  });
  const [, whileServing = [], ...later] = added;
  const filling = new Set(later.flat().map((path) => posix.dirname(path)));
  const multiplied = whileServing.filter(
    (path) => later.length === 0 || filling.has(posix.dirname(path)),
  );
  return [...new Set([...grown, ...multiplied])].sort();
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
