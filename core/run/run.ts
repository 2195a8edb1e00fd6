import type { ApiScript } from '../api/script.ts';
import type { Exposure } from '../faults/fault-class.ts';
import type { WorldName } from '../cluster/cluster.ts';
import type { SimulatedEnvironment } from '../simulation/environment.ts';
import type { Reasons } from '../history/errors.ts';
import type { Op } from '../history/event.ts';
import type { Upgrade } from '../faults/fault-needs.ts';
import type { Geography } from '../cluster/geography.ts';
import type { History } from '../history/history.ts';
import type { Json, JsonObject } from '../json.ts';
import type { Intensity } from '../faults/nemesis.ts';
import type { NodeId } from '../cluster/node-id.ts';
import type { FaultAim, FaultOrigin, FaultTrigger } from '../faults/planned-fault.ts';
import type { Role } from '../system/roles.ts';
import type { Settings } from '../options/settings.ts';
import type { SourceFile } from '../system/system.ts';
import type { Validity, Verdict } from '../verdict/verdict.ts';
import type { Cause } from '../verdict/cause.ts';
import type { Witness } from '../verdict/witness.ts';
import type { PlannedCheckerOptions } from '../workload/workload.ts';
import type { RecordEntry } from '../verdict/obligations.ts';
import type { RunFinding } from '../verdict/finding.ts';
import type { LongestRecovery, Waiver } from '../verdict/waiver.ts';

/** Everything that determines a run, as saved in `test.json`. */
export interface Plan {
  readonly workload: string;
  readonly system: string;
  /**
   * The user's file that defines the system. Absent for bundled systems and those passed as values.
   */
  readonly systemFile?: SourceFile;
  readonly settings: Settings;
  readonly world: WorldName;
  /** The simulator runs this system's nodes as whole programs, and cannot inspect them. */
  readonly hasOpaqueNodes?: true;
  /** How long a simulated program took to replace a leader, up to 10 s. Absent if it was not seen to. */
  readonly electionMs?: number;
  /** Present if that took longer, or did not happen. */
  readonly measuredFailover?: MeasuredFailover;
  /** When dtest measured a simulated program, its keys were unused. The run then checks only a few. */
  readonly hasUnusedKeys?: true;
  /** The hash of the program that dtest built from the system's `go`. */
  readonly programSha256?: string;
  readonly nodes: number;
  /** The roles of the nodes. Absent if the system declares none. */
  readonly roles?: readonly Role[];
  /** From `--rtt` or `--regions`. Absent if no delay is added. */
  readonly geography?: Geography | undefined;
  /** The number of clients. */
  readonly concurrency: number;
  /**
   * How many of them, counted from the last, only read what others have just written. Their reads
   * are checked, but are no part of latency and throughput. Default: none.
   */
  readonly echoClients?: number | undefined;
  /** Operations per second in an open loop; 0 means a closed loop. */
  readonly rate: number;
  /** The duration of the main phase. */
  readonly timeMs: number;
  /** Ends the main phase after this many operations; 0 means no limit. */
  readonly ops: number;
  /** The number of keys in use at a time. */
  readonly keys: number;
  /** The number of operations on a key before a new key replaces it. */
  readonly opsPerKey: number;
  /** The sizes of the texts that clients send in place of numbers, in bytes. Default: only numbers. */
  readonly valueSizes?: readonly number[];
  /** The fraction of operations that are reads. */
  readonly readRatio: number;
  /** The client timeout. */
  readonly timeoutMs: number;
  /**
   * The policy or program of a load balancer between clients and nodes. Default: direct
   * connections.
   */
  readonly viaBalancer?: string;
  /** The faults as `--nemesis` names them: `partition`, `kill:leader`, `reset:web/db`. */
  readonly nemesis: readonly string[];
  /** The mean time between the starts of two faults. */
  readonly nemesisIntervalMs: number;
  /** The user's fault schedule. Absent if the seed determines the faults. */
  readonly nemesisFile?: string;
  /** The fault schedule as JSON, if it was given as a value. */
  readonly nemesisSchedule?: string;
  /** The intensity of faults for which the schedule sets none. Default: random for each fault. */
  readonly nemesisIntensity?: Intensity;
  /** The second version, for the fault `upgrade`. */
  readonly upgrade?: Upgrade;
  readonly seed: number;
  readonly faults: readonly PlannedFault[];
  /** The node that stands for the leader in a schedule. If another node leads, the clients move with it. */
  readonly clientLeader?: NodeId;
  /** After the main phase, all nodes are killed and restarted if they store data. */
  readonly fullRestart?: true;
  /** How long the recovery check runs the workload to measure the system without faults. Absent if it does not. */
  readonly quietMs?: number;
  /** Options of the workload's checker, as `check` takes them; absent if the defaults apply. */
  readonly checkerOptions?: PlannedCheckerOptions;
  /** The checker options whose defaults neither the user nor the system has promised. What depends on one is a doubt. */
  readonly undeclared?: readonly string[];
  /** Whether a cas that definitely reports a mismatch is checked as a read, unless `--failed-cas` is given. Default: false. */
  readonly checksMismatches?: boolean;
  /** Performance limits, such as `p99<50ms`. */
  readonly thresholds: readonly string[];
  /** The values of `--expected-exit`; absent if there are none. */
  readonly expectedExits?: readonly string[];
  /** The values of `--log-violation`; absent if there are none. */
  readonly logViolations?: readonly string[];
  /** The log lines that bug files name. The results say which of them occurred, and the run is the same without them. */
  readonly watchedLines?: readonly string[];
  /** Set if a bug file names a data race. The results then say whether a detector was missing, and the run is the same without it. */
  readonly watchesRaces?: true;
  /** Whether the run ends at the first violation. Default: false. */
  readonly failFast?: boolean;
  /** Whether the workload ends soon after a violation that nothing later can excuse. Default: false. */
  readonly stopsEarly?: boolean;
  /** Present in a simulated run that an experiment has shortened. No flag can express it. */
  readonly cut?: RunCut | undefined;
  /** Default: `safety`. */
  readonly mode?: Mode;
  /**
   * Disables the simulator's invariants, so that only what clients and observers see is checked.
   */
  readonly invariants?: 'off';
  /** How the simulated network, disks and clocks behave; absent in other worlds. */
  readonly conditions?: SimulatedEnvironment;
  /**
   * The clients' operations, if the plan fixes them, as for a replay or a shrunk run. Otherwise the
   * workload generates them. They are saved separately, in `operations.jsonl`.
   */
  readonly operations?: readonly PlannedOperation[];
  /** @internal The requests and faults of a procedure that has no clients, if the plan fixes them. */
  readonly script?: ApiScript;
}

