/**
 * The labels on every Docker resource that dtest creates, so that any process can find it later.
 */
const label = {
  run: 'dtest.run',
  owner: 'dtest.owner',
  cluster: 'dtest.cluster',
  node: 'dtest.node',
  keep: 'dtest.keep',
} as const;

/** Marks the image of a node's container. Other images are caches, which outlast a run. */
export const snapshotLabel = 'dtest.snapshot';

/** The run and cluster to which a resource belongs. */
export interface Mark {
  readonly runId: string;
  readonly owner: string;
  /**
   * Unique to one start of a cluster, so that a failed start never removes the containers of
   * another.
   */
  readonly cluster: string;
  readonly keep: boolean;
}

export type Labels = Readonly<Record<string, string>>;

/** Builds the Docker labels that tie a resource to its run and owner. */
export function toLabels(mark: Mark, node?: string): Record<string, string> {
  return {
    [label.run]: mark.runId,
    [label.owner]: mark.owner,
    [label.cluster]: mark.cluster,
    ...(node === undefined ? {} : { [label.node]: node }),
    ...(mark.keep ? { [label.keep]: '1' } : {}),
  };
}

/**
 * Parses a Docker resource's labels into its run, owner, cluster and keep flag. Returns undefined
 * if dtest did not create the resource.
 */
export function parseMark(labels: Labels | null | undefined): Mark | undefined {
  const runId = labels?.[label.run];
  if (labels == null || runId === undefined) return undefined;
  return {
    runId,
    owner: labels[label.owner] ?? '',
    cluster: labels[label.cluster] ?? '',
    keep: labels[label.keep] === '1',
  };
}

/** Builds a Docker list filter for the resources of one cluster, or for all of dtest's. */
export function labelFilter(cluster?: string): { label: string[] } {
  return { label: [cluster === undefined ? label.run : `${label.cluster}=${cluster}`] };
}

/** Builds a valid Docker name that identifies the run. */
export function resourceName(runId: string, ...parts: readonly string[]): string {
  return ['dtest', runId, ...parts].join('-').replace(/[^a-zA-Z0-9_.-]/g, '-');
}
