// Whatever looks wrong in a run is an observation. The code that makes one only states facts, and
// `judge.ts` alone decides what they mean. `findings.ts` then carries the result to the verdict.

import type { Nemesis } from '../../core/faults/nemesis.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { Plan } from '../../core/run/run.ts';
import type { System } from '../../core/system/system.ts';
import type { FaultWindow } from '../faults/fault-windows.ts';
import type { Gap } from '../verdict/incarnation-spans.ts';
import type { FindingDescription } from '../../core/verdict/finding.ts';
import type { NodeExit } from '../../core/cluster/incarnation.ts';
import type { NodePlan } from '../../core/cluster/world-traits.ts';

/** Where the user declares what is expected of the system. */
export interface Declarations {
  readonly plan: NodePlan &
    Pick<Plan, 'settings' | 'expectedExits' | 'logViolations' | 'watchedLines'>;
  readonly system: Pick<System, 'traits' | 'constraints' | 'readSourceLine'>;
}

/** The declarations, and the faults that really occurred. */
export interface Circumstances extends Declarations {
  readonly nemeses: ReadonlyMap<string, Pick<Nemesis, 'effects' | 'requires' | 'evidence'>>;
  readonly windows: readonly FaultWindow[];
}

export type Observation =
  | { readonly kind: 'anomaly' }
  | { readonly kind: 'incomplete-check' }
  /** A cas failed although its key had the expected value, with a response that has two meanings. */
  | { readonly kind: 'false-mismatch' }
  | { readonly kind: 'unparsed-read' }
  /** A simulated process did not end after SIGTERM, although nothing was in its way. */
  | { readonly kind: 'endless-shutdown' }
  /** A simulated protocol threw. */
  | { readonly kind: 'exception'; readonly atNs: number }
  | ServiceFailure
  | ProcessFailure
  | TwoLeaders
  | Divergence
  | Outage
  | PossibleConsequence
  /** A failure in a cluster that never passed the baseline, and whose nodes had met these gaps. */
  | { readonly kind: 'failed-start'; readonly gaps: readonly string[] };

/** A service that is not a node has failed, or has ended during the test. */
export interface ServiceFailure {
  readonly kind: 'service-exit';
  readonly code: number;
  readonly atNs: number;
  readonly isOptional: boolean;
}

/** When something happened, as exactly as dtest knows. The limits are infinite if it knows nothing. */
export interface Occurrence {
  readonly earliestNs: number;
  readonly latestNs: number;
}

/** A process ended without being killed, or logged a failed assertion or an error that it did not handle. */
export interface ProcessFailure extends Occurrence {
  readonly kind: 'crash' | 'logged-failure';
  readonly node: NodeId;
  readonly code?: number | null;
  readonly signal?: string | null;
  /** The line, or the lines that belong to the crash. */
  readonly lines: readonly string[];
  /**
   * - `defect`: a memory fault or a runtime error, which no program chooses.
   * - `abort`: an abort, an exception or a failed assertion. It is deliberate, or a defect that dtest does not know.
   * - `exit`: an exit code, or a signal from outside.
   */
  readonly manner: 'defect' | 'abort' | 'exit';
  /** Whether its last message, or a cause in it, names an error of the disk, such as EIO. */
  readonly namesDiskError?: boolean;
  /** Whether a line just before names such an error, and may be the beginning of that message. */
  readonly followsDiskError?: boolean;
  /** Whether dtest had asked the process to stop. */
  readonly wasStopping?: boolean | undefined;
  /** Whether it was a child of the node's process. */
  readonly isChild?: boolean | undefined;
  /** When the node's process started. If several may have failed, this is the last of them. */
  readonly startNs?: number | undefined;
  /** An earlier call of this process that a fault had made fail. Only the simulator sees calls. */
  readonly failedCall?: string | undefined;
  /** What the process did between that call and its end, if anything. */
  readonly workAfterFailedCall?: NodeExit['workAfterFailedCall'];
  /** See `NodeExit.interference`. */
  readonly interference?: string | undefined;
  /** The gaps of the simulator that this process had met. */
  readonly gaps?: readonly Gap[] | undefined;
  /** What was in the way, if the process failed at its start, as a clause. */
  readonly startObstacle?: string | undefined;
  /** Whether it had responded, and then panicked or aborted. A program rarely refuses to start in that way. */
  readonly hasPanickedInService?: boolean;
  /** Whether it failed at its start, and the command ended without trying again. */
  readonly wasNotRetried?: boolean | undefined;
}

/** Two reports of the nodes that cannot both be true. */
interface Contradiction {
  readonly atNs: number;
  /** Whether a node had restarted by then, in a system that stores no data. */
  readonly wasMemoryLost?: boolean;
  /** An event which shows that one part of the reports lags behind another, as a clause. */
  readonly signOfLag?: string | undefined;
}

