/*
 * Keeps the nodes' data of invalid runs. It is not masked, so it must stay out of the run's
 * directory, which users upload and share.
 */
import { mkdir, readdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Cluster } from '../../../core/cluster/cluster.ts';
import { canExportData } from '../../../core/cluster/real-node.ts';
import type { Run } from '../../../core/run/run.ts';
import type { World } from '../../../core/cluster/world.ts';
import { createNodeNamer } from '../../../reports/node-names.ts';
import { defaultStateDir, ensureStateDirectory } from '../../../worlds/local/state-directory.ts';
import { messageOf } from '../../../core/failure.ts';
import type { FileCopy } from '../../../worlds/simulator/trace.ts';
import { openFile } from '../../../core/host/open-file.ts';
import { removeInside, removeOwnDirectory } from '../../../core/host/files.ts';

const maxKeptRuns = 3;
const maxBytesPerNode = 500e6;

/** Postpones the removal of a run's cluster until its verdict is known. */
export interface DataRetention {
  /** The world to run in. Disposing of its cluster only kills the nodes. */
  readonly world: World;
  /** Resolves with the directory of the data, or with undefined if there is none. */
  save(run: Run, onProblem: (problem: string) => void): Promise<string | undefined>;
}

/** `cleanup` removes the cluster. */
export function retainNodeData(world: World, cleanup: AsyncDisposableStack): DataRetention {
  let retained: Cluster | undefined;
  return {
    world: {
      ...world,
      async start(options) {
        const cluster = await world.start(options);
        if (!cluster.nodes.every(canExportData)) return cluster;
        retained = cleanup.use(cluster);
        const killNodes = async (): Promise<void> => {
          await Promise.allSettled(cluster.nodes.map((node) => node.kill()));
        };
        return { ...cluster, [Symbol.asyncDispose]: killNodes };
      },
    },
    async save(run, onProblem) {
      if (retained === undefined) return undefined;
      const directory = await createDirectory(run).catch((error: unknown) => {
        onProblem(`the data of the nodes was not kept: ${messageOf(error)}`);
      });
      if (directory === undefined) return undefined;
      for (const node of retained.nodes.filter(canExportData)) {
        const name = createNodeNamer(run.plan)(node.id);
        const own = join(directory, name.replaceAll(/[^\w-]/g, '-'));
        try {
          await mkdir(own, { recursive: true });
          await node.exportData(own, maxBytesPerNode);
        } catch (error) {
          onProblem(`the data of ${name} was not kept: ${messageOf(error)}; use --keep`);
          await removeOwnDirectory(own);
        }
      }
      return directory;
    },
  };
}

/** Saves the files of simulated nodes, and resolves with their directory. */
export async function saveFileCopies(
  run: Run,
  byNode: ReadonlyMap<string, readonly FileCopy[]>,
): Promise<string> {
  const directory = await createDirectory(run);
  for (const [node, files] of byNode) {
    await mkdir(join(directory, node), { recursive: true });
    for (const { path, size, pages } of files) {
      const target = join(directory, node, path);
      await mkdir(dirname(target), { recursive: true });
      await using file = await openFile(target, 'wx');
      await file.truncate(size);
      for (const [offset, bytes] of pages) await file.write(bytes, 0, bytes.length, offset);
    }
  }
  return directory;
}

/** Creates a directory for a run, and removes those of the oldest runs, except for the one that it repeats. */
async function createDirectory({ name, startedAt, facts }: Run): Promise<string> {
  const parent = await ensureStateDirectory(defaultStateDir(), 'node-data');
  const { originalStartedAt } = facts;
  const isOriginal = (each: string): boolean =>
    typeof originalStartedAt === 'string' && each.startsWith(toFileName(originalStartedAt));
  const newestFirst = (await readdir(parent)).sort().reverse();
  for (const old of newestFirst.slice(maxKeptRuns - 1).filter((each) => !isOriginal(each))) {
    await removeInside(parent, old);
  }
  const own = toFileName(`${startedAt}-${name}`);
  await removeInside(parent, own);
  return join(parent, own);
}

function toFileName(text: string): string {
  return text.replaceAll(/[^\w.-]/g, '-');
}
