import type { NodeId } from '../cluster/node-id.ts';
import type { StackFrame } from '../simulation/stacks.ts';
import type { DetectorReport } from './detector-report.ts';
import type { Evidence } from './evidence.ts';

/**
 * What a finding means. A violation makes a run invalid, and a doubt makes it unknown. An excused
 * finding is reported, and does not change the verdict.
 */
export type Judgment =
  | { readonly status: 'violation' }
  | {
      readonly status: 'doubt';
      /** The declaration or the flag that would decide it. Absent if the summary says that. */
      readonly remedy?: string;
    }
  | {
      readonly status: 'excused';
      /** The event that explains it, as a clause. */
      readonly excuse: string;
      /** @internal @hidden The same for all excuses of one kind. Default: `excuse`. */
      readonly excuseSignature?: string;
    };

/** What was seen. An `anomaly` is proven by a checker, an invariant or one of the user's patterns. */
export type FindingKind =
  | 'anomaly'
  | 'crash'
  | 'logged-failure'
  | 'two-leaders'
  | 'diverged-replicas'
  | 'outage'
  | 'false-mismatch'
  /** A successful read whose result is no value. */
  | 'unparsed-read'
  | 'incomplete-check';

/** What a finding says, apart from its meaning. */
export interface FindingDescription {
  readonly kind: FindingKind;
  /** The same for all findings of one kind, whatever their nodes, values and times. A run has one finding for each. */
  readonly signature: string;
  /** Set for a crash whose signature has neither a message nor a function. */
  readonly isUnnamed?: true;
  /** For a crash that only its stack could name, but that has none: its signal, such as `a segmentation fault`. */
  readonly unreadSignal?: string;
  /** One sentence without a full stop, with nodes, values and times. */
  readonly summary: string;
  /** The sentence of a verdict that is about it, if that says more. */
  readonly headline?: string;
  readonly node?: NodeId;
  /** The time by which it had happened, in nanoseconds of the run's clock. Absent if that is unknown. */
  readonly atNs?: number;
  /** The log lines that show it. */
  readonly log?: readonly string[];
  /** The stack of the thread that crashed, innermost call first. Only simulated native programs have one. */
  readonly stack?: readonly StackFrame[];
  /** Set if a detector has ended a process whose data is only in memory. Later wrong results follow from that. */
  readonly hasLostData?: true;
  /** Present if a race detector or a sanitizer has reported it. */
  readonly report?: DetectorReport;
  /** Present for a deadlock, if the simulator knows which thread holds the lock. */
  readonly lockHolder?: LockHolder;
  /** How often it occurred in the run. Default: 1. */
  readonly count?: number;
  /** Present if the cluster stopped serving before any fault. */
  readonly standstill?: StandstillEvidence;
}

/** The thread that holds the lock at which a node hangs. */
export interface LockHolder {
  /** The file and the line at which it took the lock. Absent if they are unknown. */
  readonly takenAt?: string | undefined;
  /** What it waits for, such as `chan send`. Absent if it has ended. */
  readonly state?: string | undefined;
  /** Innermost call first. Empty if it has ended. */
  readonly stack: readonly StackFrame[];
}

/** What clients and logs show of a cluster that stopped serving before any fault. */
export interface StandstillEvidence {
  /** The last successful operations, oldest first. Those that preceded the workload have no time. */
  readonly successes: readonly {
    readonly atNs?: number;
    readonly node?: NodeId;
    readonly request: string;
    readonly response: string;
  }[];
  /** One example of each kind of failure since then, the most frequent first. */
  readonly responses: readonly {
    readonly op: string;
    readonly nodes: readonly NodeId[];
    readonly error: string;
    readonly count: number;
  }[];
  /** Absent if no node logged anything new. */
  readonly logged?: LogOnset;
}

/** A message that a node began to log when it stopped serving. */
export interface LogOnset {
  readonly node: NodeId;
  /** The number of the line in the node's saved log at which the message first appears. */
  readonly line: number;
  readonly message: string;
  /** How many lines of the saved log have its form. */
  readonly count: number;
  /** The message with the lines that belong to it, such as its stack trace. */
  readonly lines: readonly string[];
}

/** A finding as its check reports it. */
export type JudgedObservation = FindingDescription & Judgment & { readonly evidence?: Evidence };

/** Where a finding comes from. */
export interface FindingSource {
  /** The name of the checker or the check that has reported it. */
  readonly checker: string;
  /** @internal @hidden What it rests on. */
  readonly evidence: Evidence;
}

/** Something in a run that looks wrong, and what it means for the verdict. It is plain JSON. */
export type Finding = FindingDescription & FindingSource & Judgment;

/** A finding of a run's results. */
export type RunFinding = Finding & {
  /** The same as `signature`. */
  readonly cause: string;
};

/** A finding of a benchmark's round. `cause` is its signature. */
export type RoundFinding = Omit<FindingDescription, 'signature' | 'headline'> &
  Judgment &
  Pick<RunFinding, 'cause'>;

export function toRunFinding(finding: Finding): RunFinding {
  return { ...finding, cause: finding.signature };
}

/** Formats a finding as one sentence, with its excuse or its remedy. */
export function formatFinding(
  finding: Pick<FindingDescription, 'summary' | 'count'> & Judgment,
): string {
  const { summary, count = 1 } = finding;
  const seen = count > 1 ? `${summary} (${count} times)` : summary;
  if (finding.status === 'excused') return `${seen}; excused because ${finding.excuse}`;
  return finding.status === 'doubt' && finding.remedy !== undefined
    ? `${seen}; ${finding.remedy}`
    : seen;
}