/** How a run of an experiment differs from its seed. */
export type RunCut = Readonly<{
  /** After this many acts, the faults do nothing more. */
  maxActs: number;
  /** When the workload ends and the final checks begin, on the run's clock. Default: as planned. */
  workloadEndNs?: number | undefined;
}>;

/**
 * `safety`: faults may affect any node, no result may be wrong, and the cluster must recover after
 * healing. `liveness`: faults never affect a majority, which must keep making progress.
 */
export type Mode = 'safety' | 'liveness';

/** An operation that the plan fixes, with its client and its earliest start time. */
export interface PlannedOperation extends Op {
  readonly worker: number;
  /** From the run's start. */
  readonly atNs: number;
  /** The step of the recovery check in which it is sent. Absent in the main phase. */
  readonly stage?: 'resume' | 'restart';
}

/** A fault of a plan, as it is saved. It is exact (see `isExact`), or its targets are chosen when it begins. */
export interface PlannedFault extends FaultAim, FaultTrigger, FaultOrigin {}

/** The effect that one kind of fault had on the run. */
export interface FaultEffect {
  readonly fault: string;
  readonly injected: number;
  readonly failed: number;
  /** The number of injections that had an effect. */
  readonly effective: number;
  /** The acknowledged writes that its effective injections put at risk. Only for faults on storage. */
  readonly writesAtRisk?: number;
  /** What changed: errors, slower operations, leader or term changes, dropped packets. */
  readonly effects: JsonObject;
  /** Why no fault of this kind counts as effective, if a specific reason is known. */
  readonly whyNoEffect?: string;
}

