import type { Cluster } from '../core/cluster/cluster.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import type { OpGenerator } from '../core/workload/generator.ts';
import { rngOf } from '../core/math/rng.ts';
import type { Workload } from '../core/workload/workload.ts';
import type { EarlyStop } from './early-stop.ts';
import type { Observer } from './observer.ts';
import { type OpSource, createOpSource } from './clients/op-source.ts';
import type { ProgressMeter } from './progress.ts';
import type { Recorder } from './recorder.ts';
import { type Test, type RunListener, mayHaveOneObject } from './test.ts';
import type { Workers } from './clients/workers.ts';
import { onSingleObject } from '../workloads/single-object.ts';
import { listFaultWindows } from './faults/fault-windows.ts';
import type { LogSampler } from './logs/sampler.ts';
import type { Circumstances, ObservedOutage } from './findings/observation.ts';
import type { LongestRecovery } from '../core/verdict/waiver.ts';
import type { Waivers } from './waivers.ts';

/** What exists once the nodes have been started. */
export interface ClusterContext {
  readonly listener: RunListener;
  readonly test: Test;
  readonly cluster: Cluster;
  readonly meter: ProgressMeter;
  readonly earlyStop: EarlyStop;
}

/** What the start of a run has learned about the system and the machine. */
export interface StartFacts {
  /** The test's nemeses. An optional one that does not work here fails each injection. */
  readonly nemeses: Test['nemeses'];
  /** Whether the client ignores keys, so that all operations reach one object. */
  readonly ignoresKeys: boolean;
  /** Whether nodes that never responded were presumed to be standbys. */
  readonly presumesStandbys: boolean;
}

/** What exists while operations are recorded. A phase picks the parts that it uses. */
export interface RunContext extends ClusterContext {
  readonly start: StartFacts;
  readonly recorder: Recorder;
  readonly observer: Observer;
  readonly workers: Workers;
  /** Whether a user-defined system is known to answer a read of a key that was never written. */
  readonly readsAbsentKeys: boolean;
  /** The demands that the checks have not made. */
  readonly waivers: Waivers;
  /** Absent in the simulator, whose logs have the time of each line. */
  readonly logSampler?: LogSampler | undefined;
  /** Present in the phases that follow the healing of all faults. */
  readonly longWait?: LongWait | undefined;
  /** Present in those phases, except while the system does not claim to serve. */
  readonly recoveryTimer?: RecoveryTimer | undefined;
}

/** Something that a healed cluster lacks. */
export interface Shortfall {
  /** `node` if the rest of the cluster serves. */
  readonly scope: 'cluster' | 'node';
  /** A clause, such as `no write succeeded`. */
  readonly what: string;
}

/** Measures the time that a cluster needs to recover, and compares it with the time that it declares. */
export interface RecoveryTimer {
  /** Records that something was missing throughout a period of the run's clock. */
  add(shortfall: Shortfall, fromNs: number, toNs: number): void;
  /** Discards the time since the last fault, because another finding reports that outage. */
  discardCurrent(): void;
  getLongest(): LongestRecovery;
  /**
   * Lists the recoveries that took too long. `lastingScope` is the scope of an outage that has not
   * ended, which is reported by itself and therefore left out here.
   */
  listExceeded(lastingScope: Shortfall['scope'] | undefined): readonly ObservedOutage[];
}

/** The time that a healed cluster gets beyond the deadlines of the single phases, which all share it. */
export interface LongWait {
  /** The time since the last fault, or since the end of the main phase if that is later. */
  readonly elapsedMs: number;
  /** For how long dtest has delayed the messages between nodes, to make a livelock cheaper to simulate. */
  readonly slowLinksMs: number;
  readonly isOver: boolean;
  /** Whether dtest gave up early, because the run was invalid already. */
  readonly wasCutShort: boolean;
  /** The outages that have ended only with dtest's help: a restart, or further updates. */
  readonly outages: ObservedOutage[];
  /** How long the last update through each node took to fail, while one is demanded. The history lacks these updates. */
  readonly failedUpdateNs: Map<NodeId, number>;
  /**
   * Called by a phase whose own deadline has passed. Pauses for a growing time, and resolves with
   * whether the phase should try once more. `hasRecovered` is a cheap look that can end the pause early.
   */
  extend(hasRecovered?: () => Promise<boolean>): Promise<boolean>;
}

/** Returns the workload's generators, restricted to one key if the client or the nodes may ignore keys. */
export function getGenerators({
  test,
  start,
}: Pick<RunContext, 'test' | 'start'>): Pick<Workload, 'generator' | 'finalGenerator'> {
  const hasOneKey = start.ignoresKeys || mayHaveOneObject(test);
  return hasOneKey ? onSingleObject(test.workload) : test.workload;
}

/**
 * Creates the scheduler that hands a generator's operations to the workers during one phase of a
 * run. `label` selects its random stream.
 */
export function createPhaseSource(
  { test, recorder }: Pick<RunContext, 'test' | 'recorder'>,
  label: string,
  generator: OpGenerator,
  { maxOps = 0, createSource = createOpSource } = {},
): OpSource {
  const { plan, clock } = test;
  return createSource({
    generator,
    clock,
    nowNs: recorder.nowNs,
    // Workloads move to other keys at a fault.
    countFaults: recorder.countFaults,
    rng: rngOf(plan.seed, `operations/${label}`),
    workers: plan.concurrency,
    maxOps,
  });
}

/** Returns the declarations and the faults so far, by which an observation is judged. */
export function getCircumstances({
  test: { plan, system },
  start: { nemeses },
  recorder,
}: Pick<RunContext, 'test' | 'start' | 'recorder'>): Circumstances {
  return { plan, system, nemeses, windows: listFaultWindows(recorder.history()) };
}
