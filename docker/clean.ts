import type Docker from 'dockerode';
import type { CleanOptions } from '../core/cluster/world.ts';
import { isOrphaned } from '../worlds/shared/orphans.ts';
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
