import type { Clock } from '../time/clock.ts';
import type { KubernetesOptions } from '../system/kubernetes.ts';
import type { Cluster, Node, WorldName } from './cluster.ts';
import type { SimulatedEnvironment } from '../simulation/environment.ts';
import type { FaultNeeds } from '../faults/fault-needs.ts';
import type { ReportedViolation } from '../protocol/invariant.ts';
import type { NodeId } from './node-id.ts';
import type { Settings } from '../options/settings.ts';
import type { AdmitAct } from '../faults/fault-act.ts';
import type { System } from '../system/system.ts';

/** Virtual time, which advances only when nothing is left to do before the next event. */
export interface VirtualTime {
  readonly clock: Clock;
  /** @internal Counts the events so far. */
  events?(): number;
  /**
   * @internal Calls an observer whenever the interval has passed, until the returned function is called.
   * Unlike a timer, it is no event, so the run is the same without it.
   */
  observe?(intervalMs: number, observer: () => void): () => void;
  /** @internal Every fault asks before it acts. */
  readonly admitAct?: AdmitAct;
  /** Advances time until the work is done. The work must await only timers of this clock. */
  run<Result>(work: () => Promise<Result>): Promise<Result>;
}

/** Starts clusters of a system in one world. */
export interface World {
  readonly name: WorldName;
  /** The flags that select it in addition to `--world`, such as `{ context: 'kind-kind' }`. */
  readonly flags?: Readonly<Record<string, string>>;
  /** Its virtual time. Default: real time. */
  readonly time?: VirtualTime;
  /** Resolves with why this machine cannot run the world, or with null if it can. */
  unavailable(): Promise<string | null>;
  start(options: WorldOptions): Promise<Cluster>;
  /** Removes what dead runs left behind in this world. Resolves with one line for each item. */
  clean(options: CleanOptions): Promise<readonly string[]>;
  /** Resolves when the removals are complete, in a world where `clean` only starts them. */
  waitUntilClean?(options: CleanOptions): Promise<void>;
}

/** The export `createWorld` of a world's module. */
export type CreateWorld = (
  flags: KubernetesOptions,
  /** Returns the local name of the helper image, which worlds of containers share. */
  findHelperImage: () => Promise<string>,
) => World;

export interface CleanOptions {
  /** Whether the dtest process that owns this run (`WorldOptions.owner`) still runs. */
  isAlive(owner: string, runId: string): boolean;
  /** Also removes clusters that were kept on purpose. */
  readonly includeKept: boolean;
  /** What the run to remove has last passed to `WorldOptions.onRecord`. */
  readonly record?: string | undefined;
  /** Loads the system of a file, whose hooks heal the faults of an existing cluster. */
  readonly findSystem?: (path: string) => Promise<System>;
  /** Called with each line of the result that reports something as still left behind. */
  readonly onFailure?: (line: string) => void;
}

export interface WorldOptions extends FaultNeeds {
  readonly runId: string;
  /**
   * Identifies the dtest process that owns the run. Every resource is labeled with it and the run's
   * id.
   */
  readonly owner: string;
  /** The user wants the cluster left up at the end; only an explicit clean removes it. */
  readonly keep: boolean;
  readonly nodes: readonly NodeId[];
  readonly system: System;
  readonly settings: Settings;
  /** The seed of the nodes' random choices and, in the simulator, of the environment's. */
  readonly seed?: number;
  /** The behavior of the simulated environment. Other worlds ignore it. */
  readonly conditions?: SimulatedEnvironment;
  /** How many acts of faults the simulator admits. Default: all. */
  readonly maxActs?: number | undefined;
  /** The time scale of the faults that are aimed at a simulated Go program. */
  readonly electionMs?: number | undefined;
  /**
   * A directory for node data and logs. The caller creates it, and the world removes the data in
   * it.
   */
  readonly workDir: string;
  readonly onProgress?: (message: string) => void;
  /** @internal Called with all that `clean` must know, by a world whose own records may be deleted with TMPDIR. */
  readonly onRecord?: (record: string) => void;
  /** @internal Called before simulated programs start, so that their logs can be followed. */
  readonly onNodes?: ((nodes: readonly Node[]) => void) | undefined;
  /** Aborts when the user interrupts the start. */
  readonly signal?: AbortSignal | undefined;
  /** Clients must reach the nodes without a tunnel, as a benchmark requires. Default: false. */
  readonly directClients?: boolean;
  /** @internal The nodes must have no route out of the cluster, also not to this machine. Default: false. */
  readonly isIsolated?: boolean;
  /** Called for a problem that does not affect the verdict. */
  readonly onWarning?: ((message: string) => void) | undefined;
  /** Called with each node's log if the cluster fails to start, before the nodes are removed. */
  readonly onLog?: ((node: NodeId, log: string) => Promise<void>) | undefined;
  /** @internal The same for each service that is not a node. */
  readonly onServiceLog?: ((service: string, log: string) => Promise<void>) | undefined;
  /** Called once, with the reason, if the world can no longer observe or control the cluster. */
  readonly onControlLost?: (reason: string) => void;
  /** Called for every invariant violation, by worlds that can inspect nodes. */
  readonly onInvariantViolation?: (violation: ReportedViolation) => void;
}
