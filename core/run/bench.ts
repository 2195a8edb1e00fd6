import type { WorldName } from '../cluster/cluster.ts';
import type { Reasons } from '../history/errors.ts';
import type { Geography, MeasuredRoundTrip } from '../cluster/geography.ts';
import type { Json } from '../json.ts';
import type { NodeId } from '../cluster/node-id.ts';
import type { Settings } from '../options/settings.ts';
import type { Validity } from '../verdict/verdict.ts';
import type { RoundFinding } from '../verdict/finding.ts';
import type { RecordEntry } from '../verdict/obligations.ts';
import type { Durability } from '../system/durability.ts';
import type { Outcome } from '../verdict/exit-codes.ts';

/** A saved benchmark (`bench.json`): its cells, and every round of each. */
export interface Bench {
  readonly schema: 2;
  /** The name of its directory in the store, such as `bench-raft-paxos`. */
  readonly name: string;
  readonly startedAt: string;
  /** The command that reproduces it. */
  readonly command: string;
  readonly seed: number;
  /** A description of the rule that ended the warm-up. */
  readonly warmUpRule: string;
  /** Present if the number of rounds depended on the results, which needs wider intervals. */
  readonly isStaged?: true;
  /** Present if the benchmark was interrupted or killed, or is still running. */
  readonly isUnfinished?: true;
  /** Present if the command did not exit with 0, which the rounds do not show if it missed a gate. */
  readonly failedWith?: Outcome;
  /** Absent if pinning was not attempted. */
  readonly pinning?: Pinning;
  /** What each measured system was. Absent if not recorded. */
  readonly subjects?: readonly BenchSubject[];
  readonly cells: readonly BenchCell[];
  /**
   * In execution order: round 1 of every cell, then round 2, and so on. Systems are interleaved.
   */
  readonly rounds: readonly BenchRound[];
  /** Rounds that could not be measured. Absent if not recorded. */
  readonly failures?: readonly FailedRound[];
  /**
   * The results of the search for the highest rate that meets an objective. Empty without `--slo`.
   */
  readonly objectives: readonly ObjectiveFound[];
  /** What its systems declare, beyond what each round owes. Absent if not recorded. */
  readonly obligations?: readonly RecordEntry[];
  /** Versions, machine, image digests, mechanisms. */
  readonly facts: Readonly<Record<string, Json>>;
}

/** The separate CPUs of the load generator and the nodes, or the reason why they shared all. */
export type Pinning = CpuAssignment | { readonly whyNot: string };

/** Logical CPUs by their numbers, in ascending order. */
export interface CpuAssignment {
  readonly generatorCpus: readonly number[];
  readonly nodeCpus: readonly number[];
}

/** A measured system with its settings, and what must be equal for a fair comparison. */
export interface BenchSubject {
  /** The `subject` of its cells. */
  readonly name: string;
  /** Such as `etcd 3.6.4`, or a fingerprint of the program. Null if dtest cannot see the program. */
  readonly version: string | null;
  /** What its histories were checked for, such as `linearizable`. */
  readonly guarantee: string;
  /** Null if dtest does not know it, as for most system files. */
  readonly durability: Durability | null;
  /** The number of nodes in each role. Absent if it has no roles. */
  readonly roles?: Readonly<Record<string, number>>;
}

/** One configuration: a combination of the values of all varied parameters. */
export interface BenchCell {
  /** A readable id that is unique in the benchmark, such as `raft n3 c64 r0.5 v16`. */
  readonly id: string;
  /** The label in charts: the system's name, and any settings that differ between cells. */
  readonly subject: string;
  readonly system: string;
  readonly settings: Settings;
  readonly world: WorldName;
  readonly nodes: number;
  readonly load: Load;
  readonly mix: Mix;
  readonly keys: KeyChoice;
  readonly valueBytes: number;
  /** The kind of fault injected in the middle of each round, or null for a steady state. */
  readonly fault: string | null;
  /** From `--rtt` or `--regions`. Absent if no delay is added, as with `--rtt 0`. */
  readonly geography?: Geography;
}

