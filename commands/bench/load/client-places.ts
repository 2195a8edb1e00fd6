import { type Geography, getNodeRegion, getRegionRttMs } from '../../../core/cluster/geography.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';

/** Where a client is. Clients take the places of a list in turn. */
export interface ClientPlace {
  readonly region: string;
  /** The round trip to each node that serves clients. */
  readonly rttMs: readonly number[];
}

/** Returns the region of a node. Without regions, each node is its own. */
export function locateNode(geography: Geography, nodes: readonly NodeId[], node: NodeId): string {
  return 'regions' in geography ? getNodeRegion(geography, nodes.indexOf(node)) : node;
}

/** Lists the places of the clients: by default, one beside each of the `serving` nodes. */
export function listClientPlaces(
  geography: Geography,
  nodes: readonly NodeId[],
  serving: readonly NodeId[],
): ClientPlace[] {
  const targets = serving.map((node) => locateNode(geography, nodes, node));
  const named = 'regions' in geography ? geography.clients : undefined;
  return (named ?? targets).map((region) => ({
    region,
    rttMs: targets.map((target) => {
      if (target === region) return 0;
      return 'regions' in geography ? getRegionRttMs(geography, region, target) : geography.rttMs;
    }),
  }));
}

/** Returns the index of a client's nearest node. The clients of a place share equally near ones. */
export function findNearestNode(places: readonly ClientPlace[], client: number): number {
  const rttMs = places[client % places.length]?.rttMs ?? [];
  const nearest = [...rttMs.keys()].filter((node) => rttMs[node] === Math.min(...rttMs));
  return nearest[Math.floor(client / places.length) % nearest.length] ?? 0;
}
