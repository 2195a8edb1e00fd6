import type { NodeId } from '../../../core/cluster/node-id.ts';
import { hashOf } from '../placement/hash.ts';
import { rendezvousOrder } from '../placement/rendezvous.ts';
import { type Health, healthy } from './health.ts';

/**
 * Load-balancing policies:
 * - `round-robin`: each backend in order.
 * - `least`: the backend with the fewest requests in flight.
 * - `two-choices`: the less loaded of two random backends (Mitzenmacher 2001). This keeps
 *   independent balancers from all choosing the same backend.
 * - `hash`: the backend that owns the key.
 */
export const policies = ['round-robin', 'least', 'two-choices', 'hash'] as const;

export type Policy = (typeof policies)[number];

export interface Backend {
  readonly id: NodeId;
  health: Health;
  /** Requests or connections in flight from this balancer. */
  inFlight: number;
  /** A draining backend finishes its requests and receives no new ones. */
  isDraining: boolean;
}

/** The backends of one balancer. */
export interface Pool {
  readonly policy: Policy;
  readonly backends: readonly Backend[];
  /** Random choices are derived from this seed and `chosen`. */
  readonly seed: string;
  /** Number of choices made so far. */
  chosen: number;
}

/** Creates a load balancer's pool of backends. */
export function createPool(nodes: readonly NodeId[], policy: Policy, seed: string): Pool {
  const backends = nodes.map((id) => ({ id, health: healthy, inFlight: 0, isDraining: false }));
  return { policy, backends, seed, chosen: 0 };
}

export function getBackend({ backends }: Pool, id: NodeId): Backend {
  const found = backends.find((backend) => backend.id === id);
  if (found === undefined) throw new Error(`expected a backend of the pool, got ${id}`);
  return found;
}

/**
 * Returns the healthy backends, or all backends if none is healthy. The checks themselves may be at
 * fault, and trusting them would turn a brief slowdown into an outage.
 */
export function usableBackends(backends: readonly Backend[]): readonly Backend[] {
  const up = backends.filter(({ health }) => health.isUp);
  return up.length > 0 ? up : backends;
}

/**
 * Chooses the backend for the next request or connection. Returns undefined only if the pool is
 * empty.
 */
export function chooseBackend(pool: Pool, key: string): Backend | undefined {
  const up = usableBackends(pool.backends);
  const staying = up.filter(({ isDraining }) => !isDraining);
  const from = staying.length > 0 ? staying : up;
  const number = pool.chosen++;
  switch (pool.policy) {
    case 'round-robin':
      return from[number % from.length];
    case 'least':
      return leastLoaded(rotate(from, number));
    case 'two-choices':
      return leastLoaded(pickTwo(from, hashOf(`${pool.seed} ${number}`)));
    case 'hash': {
      const [owner] = rendezvousOrder(
        from.map(({ id }) => id),
        key,
      );
      return from.find(({ id }) => id === owner);
    }
  }
}

/** Returns the first backend with the fewest requests in flight. */
function leastLoaded(backends: readonly Backend[]): Backend | undefined {
  const least = Math.min(...backends.map(({ inFlight }) => inFlight));
  return backends.find(({ inFlight }) => inFlight === least);
}

/** Rotates the array so that ties are broken round-robin. */
function rotate(backends: readonly Backend[], number: number): readonly Backend[] {
  const first = number % backends.length;
  return [...backends.slice(first), ...backends.slice(0, first)];
}

/** Picks two distinct backends, if the pool has two. */
function pickTwo(backends: readonly Backend[], draw: number): readonly Backend[] {
  const { length } = backends;
  const one = draw % length;
  const step = 1 + (Math.floor(draw / length) % Math.max(1, length - 1));
  return [one, (one + step) % length].flatMap((at) => backends[at] ?? []);
}