/**
 * `closed`: each client sends its next operation when the previous one completes. `open`:
 * operations are due at times that do not depend on responses, and queue if all clients are busy.
 */
export type Load =
  | { readonly kind: 'closed'; readonly clients: number }
  | {
      readonly kind: 'open';
      readonly clients: number;
      /** Operations per second, over all clients. */
      readonly rate: number;
      readonly arrivals: 'poisson' | 'constant';
    };

/** The proportion of each kind of operation: `read`, `write`, `insert`, `scan`, `modify`. */
export interface Mix {
  /** `r0.5`, `ycsb-a`. */
  readonly name: string;
  readonly shares: Readonly<Record<string, number>>;
}

export interface KeyChoice {
  readonly distribution: 'uniform' | 'zipf' | 'hotspot' | 'latest' | 'exponential';
  /** The initial number of keys. */
  readonly count: number;
}

/** One measurement of one cell. Times count from the round's start, before the warm-up. */
export interface BenchRound {
  readonly cell: string;
  /** From 1. */
  readonly round: number;
  readonly startedAt: string;
  readonly warmUpMs: number;
  /**
   * The length of the measured interval, which follows the warm-up. It counts the operations that
   * completed in it.
   */
  readonly measuredMs: number;
  readonly counts: { readonly ok: number; readonly fail: number; readonly info: number };
  /** The reasons for `fail` and `info`. Absent if not recorded. */
  readonly reasons?: Reasons;
  /** Due, but not sent when the round ended. 0 in a closed loop. */
  readonly unissued: number;
  /**
   * The latencies of successful operations by kind, in microseconds from the time each was due.
   * Encoded as compressed HdrHistogram V2 in base64.
   */
  readonly latencies: Readonly<Record<string, string>>;
  /**
   * Like `latencies`, of the operations that were in flight at the end of the interval and then
   * succeeded. Without them, a stall at the end would lower the latencies. Absent if there are none.
   */
  readonly lateLatencies?: Readonly<Record<string, string>>;
  /**
   * Like `latencies`, of the operations that timed out in the interval or after it, each with at
   * least the timeout. Absent if there are none.
   */
  readonly timeouts?: Readonly<Record<string, string>>;
  /**
   * Like `timeouts`, of those that were reported before the client's own timeout, as with the status 504.
   * They count only for the figures that they raise. Absent if there are none.
   */
  readonly earlyTimeouts?: Readonly<Record<string, string>>;
  /** Windows of equal length, including the warm-up. */
  readonly windows: readonly BenchWindow[];
  readonly windowMs: number;
  readonly generator: GeneratorHealth;
  /** Costs per successful operation, from the nodes' counters. Null if the nodes have none. */
  readonly costs: OperationCosts | null;
  /**
   * The CPU time of all nodes per successful operation, in microseconds, as the operating system
   * counts it. Null if the world cannot measure it or a node restarted. Absent if not recorded.
   */
  readonly serverCpuPerOperationUs?: number | null;
  /** The fraction of that CPU time that the busiest node used, if it was measured. */
  readonly busiestNodeCpuShare?: number;
  /** Present if the system did not store strings, so that keys and values were small integers. */
  readonly hasIntegerValues?: true;
  /** Present if the cell has a `geography`. */
  readonly network?: RoundNetwork;
  /** In order of injection. */
  readonly faults: readonly FaultCost[];
  /** The verdict on the round's history, with its reason. */
  readonly verdict: {
    readonly valid: Validity;
    readonly reason: string;
    /** What the processes and logs of the nodes showed. Absent if there is nothing. */
    readonly findings?: readonly RoundFinding[];
    /**
     * Set in a valid round of a system with a weaker guarantee whose history was not linearizable.
     */
    readonly isLinearizable?: false;
  };
}

