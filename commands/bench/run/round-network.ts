import { realClock } from '../../../worlds/shared/real-clock.ts';
import type { RoundNetwork } from '../../../core/run/bench.ts';
import type { Administrable, Cluster } from '../../../core/cluster/cluster.ts';
import type { Geography } from '../../../core/cluster/geography.ts';
import type { System } from '../../../core/system/system.ts';
import { applyGeography, explainWrongDistance } from '../../../runner/distances.ts';
import type { Statuses } from '../analysis/node-costs.ts';
import { locateNode } from '../load/client-places.ts';

/** Measures the network of a round whose cell has a geography. */
export interface NetworkWatch {
  /** Probes the links at regular intervals during this time. */
  probe(durationMs: number, signal: AbortSignal): Promise<void>;
  summarize(samples: readonly Statuses[]): Promise<Omit<RoundNetwork, 'clientRegions'>>;
}

const transferTimeoutMs = 5000;
const probesPerRound = 6;

/** Asks the first node to lead, if the system allows that. The results say which node did. */
export async function placeLeader(
  cluster: Cluster & Partial<Administrable>,
  { driver, traits }: System,
): Promise<void> {
  const [first] = cluster.nodes;
  if (first === undefined || traits.hasNoLeader) return;
  await driver.moveLeader?.(cluster.nodes, first.id).catch(() => undefined);
  await cluster.administer?.({ op: 'transfer', to: first.id }, transferTimeoutMs);
}

/** Adds the geography's delays to the cluster's links, and measures them for the first time. */
export async function watchNetwork(cluster: Cluster, geography: Geography): Promise<NetworkWatch> {
  const ids = cluster.nodes.map(({ id }) => id);
  const measure = await applyGeography(cluster, geography);
  let roundTrips = await measure();
  return {
    async probe(durationMs, signal) {
      const endMs = performance.now() + durationMs;
      const intervalMs = durationMs / (probesPerRound + 1);
      for (;;) {
        await realClock.sleep(intervalMs, signal);
        if (signal.aborted || performance.now() + intervalMs / 2 > endMs) return;
        roundTrips = await measure();
      }
    },
    summarize: async (samples) => ({
      roundTrips,
      limitedBy: await explainWrongDistance(cluster, roundTrips),
      leaders: ids
        .filter((node) => samples.some((statuses) => statuses[node]?.role === 'leader'))
        .map((node) => ({ node, region: locateNode(geography, ids, node) })),
    }),
  };
}
