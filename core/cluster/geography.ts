import type { RoundTrip } from './cluster.ts';
import type { NodeId } from './node-id.ts';

/** The distances within a cluster: one round trip between all nodes, or regions. */
export type Geography = { readonly rttMs: number } | Regions;

/** Regions, the round trips between them, and the places of nodes and clients. */
export interface Regions {
  /** The name of the preset or the path of the file, as given to `--regions`. */
  readonly name: string;
  readonly regions: readonly string[];
  /** A symmetric matrix in the order of `regions`. The diagonal applies between nodes of one region. */
  readonly rttMs: readonly (readonly number[])[];
  /** The regions of the first node, the second, and so on, repeated as needed. Default: `regions`. */
  readonly nodes?: readonly string[];
  /** The regions of a benchmark's clients, likewise. Default: those of the nodes that serve clients. */
  readonly clients?: readonly string[];
}

/** A requested round trip, and the median of its probes. */
export type MeasuredRoundTrip = RoundTrip & { readonly measuredMs: number };

/** Returns a short name, such as `20ms` or `world`. */
export function formatGeography(geography: Geography): string {
  return 'regions' in geography ? geography.name : `${geography.rttMs}ms`;
}

/** Returns the region of the node at this position in the cluster, from 0. */
export function getNodeRegion({ regions, nodes = regions }: Regions, index: number): string {
  return nodes[index % nodes.length] ?? '';
}

/** Returns the round trip between two regions. */
export function getRegionRttMs({ regions, rttMs }: Regions, from: string, to: string): number {
  return rttMs[regions.indexOf(from)]?.[regions.indexOf(to)] ?? 0;
}

/** Lists the round trip of every directed link between all nodes of a cluster. */
export function listRoundTrips(geography: Geography, nodes: readonly NodeId[]): RoundTrip[] {
  const getRttMs = (from: number, to: number): number =>
    'regions' in geography
      ? getRegionRttMs(geography, getNodeRegion(geography, from), getNodeRegion(geography, to))
      : geography.rttMs;
  return nodes
    .flatMap((from, row) => nodes.map((to, column) => ({ from, to, rttMs: getRttMs(row, column) })))
    .filter(({ from, to }) => from !== to);
}