/** The distances that a round achieved, and its results by the place of the clients. */
export interface RoundNetwork {
  /** From each node to the next: the requested round trip, and the median of probes under load. */
  readonly roundTrips: readonly MeasuredRoundTrip[];
  /** Why dtest's delay mechanism distorted the results, or null if it did not. */
  readonly limitedBy: string | null;
  /** The nodes that led at the start or at the end of the load. Empty if none reported that. */
  readonly leaders: readonly { readonly node: NodeId; readonly region: string }[];
  /** With `--rtt`, each node is a region that is named after it. */
  readonly clientRegions: readonly ClientRegion[];
}

/** The part of a round's results that belongs to the clients of one region. */
export interface ClientRegion extends Pick<
  BenchRound,
  'counts' | 'latencies' | 'lateLatencies' | 'timeouts' | 'earlyTimeouts'
> {
  readonly region: string;
}

/** A round without measurements, for example because its cluster did not start. */
export interface FailedRound {
  readonly cell: string;
  /** From 1. */
  readonly round: number;
  readonly startedAt: string;
  /** The reason, as a sentence. */
  readonly why: string;
}

export interface BenchWindow {
  readonly atMs: number;
  readonly ok: number;
  /** Operations that ended as `fail` or `info`, excluding mismatches. */
  readonly errors: number;
  /** Over the successful operations that completed in the window; 0 if there are none. */
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** Over its successes and timeouts. Absent if no operation timed out in the window. */
  readonly p99WithTimeoutsMs?: number;
}

/**
 * The load on the load generator. If it is saturated, the results measure it and not the system.
 */
export interface GeneratorHealth {
  readonly threads: number;
  /** CPU utilization per generator thread; 1 is a full core. */
  readonly cpuShare: number;
  /** CPU time of the generator per operation, in microseconds. */
  readonly cpuPerOperationUs: number;
  /** The 99th percentile of the worst thread. */
  readonly eventLoopDelayP99Ms: number;
  /** The fraction of time that the busiest thread was working or waiting for a core. */
  readonly busyShare: number;
  /**
   * The 99th percentile of the delay with which open-loop operations started although a client was
   * free. It is part of their latency. 0 in a closed loop.
   */
  readonly lateP99Ms: number;
  /** Why the generator limited the results, or null if it did not. */
  readonly limitedBy: string | null;
}

/** Costs per successful operation, summed over all nodes. */
export interface OperationCosts {
  readonly messages: number;
  readonly bytes: number;
  readonly fsyncs: number;
  /** In the whole round. */
  readonly elections: number;
}

/** The impact of one fault on a benchmark round. */
export interface FaultCost {
  readonly kind: string;
  readonly summary: string;
  readonly targets: readonly NodeId[];
  /**
   * When the fault became active and when it was healed, in milliseconds from the round's start.
   */
  readonly beginMs: number;
  readonly endMs: number;
  /** The longest interval without a success after the fault began. */
  readonly withoutServiceMs: number;
  /**
   * The time from its beginning until throughput returned to 90 % of its earlier value; null if it
   * never did.
   */
  readonly recoveredAfterMs: number | null;
  /** Operations that ended as `fail` or `info` during that time, excluding mismatches. */
  readonly errors: number;
}

/** The highest rate at which a system met a service-level objective. */
export interface ObjectiveFound {
  /** The other varied parameters, such as `n3 r0.5 v16`. Absent if not recorded. */
  readonly conditions?: string;
  readonly subject: string;
  /** As the user wrote it: `p99<20ms`. */
  readonly objective: string;
  /** Operations per second; null if even the lowest rate missed the objective. */
  readonly rate: number | null;
  /** Every rate that was tried, in order. A rate that misses the objective is tried twice. */
  readonly tried: readonly {
    readonly rate: number;
    readonly measuredMs: number;
    readonly met: boolean;
    /**
     * Why the objective was missed despite a good measurement. Absent if the measurement decides.
     */
    readonly why?: string;
  }[];
}
