import type { StatusSample } from '../core/faults/nemesis.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import type { NodeStatus } from '../core/cluster/node-status.ts';

/** The name under which a cluster without shards counts as a single shard. */
const wholeCluster = '';

/** Whether any node reports its leaders by shard. */
export function isSharded({ statuses }: StatusSample): boolean {
  return Object.values(statuses).some((status) => status?.shards !== undefined);
}

/**
 * Splits a sample into one sample per shard, each with the nodes that report on that shard. Terms
 * are comparable only within a shard.
 */
export function splitByShard(sample: StatusSample): ReadonlyMap<string, StatusSample> {
  if (!isSharded(sample)) return new Map([[wholeCluster, sample]]);
  const shards = new Map<string, { timeNs: number; statuses: Record<NodeId, NodeStatus> }>();
  for (const status of Object.values(sample.statuses)) {
    if (status === null || status.role === 'equal') continue;
    const { id, shards: own = { [wholeCluster]: status } } = status;
    for (const [name, shardStatus] of Object.entries(own)) {
      const shard = shards.get(name) ?? { timeNs: sample.timeNs, statuses: {} };
      shard.statuses[id] = { ...shardStatus, id };
      shards.set(name, shard);
    }
  }
  return shards;
}

/** Returns the samples of each shard over time. A cluster without shards has one series. */
export function listShardSeries(samples: readonly StatusSample[]): readonly StatusSample[][] {
  const entries = samples.flatMap((sample) => [...splitByShard(sample)]);
  const series = Map.groupBy(entries, ([name]) => name);
  return [...series.values()].map((own) => own.map(([, sample]) => sample));
}
