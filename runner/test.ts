import type { Clock } from '../core/time/clock.ts';
import type { Paging } from '../core/history/event-log.ts';
import type { HistoryEvent } from '../core/history/event.ts';
import type { OpenLoadBalancer } from '../core/system/load-balancer.ts';
import type { CompleteNemesis } from '../core/faults/complete-nemesis.ts';
import type { StatusSample } from '../core/faults/nemesis.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import type { Plan } from '../core/run/run.ts';
import type { System } from '../core/system/system.ts';
import type { Workload } from '../core/workload/workload.ts';
import type { World, WorldOptions } from '../core/cluster/world.ts';

/** A test as a value: its components, and the plan that says how to use them. */
export interface Test {
  readonly plan: Plan;
  readonly system: System;
  readonly workload: Workload;
  readonly world: World;
  /** The kinds of faults that the plan names. */
  readonly nemeses: ReadonlyMap<string, CompleteNemesis>;
  readonly clock: Clock;
  /** Whether the heap is too full to record more, if the check will need this much besides. Default: never. */
  readonly isHeapFull?: (reservedBytes: number) => boolean;
  /** Opens the load balancer that clients connect to, if the plan has one. */
  readonly openLoadBalancer?: OpenLoadBalancer;
  readonly cluster: Pick<WorldOptions, 'runId' | 'owner' | 'keep' | 'workDir'>;
}

/** Receives the events of a run as they happen. */
export interface EventSink {
  append(event: HistoryEvent): void;
  /** Resolves when all appended events are durable. */
  flush(): Promise<void>;
  /** Takes the events of a long run out of the heap. Default: they all stay there. */
  readonly paging?: Paging | undefined;
}

/** The current phase of a run. */
export type Phase = 'starting' | 'running' | 'healing' | 'final' | 'stopping' | 'checking';

/** The progress of a run, as passed to `onProgress`. */
export interface Progress {
  readonly phase: Phase;
  readonly elapsedMs: number;
  readonly totalMs: number;
  readonly opsPerSecond: number;
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  /** The failures that were regular responses, such as a failed comparison. */
  readonly mismatch: number;
  /** Descriptions of the active faults. */
  readonly faults: readonly string[];
  readonly leader?: string;
  /** The leaders of all shards, if there are several. `leader` is then the first of them. */
  readonly leaders?: readonly string[];
  /** The current step within the phase, such as `building image …`. */
  readonly message?: string;
  /** In a replay, the number of this run, from 1. */
  readonly repetition?: number;
}

/** The callbacks and the abort signal of a run. */
export interface RunListener {
  readonly onProgress?: ((progress: Progress) => void) | undefined;
  /** Called with each line that the user should see immediately. */
  readonly onNote?: ((line: string) => void) | undefined;
  /** Called whenever the nodes' status has changed. It must not throw. */
  readonly onSample?: (statusSample: StatusSample) => void;
  /** Called with each node's log before the cluster stops, however the run ends. */
  readonly onLog?: (node: NodeId, log: string) => Promise<void>;
  /** The same for each service of a Compose project that is not a node. */
  readonly onServiceLog?: (service: string, log: string) => Promise<void>;
  /** @internal Called with the output of a simulated client's functions, if there was any. */
  readonly onClientLog?: (log: string) => void;
  /** @internal See `WorldOptions`. */
  readonly onNodes?: WorldOptions['onNodes'];
  /** @internal The timers for notes to the user, if those of the run are virtual. */
  readonly realTimers?: Pick<Clock, 'after'> | undefined;
  /** Ends the main phase early. Faults are still healed, and the history is checked. */
  readonly signal?: AbortSignal | undefined;
}

/** Whether the system may keep a single object without dtest knowing, as an async node with `--keys 1` may. */
export function mayHaveOneObject({ system, plan }: Pick<Test, 'system' | 'plan'>): boolean {
  return system.traits.mayIgnoreKeys && plan.keys === 1;
}
