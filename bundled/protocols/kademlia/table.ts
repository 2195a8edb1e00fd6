import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Point } from '../dht/overlay.ts';
import { xorDistance, bucketIndex, pointOf } from './distance.ts';
import type { Contact, KademliaState, StepContext } from './state.ts';

/**
 * Records that a message arrived from a node. A full bucket prefers its old contacts, because
 * long-lived nodes tend to stay, and replaces only a stale one (§2.2).
 */
export function markAlive(context: StepContext, node: NodeId): void {
  const { state } = context;
  if (node === state.self) return;
  const known = findContact(state, node);
  if (known !== undefined) {
    if (isStale(known)) recordChange(context);
    known.silentSinceMs = Infinity;
    return;
  }
  const bucket = bucketOf(state, node);
  if (bucket.length >= state.settings.k) {
    const silent = bucket.findIndex(isStale);
    if (silent < 0) return;
    bucket.splice(silent, 1);
  }
  bucket.push({ node, point: pointOf(node), silentSinceMs: Infinity });
  recordChange(context);
}

/**
 * Marks a contact as stale. It stays until a replacement appears, because the network may be at
 * fault (§4.1).
 */
export function markStale(context: StepContext, node: NodeId): void {
  const { state, nowMs } = context;
  const known = findContact(state, node);
  if (known === undefined || isStale(known)) return;
  known.silentSinceMs = nowMs;
  state.counters.deaths += 1;
  recordChange(context);
}

/** Removes a node that reports that it is not a member. */
export function removeContact(context: StepContext, node: NodeId): void {
  const bucket = bucketOf(context.state, node);
  const at = bucket.findIndex((each) => each.node === node);
  if (at < 0) return;
  bucket.splice(at, 1);
  recordChange(context);
}

/** Returns whether a contact has stopped responding. */
export function isStale({ silentSinceMs }: Contact): boolean {
  return silentSinceMs < Infinity;
}

export function findContact(state: KademliaState, node: NodeId): Contact | undefined {
  return bucketOf(state, node).find((each) => each.node === node);
}

/** Returns the k responsive contacts closest to a point, excluding this node. */
export function closestContacts({ buckets, settings }: KademliaState, point: Point): NodeId[] {
  const found: { readonly node: NodeId; readonly distance: number }[] = [];
  for (const bucket of buckets) {
    for (const each of bucket) {
      if (isStale(each)) continue;
      found.push({ node: each.node, distance: xorDistance(each.point, point) });
    }
  }
  found.sort((one, other) => one.distance - other.distance);
  return found.slice(0, settings.k).map(({ node }) => node);
}

function bucketOf({ point, buckets }: KademliaState, node: NodeId): Contact[] {
  return buckets[bucketIndex(xorDistance(point, pointOf(node)))] ?? [];
}

/**
 * Marks the routing table as changed and no longer stable. Unless the node is still joining, also
 * emits `moved`, because the replicas of its keys may have changed.
 */
export function recordChange({ state, effects }: StepContext): void {
  state.isChanged = true;
  state.isSettled = false;
  state.counters.contactChanges += 1;
  if (state.place !== 'joining') effects.push({ kind: 'moved' });
}