/** What a run exercised, and what it did not. A valid verdict holds only for this. */
export interface Exercised {
  /** How often another node took over as leader or as the node that acknowledges writes. */
  readonly failovers: number;
  /** How failovers were observed; absent if the run offered no way to observe them. */
  readonly failoverEvidence?: 'leader-reports' | 'acknowledged-writes';
  /** How often dtest started a node again. */
  readonly restarts: number;
  /** How often the kubelet restarted a container of a node. Absent outside Kubernetes. */
  readonly kubeletRestarts?: number;
  /** Exits and crashes that a fault explains, or that were declared as expected. */
  readonly expectedExits: number;
  /** Successful operations of the whole run, by kind. */
  readonly operations: Readonly<Record<string, number>>;
  /** The same operations, by the node that responded. */
  readonly nodes: Readonly<Record<NodeId, number>>;
  /** The nodes that were sent reads or writes and served none. */
  readonly idleNodes: readonly IdleNode[];
  /** What the run was asked to do, with the evidence for each. */
  readonly obligations: readonly RecordEntry[];
  /** One phrase for each open obligation, with the reason in parentheses. */
  readonly notTried: readonly string[];
  /** The longest recovery after the faults. Absent without faults, and if the cluster did not recover. */
  readonly longestRecovery?: LongestRecovery;
  /** The demands that the run did not make. Absent if there are none. */
  readonly waived?: readonly Waiver[];
}

/** How a simulated program failed to replace an isolated leader in time, when dtest measured it. */
export type MeasuredFailover =
  | { readonly outcome: 'slow'; readonly afterMs: number }
  /** It replaced a killed leader, or none at all. */
  | { readonly outcome: 'only-if-killed' | 'none' };

export interface IdleNode {
  readonly node: NodeId;
  readonly unserved: readonly ('reads' | 'writes')[];
  /** The most common error of the first kind in `unserved`. */
  readonly error: string;
}

/** A threshold such as `p99<50ms`, with what was measured. */
export interface ThresholdResult {
  readonly text: string;
  readonly measured: number;
  /** Present if the measured latency falls among the timeouts, so that the true one is higher. */
  readonly isLowerBound?: true;
  readonly met: boolean;
  /** Why the threshold was missed despite a good measurement. Absent if the measurement decides. */
  readonly why?: string;
}

/** The metrics of the operations in some time. Times are in milliseconds. */
interface LoadStats {
  readonly durationMs: number;
  readonly counts: { readonly ok: number; readonly fail: number; readonly info: number };
  /** The reasons for `fail` and `info`. Absent if not recorded. */
  readonly reasons?: Reasons;
  /** Due in the main phase of an open loop, but never sent: every client was busy to the end. */
  readonly unissued: number;
  readonly byOp: Readonly<Record<string, OpStats>>;
  /** Successful operations per second during the main phase. */
  readonly throughput: number;
  /** Of successful operations, from the time at which each was due. */
  readonly latencyMs: LatencyStats;
  /** Of successful operations, from the time at which each was sent. Absent in a closed loop. */
  readonly serviceTimeMs?: LatencyStats;
  /** Present if operations timed out. Thresholds, comparisons and reports then use these times. */
  readonly withTimeouts?: TimesWithTimeouts;
  /** Of all operations that were sent: how long after their due time. Absent in a closed loop. */
  readonly scheduleDelayMs?: LatencyStats;
}

/** The metrics of a run's whole main phase. Times are in milliseconds. */
export interface RunStats extends LoadStats {
  /** How long clients sent requests. `durationMs` adds the wait for the last of them. Absent if not recorded. */
  readonly loadMs?: number;
  /** The number of messages between nodes, if the world can count them. */
  readonly messages?: number;
  /** The number of requests that each node served, if requests are balanced and counted. */
  readonly shares?: Readonly<Record<NodeId, number>>;
  /** In-doubt transactions of two-phase commit, if the system counts them. */
  readonly inDoubt?: InDoubt;
  /** The parts of the main phase. Absent if not recorded, as in an aborted run. */
  readonly periods?: Periods;
}

/** Separates the time in which a run measures the system from the time in which it does not. */
export interface Periods {
  readonly warmUpMs: number;
  /** When dtest held clients back, and in an open loop until they had caught up. */
  readonly holds: readonly TimeRange[];
  /** From the warm-up to the first fault or, if that came too early, a part of the recovery check. Absent without either. */
  readonly withoutFaults?: PeriodStats;
  /** From the first fault to the end of the main phase, except for the holds. */
  readonly underFaults?: PeriodStats;
}

