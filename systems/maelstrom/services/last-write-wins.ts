import type { Json } from '../../../core/json.ts';
import type { Rng } from '../../../core/math/rng.ts';
import { evaluateRequest } from './key-value.ts';
import { type Service, canonicalJson } from './service.ts';

interface Stamped {
  readonly stamp: number;
  readonly value: Json;
}

/** A replica with its Lamport clock. */
interface Replica {
  clock: number;
  readonly values: Map<string, Stamped>;
}

const replicaCount = 2;

/**
 * Creates Maelstrom's service `lww-kv`: replicas that respond independently and occasionally merge
 * their state, with the later timestamp winning. A read may miss an acknowledged write, and one of
 * two concurrent writes is lost.
 */
export function lastWriteWinsStore(rng: Rng): Service {
  const replicas = Array.from({ length: replicaCount }, (): Replica => ({
    clock: 0,
    values: new Map(),
  }));
  return (_, request) => {
    merge(rng.pick(replicas), rng.pick(replicas));
    const replica = rng.pick(replicas);
    const key = canonicalJson(request.key);
    const { reply, write } = evaluateRequest(request, replica.values.get(key)?.value);
    if (write !== undefined) replica.values.set(key, { stamp: replica.clock++, value: write });
    return reply;
  };
}

function merge(into: Replica, from: Replica): void {
  into.clock = Math.max(into.clock, from.clock);
  for (const [key, theirs] of from.values) {
    const own = into.values.get(key);
    if (own === undefined || own.stamp < theirs.stamp) into.values.set(key, theirs);
  }
}
