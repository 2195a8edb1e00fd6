// cspell:ignore noprune
import type Docker from 'dockerode';
import { messageOf } from '../core/message-of.ts';
import { ignoreStatus } from './errors.ts';
import { type Labels, type Mark, labelFilter, parseMark, snapshotLabel } from './labels.ts';
import { removeNetwork } from './own-container.ts';

/** A container, volume, network or snapshot of a container that dtest created. */
export interface DockerResource {
  readonly kind: 'container' | 'volume' | 'network' | 'image';
  readonly id: string;
  readonly mark: Mark;
  remove(): Promise<unknown>;
}

const removeTimeoutMs = 30_000;
const retryDelayMs = 100;

/** Lists the resources of one cluster, or all of dtest's. */
export async function listResources(docker: Docker, cluster?: string): Promise<DockerResource[]> {
  const filters = labelFilter(cluster);
  const [containers, { Volumes: volumes }, networks, images] = await Promise.all([
    docker.listContainers({ all: true, filters }),
    docker.listVolumes({ filters }),
    docker.listNetworks({ filters }),
    docker.listImages({ all: true, filters: { label: [...filters.label, snapshotLabel] } }),
  ]);
  return [
    ...containers.flatMap(({ Id: id, Labels: labels }) =>
      toResource('container', id, labels, () =>
        docker.getContainer(id).remove({ force: true, v: true }),
      ),
    ),
    // Docker returns null if there are no volumes.
    ...((volumes as typeof volumes | null) ?? []).flatMap(({ Name: id, Labels: labels }) =>
      toResource('volume', id, labels, () => docker.getVolume(id).remove({ force: true })),
    ),
    ...networks.flatMap(({ Id: id, Labels: labels }) =>
      toResource('network', id, labels, () => removeNetwork(docker, id)),
    ),
    ...images.flatMap(({ Id: id, Labels: labels }) =>
      toResource('image', id, labels, () =>
        docker.getImage(id).remove({ force: true, noprune: true }),
      ),
    ),
  ];
}

/**
 * Removes what `find` returns until nothing is left, so resources that are already gone or being
 * removed concurrently are harmless. Resolves with all resources seen.
 */
export async function removeAll(find: () => Promise<DockerResource[]>): Promise<DockerResource[]> {
  const seen = new Map<string, DockerResource>();
  const deadlineMs = performance.now() + removeTimeoutMs;
  for (;;) {
    const found = await find();
    if (found.length === 0) return [...seen.values()];
    for (const each of found) seen.set(each.id, each);
    const problems = await removeOnce(found);
    if (performance.now() > deadlineMs) throw createTimeoutError(found, problems);
    if (problems.length > 0) await new Promise((resolve) => setTimeout(resolve, retryDelayMs));
  }
}

/** Other resources can be removed only after their containers. */
async function removeOnce(found: readonly DockerResource[]): Promise<unknown[]> {
  const containers = found.filter((each) => each.kind === 'container');
  const others = found.filter((each) => each.kind !== 'container');
  return [...(await removeEach(containers)), ...(await removeEach(others))];
}

async function removeEach(found: readonly DockerResource[]): Promise<unknown[]> {
  const outcomes = await Promise.allSettled(found.map((each) => ignoreStatus(each.remove(), 404)));
  return outcomes.filter((each) => each.status === 'rejected').map((each): unknown => each.reason);
}

function createTimeoutError(found: readonly DockerResource[], problems: readonly unknown[]): Error {
  const names = found.map((each) => `${each.kind} ${each.id.slice(0, 60)}`);
  return new Error(
    `Expected everything to be removed within ${String(removeTimeoutMs / 1000)} s, still there: ` +
      `${names.join(', ')}.\n${problems.map(messageOf).join('\n')}\nRun dtest clean later.`,
  );
}

function toResource(
  kind: DockerResource['kind'],
  id: string,
  labels: Labels | null | undefined,
  remove: () => Promise<unknown>,
): DockerResource[] {
  const mark = parseMark(labels);
  return mark === undefined ? [] : [{ kind, id, mark, remove }];
}
