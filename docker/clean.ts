import type Docker from 'dockerode';
import type { CleanOptions } from '../core/system.ts';
import type { Mark } from './labels.ts';
import { type DockerResource, listResources, removeAll } from './remove.ts';

/**
 * Removes the Docker containers, volumes and networks of runs whose owning process has exited,
 * except kept ones unless `includeKept` is set. Returns one summary line per run.
 */
export async function cleanEngine(docker: Docker, options: CleanOptions): Promise<string[]> {
  const removed = await removeAll(async () => {
    const all = await listResources(docker);
    return all.filter(({ mark }) => isOrphaned(mark, options));
  });
  return [...Map.groupBy(removed, ({ mark }) => mark.runId)].map(([runId, resources]) =>
    describeRemoval(runId, resources),
  );
}

/**
 * Whether a resource may be removed: its owner has exited, and it was not kept or kept ones are
 * included.
 */
export function isOrphaned(mark: Mark, options: CleanOptions): boolean {
  if (mark.keep && !options.includeKept) return false;
  return !options.isAlive(mark.owner, mark.runId);
}

/** Formats how many containers, volumes and networks of a run were removed. */
export function describeRemoval(
  runId: string,
  resources: readonly Pick<DockerResource, 'kind'>[],
): string {
  const counts = (['container', 'volume', 'network', 'image'] as const)
    .map((kind) => ({ kind, count: resources.filter((each) => each.kind === kind).length }))
    .filter(({ count }) => count > 0)
    .map(({ kind, count }) => `${String(count)} ${kind}${count === 1 ? '' : 's'}`);
  return `run ${runId}: removed ${counts.join(', ')}`;
}
