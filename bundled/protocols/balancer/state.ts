import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Effect } from '../../../core/protocol/protocol.ts';
import type { BackendResponse, BalancerMessage, Drain } from './messages.ts';
import type { Pool } from './pool.ts';
import type { BalancerSettings } from './settings.ts';
import type { BackendData } from './backend-data.ts';

/** The state of one node, in its roles as balancer and as backend. */
export interface BalancerState {
  readonly self: NodeId;
  readonly settings: BalancerSettings;
  /** Identifies this incarnation of the node, so that responses to an earlier one are ignored. */
  readonly life: string;
  readonly pool: Pool;
  /** The candidate owners of a key under the `hash` policy: all nodes, regardless of health. */
  homes: readonly NodeId[];
  drain: Drain;
  readonly checks: HealthCheckState;
  /** Pending client operations by request id, in order of arrival. */
  readonly operations: Map<number, Operation>;
  /** The earliest time at which an operation may need a retry or time out. */
  timeoutScanAtMs: number;
  readonly work: BackendData;
  /**
   * Number of persist effects issued by this incarnation; `durable` is the latest that has
   * completed.
   */
  persists: number;
  durable: number;
  /** Responses to this node itself, which wait for the disk like all others. */
  readonly toItself: { readonly persist: number; readonly answer: BackendResponse }[];
  sinceSnapshot: number;
  readonly counters: BalancerCounters;
}

export interface HealthCheckState {
  /** The current round. */
  number: number;
  nextAtMs: number;
  /** Backends that have responded in the current round. */
  readonly well: Set<NodeId>;
  /** The round in which each backend last responded, to any check. */
  readonly heardIn: Map<NodeId, number>;
}

/** A pending client request. */
export interface Operation {
  readonly id: number;
  readonly key: string;
  /** The value to append, or undefined for a read. */
  readonly value: string | undefined;
  readonly begunMs: number;
  readonly deadlineMs: number;
  retryAtMs: number;
  /** The backend chosen for an append, or undefined for a read. */
  readonly backend: NodeId | undefined;
  /** Backends that have not responded yet. */
  silent: readonly NodeId[];
  readonly told: string[];
}

export interface BalancerCounters {
  reads: number;
  adds: number;
  resends: number;
  requestsOverloaded: number;
  requestsWithoutBackend: number;
  requestsTimedOut: number;
  /** Number of times a backend was marked down or up. */
  poolChanges: number;
  snapshotsTaken: number;
}

export type BalancerEffect = Effect<BalancerMessage>;

/** The context of one call of `step`. */
export interface StepContext {
  readonly state: BalancerState;
  readonly nowMs: number;
  readonly effects: BalancerEffect[];
}