export interface TwoLeaders extends Contradiction {
  readonly kind: 'two-leaders';
  /** Whether an update was acknowledged in the term after both nodes had claimed it. */
  readonly hasCommitted: boolean;
  /** Whether neither claim can be a role that is left over from an earlier term. */
  readonly areClaimsNew: boolean;
}

export interface Divergence extends Contradiction {
  readonly kind: 'diverged-replicas';
  /** Whether both nodes kept their hashes while the healed cluster was idle. */
  readonly isLasting: boolean;
}

/** Before any fault, or after all were healed, the cluster or some of its nodes did not serve or catch up. */
export type Outage = UnendedOutage | LateRecovery | IdleLag | IsolatedLeader | OutageAfterDiskError;

/** `node` if the rest of the cluster served. */
export type OutageScope = 'cluster' | 'node';

/** An outage that was still there when dtest stopped waiting. */
export type UnendedOutage = OutageOccasion & Unended;

interface Unended extends ProcessEvidence {
  readonly kind: 'outage';
  readonly scope: OutageScope;
  /**
   * - `outlasted`: it outlasted the time that the cluster had, in virtual time, where no machine is slow.
   * - `inconclusive`: the nodes are real, or the wait or the failed attempts were too short to rule out chance.
   * - `cut-short`: dtest gave up waiting, because the run was invalid already.
   */
  readonly wait: 'outlasted' | 'inconclusive' | 'cut-short';
}

/** What the running processes show about an outage. */
interface ProcessEvidence {
  /** Whether threads wait for a lock that is never released. */
  readonly isDeadlock?: boolean;
  /** The gaps of the simulator that the latest processes of the nodes have met. */
  readonly gaps?: readonly Gap[];
}

/** When dtest waited in vain, with what is known only on that occasion. */
export type OutageOccasion = Standstill | AfterHealing | AfterStop | AfterHandover;

/** It began before any fault, so none was injected. */
interface Standstill {
  readonly form: 'standstill';
}

interface AfterHealing {
  readonly form: 'after-healing';
  /** When a node was first seen to be down although no fault was active, if it never came back. */
  readonly sinceNs?: number;
}

/** The recovery check had stopped one node. */
interface AfterStop {
  readonly form: 'after-stop';
  /** Whether it is unknown that the system is meant to serve then. */
  readonly isFailoverUnclear: boolean;
  /** Whether the cluster served without that node when dtest stopped it again, after a rest. */
  readonly hasSurvivedLaterStop?: boolean;
}

/** A minority was still cut off. */
interface AfterHandover {
  readonly form: 'after-handover';
  /** Whether the majority served once dtest had restarted it, which shows that it needs no other node. */
  readonly hasServedAfterRestart: boolean;
}

/** An outage that has ended, but only after the time that the system declares. */
export interface LateRecovery {
  readonly kind: 'outage';
  readonly form: 'late-recovery';
  readonly scope: OutageScope;
  readonly isSimulated: boolean;
  /** Whether the limit is the system's own `recoveryTimeoutMs`. */
  readonly isDeclared: boolean;
  /** A call that a fault had made fail in a process that still runs. */
  readonly failedCall?: string | undefined;
}

/** The lag of an idle replica, which further updates have ended. */
interface IdleLag {
  readonly kind: 'outage';
  readonly form: 'idle-lag';
}

/** A cluster that replaces a killed leader did not replace one that was cut off. */
interface IsolatedLeader {
  readonly kind: 'outage';
  readonly form: 'isolated-leader';
}

/** The cluster did not recover while a process ran in which a fault had made a call fail. */
export interface OutageAfterDiskError extends ProcessEvidence {
  readonly kind: 'outage';
  readonly form: 'after-disk-error';
  readonly failedCall: string;
  readonly responses: ResponsesAfterDiskError;
  /** False if the process was left running, so that it is unknown what a restart would do. */
  readonly wasRestarted: boolean;
}

/**
 * - `errors`: the process refuses requests at once, with an error that is new.
 * - `hangs`: some kind of request gets no response, or only a late error.
 * - `as-usual`: it responds as before the failed call.
 */
export type ResponsesAfterDiskError = 'errors' | 'hangs' | 'as-usual';

/** An outage that has yet to be judged, with what its finding will say. */
export interface ObservedOutage extends Omit<FindingDescription, 'kind'> {
  readonly seen: Outage;
}

/** Whether a cluster has stopped serving before any fault, which ends its run. */
export function isAtStandstill({
  outages = [],
}: {
  readonly outages?: readonly ObservedOutage[] | undefined;
}): boolean {
  return outages.some(({ seen }) => seen.form === 'standstill');
}

/** A violation in a run in which a node crashed, possibly because of a gap in the simulator. */
export interface PossibleConsequence {
  readonly kind: 'possible-consequence';
  /** By when the violation was complete. Infinity if that is unknown. */
  readonly latestNs: number;
  readonly crashNs: number;
}
