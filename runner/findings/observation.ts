// Whatever looks wrong in a run is an observation. The code that makes one only states facts, and
// `judge.ts` alone decides what they mean. `findings.ts` then carries the result to the verdict.

import type { Nemesis } from '../../core/faults/nemesis.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { Plan } from '../../core/run/run.ts';
import type { System } from '../../core/system/system.ts';
import type { RunFinding } from '../../core/verdict/finding.ts';
import type { FaultWindow } from '../faults/fault-windows.ts';

/** Where the user declares what is expected of the system. */
export interface Declarations {
  readonly plan: Pick<Plan, 'settings' | 'expectedExits' | 'logViolations' | 'hasOpaqueNodes'>;
  readonly system: Pick<System, 'traits' | 'constraints'>;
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
  /** A simulated protocol threw. */
  | { readonly kind: 'exception' }
  | ProcessFailure
  | TwoLeaders
  | Divergence
  | Outage
  | FindingWithGaps;

/** A process exited by itself, or logged a failed assertion or an error that it did not handle. */
export interface ProcessFailure {
  readonly kind: 'crash' | 'logged-failure';
  readonly node: NodeId;
  /** Null if only the log shows the failure. */
  readonly atNs: number | null;
  readonly code?: number | null;
  readonly signal?: string | null;
  readonly lines: readonly string[];
  /** When the process started, if that is known. */
  readonly startNs?: number | undefined;
  /** A call of this process that a fault had made fail. Only the simulator sees calls. */
  readonly failedCall?: string | undefined;
  /** What was in the way, if the process failed at its start, as a clause. */
  readonly startObstacle?: string | undefined;
  /** Whether it had responded, and then panicked. A program rarely refuses to start in that way. */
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

/** After all faults were healed, the cluster or some of its nodes did not serve or catch up. */
export interface Outage {
  readonly kind: 'outage';
  /** `node` if the rest of the cluster served. */
  readonly scope: 'cluster' | 'node';
  /** Whether it outlasted the whole wait in virtual time, where no machine is slow. */
  readonly isLasting: boolean;
  /** Whether threads wait for a lock that is never released. */
  readonly isDeadlock?: boolean;
  /** A call that a fault had made fail in a process that still runs. */
  readonly failedCall?: string | undefined;
  /** Whether that process was left running, so that it is unknown what a restart would do. */
  readonly wasNotRestarted?: boolean;
  /** Whether it was the lag of an idle replica, which further updates have ended. */
  readonly hasEndedWithUpdates?: boolean;
}

/** A finding of a simulated program, with the simulator's gaps, which are known only after the run. */
export interface FindingWithGaps {
  readonly kind: 'finding-with-gaps';
  readonly finding: RunFinding;
  /** The unsupported features that the finding's node used, or all nodes if it names none. */
  readonly gaps: string | undefined;
  /** Whether the workload began. */
  readonly hasStarted: boolean;
  /** Whether any node that has met a gap has crashed without an excuse. */
  readonly hasCrashAfterGap: boolean;
}
