import { methods } from '../placement/methods.ts';
import { slotNames } from './slots.ts';
import type { Placement } from './state.ts';

/** Cached, because thousands of simulator runs compute the same few placements. */
const cache = new Map<string, ReturnType<Placement>>();
const maxCacheSize = 1000;

/**
 * Assigns each hash slot to a member with the configured placement method. The result is cached.
 */
export const placeSlots: Placement = ({ nodes, settings: { placement, points } }, members) => {
  const name = JSON.stringify([placement, points, nodes, members]);
  const owners = cache.get(name) ?? methods[placement](slotNames, { nodes, members, points });
  if (cache.size >= maxCacheSize) cache.clear();
  cache.set(name, owners);
  return owners;
};
