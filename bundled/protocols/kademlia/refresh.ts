import { hashOf } from '../placement/hash.ts';
import { idBits, xorDistance, bucketIndex, pointOf } from './distance.ts';
import { type LookupResult, startLookup } from './lookup.ts';
import type { Contact, KademliaState, StepContext } from './state.ts';
import { isStale, recordChange } from './table.ts';

/** Refresh interval during churn. */
const churnIntervalMs = 500;

/** How long an unresponsive node is expected back, possibly with nodes that are unknown here. */
const missingMs = 60_000;

/** A node that has found no member for this long initializes its table as on first start. */
const joinTimeoutMs = 2000;

/** Fills the k-buckets from all configured nodes. Later lookups detect those that are down. */
export function initTable(state: KademliaState, nowMs: number): void {
  const { self, nodes, point, buckets, settings } = state;
  // Each node starts at a different offset, so that the nodes get different contacts.
  const own = nodes.indexOf(self);
  for (const bucket of buckets) bucket.length = 0;
  for (let step = 1; step < nodes.length; step++) {
    const node = nodes[(own + step) % nodes.length] ?? self;
    const there = pointOf(node);
    const bucket = buckets[bucketIndex(xorDistance(point, there))];
    if (bucket === undefined || bucket.length >= settings.k) continue;
    bucket.push({ node, point: there, silentSinceMs: Infinity });
  }
  state.place = 'in';
  state.refreshAtMs = nowMs;
}

/**
 * Starts a refresh round: a lookup of this node's own id, then of a random id in each bucket beyond
 * its closest neighbor (§2.3). This fills the table and announces the node to others.
 */
export function startRefresh(context: StepContext): LookupResult | null {
  const { state, nowMs } = context;
  if (state.place === 'out' || nowMs < state.refreshAtMs) return null;
  state.refreshAtMs = Infinity;
  state.isChanged = false;
  probeStaleContacts(context);
  return refreshBucket(context, -1);
}

/**
 * Continues a refresh round by looking up the bucket after `level`. Marks the routing table as
 * stable once a whole round ends without changes.
 */
export function continueRefresh(context: StepContext, level: number): LookupResult | null {
  const { state, nowMs, effects } = context;
  if (state.place === 'joining') {
    state.place = 'in';
    state.counters.joins += 1;
    recordChange(context);
    return refreshBucket(context, -1);
  }
  const first = state.buckets.findIndex((bucket) => bucket.length > 0);
  const next = Math.max(level + 1, first);
  if (state.place === 'in' && first >= 0 && next < idBits) return refreshBucket(context, next);
  const isStable =
    !state.isChanged &&
    !staleContacts(state).some((each) => each.silentSinceMs + missingMs > nowMs);
  state.refreshAtMs = nowMs + (isStable ? state.settings.refreshMs : churnIntervalMs);
  if (!isStable || state.isSettled) return null;
  state.isSettled = true;
  // Lookups in the meantime may have returned outdated replicas.
  effects.push({ kind: 'moved' });
  return null;
}

/** Cancels all refresh lookups. */
export function cancelRefresh({ lookups }: KademliaState): void {
  for (const { id, level } of lookups.values()) if (level !== 'key') lookups.delete(id);
}

/** Returns when a joining node stops searching for members. */
export function joinDeadlineMs({ place, joiningSinceMs }: KademliaState): number {
  return place === 'joining' ? joiningSinceMs + joinTimeoutMs : Infinity;
}

function refreshBucket(context: StepContext, level: number): LookupResult | null {
  const { state } = context;
  const id = ++state.numbers;
  // The highest differing bit selects the bucket, and the lower bits are random.
  const distance = level < 0 ? 0 : 2 ** level + (hashOf(`${state.seed} ${id}`) % 2 ** level);
  return startLookup(context, { id, point: xorDistance(state.point, distance), level });
}

function probeStaleContacts({ state, effects }: StepContext): void {
  const { place, point } = state;
  for (const { node } of staleContacts(state)) {
    const message = { kind: 'find', id: ++state.numbers, point, isIn: place === 'in' } as const;
    effects.push({ kind: 'send', to: node, message });
  }
}

function staleContacts({ buckets }: KademliaState): readonly Contact[] {
  return buckets.flatMap((bucket) => bucket.filter(isStale));
}