/** The metrics of the operations that completed in a period, except those that a hold delayed. */
export interface PeriodStats extends LoadStats {
  readonly ranges: readonly TimeRange[];
  /**
   * The longest time in which no operation completed without an error or, with an eventual guarantee,
   * no new update became visible. Its duration excludes holds.
   */
  readonly longestGap: TimeRange & { readonly durationMs: number };
}

/** Times since the run's start. */
export interface TimeRange {
  readonly fromMs: number;
  readonly toMs: number;
}

/** The prepared parts of transactions whose coordinator did not report the decision in time. */
export interface InDoubt {
  readonly parts: number;
  /** How long they kept keys locked: in total, and at most. */
  readonly lockedMs: number;
  readonly longestMs: number;
}

export interface OpStats {
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  readonly reasons?: Reasons;
  readonly latencyMs: LatencyStats;
  readonly serviceTimeMs?: LatencyStats;
  readonly withTimeouts?: TimesWithTimeouts;
}

/** The times of the operations that succeeded or timed out. A timeout counts as the time that its client waited. */
export interface TimesWithTimeouts {
  readonly latencyMs: LatencyStats;
  /** Absent in a closed loop. */
  readonly serviceTimeMs?: LatencyStats;
}

export interface LatencyStats {
  readonly p50: number;
  readonly p90: number;
  readonly p99: number;
  readonly p999: number;
  readonly max: number;
  readonly mean: number;
  /** The shortest timeout among the times, if any. A percentile from here on is only a lower bound. */
  readonly lowerBoundFrom?: number;
}

/** Something that a node did, which does not affect the verdict but may be a bug. */
export interface RunWarning {
  /** @internal @hidden The same for all warnings of one kind. Default: `summary`. */
  readonly signature?: string;
  readonly summary: string;
  /** The lines of the node's log that show it. */
  readonly log: readonly string[];
  /** Set if a mistake in the system file is the cause, so that every run would have it. */
  readonly concernsSystemFile?: true;
}

/** The result of a run, as saved in `results.json`. */
export interface Results {
  /** `valid`, `invalid` or `unknown`. */
  readonly valid: Validity;
  /** One sentence: the reason for the verdict. */
  readonly reason: string;
  /** The result of each checker, in `parts`. */
  readonly verdict: Verdict;
  /** The violation that `reason` describes. Present if a saved run is invalid. */
  readonly witness?: Witness;
  /** One for each distinct violation, the earliest first. Absent unless the run is invalid, and if not recorded. */
  readonly causes?: readonly Cause[];
  /** What decides which bug files apply. Absent without a violation or a doubt, and if not recorded. */
  readonly exposure?: Exposure;
  /** For each kind of fault, how many were injected and how many had an effect. */
  readonly faults: readonly FaultEffect[];
  /** What the run has exercised, and what it has not tried. Absent if not recorded. */
  readonly exercised?: Exercised;
  /** Everything that looked wrong, with violations first. Absent if there is nothing. */
  readonly findings?: readonly RunFinding[];
  /** Handled errors in the logs, and the excused findings as text. Absent if there are none. */
  readonly warnings?: readonly RunWarning[];
  /** The counts, the throughput and the latencies of the operations. */
  readonly stats: RunStats;
  /** Each threshold, and whether the run met it. */
  readonly thresholds: readonly ThresholdResult[];
  /** The exit code of the run. */
  readonly exitCode: number;
  /** The run was killed or failed before its verdict, and `report` derived this from its history. */
  readonly isAborted?: true;
}

/** A finished run, as checkers and reporters see it. */
export interface Run {
  readonly name: string;
  /** The run's directory, as a path that the user can type. */
  readonly path: string;
  /** The directory with the nodes' data after an invalid run. It is not saved with the run. */
  readonly dataPath?: string;
  readonly startedAt: string;
  readonly plan: Plan;
  /** Versions, machine, image digests, fault mechanisms and similar details. */
  readonly facts: Readonly<Record<string, Json>>;
  readonly history: History;
  readonly results: Results;
  /** The command that reproduces it. */
  readonly command: string;
}
