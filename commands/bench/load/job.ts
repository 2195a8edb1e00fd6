import type { Address, Workspace } from '../../../core/cluster/cluster.ts';
import type { KeyChoice, Load, Mix } from '../../../core/run/bench.ts';
import type { KnownNode } from '../../../core/cluster/known-node.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Settings } from '../../../core/options/settings.ts';
import type { ClientPlace } from './client-places.ts';

/** The load of one round. It is plain data, so that it can be sent to worker threads. */
export interface LoadJob {
  /** Name of a registered system or a null system. */
  readonly system: string;
  /** Definition file of a custom system. */
  readonly systemFile?: string;
  readonly settings: Settings;
  /** The nodes that serve clients. */
  readonly nodes: readonly NodeAddresses[];
  /** All nodes and their other names, if the system's clients need them. */
  readonly cluster?: {
    readonly nodes: readonly NodeAddresses[];
    readonly known: readonly KnownNode[];
  };
  /** Present if the cluster has a geography. */
  readonly places?: readonly ClientPlace[] | undefined;
  readonly load: Load;
  readonly mix: Mix;
  readonly keys: KeyChoice;
  readonly valueBytes: number;
  /** The prefix of every key, in a cluster that may hold other data. */
  readonly keyPrefix?: string | undefined;
  /** The key that a custom system gets for the generator's key 0. Default: 0. */
  readonly firstKey?: number;
  /** Whether clients send integers as values, instead of strings. Default: false. */
  readonly hasIntegerValues?: boolean;
  readonly timeoutMs: number;
  readonly seed: number;
  /** The CPUs to which the load threads are pinned. Default: unchanged. */
  readonly cpus?: readonly number[] | undefined;
  /** Directory for the journals, one file per thread. `null` keeps them in memory. */
  readonly journalDir: string | null;
}

export interface NodeAddresses {
  readonly id: NodeId;
  readonly addresses: Readonly<Record<string, Address>>;
  readonly workspace?: Workspace | undefined;
}

/** One thread's part of a job. Threads are numbered from 0. */
export interface ThreadJob extends LoadJob {
  readonly thread: number;
  readonly threads: number;
  /** Time 0 of the round's clock, from `process.hrtime.bigint()`. */
  readonly epochNs: bigint;
  /** Tells all threads which keys exist. See `keys/inserted-keys.ts`. */
  readonly keyCounters: SharedArrayBuffer;
}

/** A message to a load thread. */
export type ThreadCommand =
  | { readonly kind: 'prepare'; readonly job: ThreadJob }
  /** Operations start between these times on the round's clock. */
  | { readonly kind: 'go'; readonly fromNs: number; readonly untilNs: number }
  | { readonly kind: 'addresses'; readonly nodes: readonly NodeAddresses[] }
  /** Start no more operations; those in flight may complete. */
  | { readonly kind: 'stop' };

/** A message from a load thread. */
export type ThreadReport =
  | { readonly kind: 'prepared' }
  | { readonly kind: 'progress'; readonly ok: number; readonly errors: number }
  | { readonly kind: 'done'; readonly summary: ThreadSummary }
  | { readonly kind: 'failed'; readonly message: string };

/** A thread's results for one round. */
export interface ThreadSummary {
  /** Operations that were due but not sent before the round ended. */
  readonly unissued: number;
  readonly health: ThreadHealth;
  /** The region of the client in each slot, if the job has places. */
  readonly regions?: readonly string[] | undefined;
  /** The journal if it was kept in memory, otherwise `null`. */
  readonly journal: readonly Uint8Array[] | null;
}

export interface ThreadHealth {
  readonly wallMs: number;
  /** CPU time of this thread. */
  readonly cpuMs: number;
  /** Fraction of the time in which the event loop was active or waiting for a core. */
  readonly busyShare: number;
  readonly eventLoopDelayP99Ms: number;
  /**
   * 99th percentile of the send delay of operations that did not wait for a free client. 0 in a
   * closed loop.
   */
  readonly lateP99Ms: number;
}
