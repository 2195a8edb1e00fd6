import type { Cluster } from '../core/cluster/cluster.ts';
import {
  type Geography,
  type MeasuredRoundTrip,
  listRoundTrips,
} from '../core/cluster/geography.ts';
import type { RunListener } from './test.ts';

/**
 * Adds the geography's delays to a cluster's links. Resolves with a function that measures the
 * round trip from each node to the next, once per call, and returns the medians of all calls.
 */
export async function applyGeography(
  { nodes, network: { distances } }: Cluster,
  geography: Geography,
): Promise<() => Promise<MeasuredRoundTrip[]>> {
  if (distances === undefined)
    throw new Error('expected links between nodes for --rtt or --regions, but the system has none');
  const ids = nodes.map(({ id }) => id);
  const all = listRoundTrips(geography, ids);
  await distances.set(all);
  // Probing every pair would disturb a large cluster.
  const ring = all.filter(({ from, to }) => to === ids[(ids.indexOf(from) + 1) % ids.length]);
  const samples: (readonly number[])[] = [];
  return async () => {
    samples.push(await distances.measureMs(ring));
    return ring.map((roundTrip, at) => {
      const sorted = samples.map((each) => each[at] ?? 0).sort((one, other) => one - other);
      const medianMs = sorted[Math.floor((sorted.length - 1) / 2)] ?? 0;
      return { ...roundTrip, measuredMs: Math.round(100 * medianMs) / 100 };
    });
  };
}

/** Applies a run's geography, warns if it was not achieved, and returns the facts to record. */
export async function placeNodes(
  cluster: Cluster,
  geography: Geography,
  { onNote }: RunListener,
): Promise<Cluster['facts']> {
  const measure = await applyGeography(cluster, geography);
  // Of two probes the faster counts, so that one hiccup causes no warning.
  const roundTrips = await measure().then(measure);
  const problem = await explainWrongDistance(cluster, roundTrips);
  if (problem !== null) onNote?.(`warning: ${problem}`);
  return { roundTrips: roundTrips.map((each) => `${each.from}–${each.to} ${each.measuredMs} ms`) };
}

/** A round trip may miss its target by the larger of these. */
const tolerance = { fraction: 0.1, ms: 1 };

/** Returns why the nodes did not get the requested round trips, as a clause, or null if they did. */
export async function explainWrongDistance(
  { network }: Cluster,
  roundTrips: readonly MeasuredRoundTrip[],
): Promise<string | null> {
  const [bypass] = (await network.findBypasses?.()) ?? [];
  if (bypass !== undefined)
    return `${bypass.from} connected to ${bypass.to} directly, not through the proxy that adds the delay`;
  const wrong = roundTrips.find(
    ({ rttMs, measuredMs }) =>
      Math.abs(measuredMs - rttMs) > Math.max(tolerance.fraction * rttMs, tolerance.ms),
  );
  if (wrong === undefined) return null;
  return `the round trip between ${wrong.from} and ${wrong.to} was ${wrong.measuredMs} ms instead of ${wrong.rttMs} ms`;
}
