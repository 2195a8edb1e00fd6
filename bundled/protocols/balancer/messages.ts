import type { NodeId } from '../../../core/cluster/node-id.ts';

/**
 * Identifies a request by the balancer's incarnation (`life`) and its sequence number. The response
 * repeats both.
 */
export interface RequestIdentity {
  readonly life: string;
  readonly id: number;
}

/** A health check. It also carries the drain configuration, which spreads it to all balancers. */
export interface HealthCheck extends RequestIdentity {
  readonly kind: 'check';
  readonly drain: Drain;
}

export interface HealthResponse extends RequestIdentity {
  readonly kind: 'well';
}

/** Asks a backend to append a value, unless it has already executed this request. */
export interface AddRequest extends RequestIdentity {
  readonly kind: 'add';
  readonly key: string;
  readonly value: string;
  /** The balancer no longer waits for requests with a lower id. */
  readonly oldest: number;
}

/** Confirms that an `AddRequest` is executed and durable. */
export interface AddResponse extends RequestIdentity {
  readonly kind: 'added';
}

/** Reads the values that a backend has appended under a key. */
export interface ReadRequest extends RequestIdentity {
  readonly kind: 'ask';
  readonly key: string;
}

export interface ReadResponse extends RequestIdentity {
  readonly kind: 'told';
  readonly value: string | null;
}

export type BackendRequest = HealthCheck | AddRequest | ReadRequest;
export type BackendResponse = HealthResponse | AddResponse | ReadResponse;
export type BalancerMessage = BackendRequest | BackendResponse;

/**
 * The backends that receive no new requests. The newest configuration wins, ordered by `number` and
 * then `by`.
 */
export interface Drain {
  readonly number: number;
  readonly by: NodeId;
  readonly nodes: readonly NodeId[];
}
