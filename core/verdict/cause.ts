import { type FailedCall, describeFailedCall } from '../simulation/failed-call.ts';
import type { DamageForm, FileDamage } from '../simulation/file-damage.ts';
import type { StackFrame } from '../simulation/stacks.ts';
import type { FaultClass } from '../faults/fault-class.ts';
import type { Reproduction } from './evidence.ts';
import type { FindingKind } from './finding.ts';

/** One violation of a run, and the recorded events that led to it. It is plain JSON. */
export interface Cause {
  readonly violation: CauseViolation;
  readonly link: CauseLink;
  /** Present if a campaign or `shrink` has repeated the seed with fewer faults. */
  readonly experiment?: FaultExperiment;
  /** The system calls of a simulated program that led to it. Absent if there are none. */
  readonly calls?: readonly CauseCall[];
  /** Present if the workload has shrunk the violation itself. */
  readonly reproduction?: Reproduction;
}

/**
 * What repetitions of a seed have shown, in each of which the faults stopped acting at another moment. The
 * run is the same up to there. An earlier fault may have done the damage that this one exposes.
 */
export type FaultExperiment = {
  /** The number of runs that it took. */
  readonly runs: number;
  /** The faults that the shortest failing run had before its violation, as `--nemesis` names them. */
  readonly faults: readonly string[];
  readonly faultClasses: readonly FaultClass[];
  /** The violation of that run. Absent if it is the same as in the saved run. */
  readonly shownAs?: string;
  /** Set if the final check had stopped nodes before that violation. It does so in every run. */
  readonly followsFinalRestart?: true;
} & (
  | { /** The seed also fails if no fault acts. */ readonly outcome: 'no-fault' }
  | {
      /**
       * The seed still fails if nothing follows `act`. With `last-needed`, it does not fail if that act
       * is left out too. With `unfinished`, the experiment has ended before it knew that.
       */
      readonly outcome: 'last-needed' | 'unfinished';
      readonly act: FaultAct;
      /** The title of another bug that the run without `act` shows. */
      readonly otherBug?: string;
    }
);

/** The beginning of a fault, or one hit of a fault that acts many times. */
export interface FaultAct {
  /** Its place among the acts of its run, from 1. */
  readonly number: number;
  readonly atNs: number;
  /** The nodes that it hits. Empty if it names none. */
  readonly nodes: readonly string[];
  /** A clause, such as `n2 lost power (after it synced /data/log)`. */
  readonly text: string;
  /** Absent for a crash in the first start, which precedes the history. */
  readonly fault?: LinkedFault;
  /** Set if it is the beginning of that fault. */
  readonly isBeginning?: true;
  /** The node that had last reported that it leads. Absent if none did at that time. */
  readonly leader?: string;
  /** The system call that it has made fail, or the earlier one after whose failure it struck. */
  readonly call?: CauseCall;
}

/** A system call of a simulated program. */
export interface CauseCall {
  /** Whether a fault made it fail, a power loss undid it, or it removed the last copy of a lost value. */
  readonly role: 'failed' | 'unsynced' | 'dropped';
  readonly node: string;
  readonly atNs: number;
  /** Such as `fsync of /data/log failed with EIO`, or `write of 20 bytes at 400 to /data/log`. */
  readonly text: string;
  /** Innermost call first. Absent until a further run has read it, and empty if that run could not. */
  readonly stack?: readonly StackFrame[];
}

/** What went wrong. */
export type CauseViolation = {
  /** Tells it from the other violations of its run. Absent if not recorded. */
  readonly id?: string;
  /** The same for all violations of one kind, such as `linearizable register` or the signature of a finding. */
  readonly signature: string;
  /** Set if it counts as a bug also after another wrong result, and not as a consequence of that one. */
  readonly isIndependent?: true;
  /** The `id` of the crash or the logged failure from which it follows. Absent if there is none. */
  readonly follows?: string;
  /** Present if the run had an earlier example of the same anomaly, for which this one stands. */
  readonly firstAtNs?: number;
  /** Set if it breaks a rule that has a name: an invariant, a custom checker, a pattern of the logs, or a detector's. */
  readonly isRule?: true | undefined;
  /** See `RunFinding`. */
  readonly isUnnamed?: true;
  readonly unreadSignal?: string;
  readonly hasLostData?: true;
  /** One sentence without a full stop, with nodes, values and times. */
  readonly summary: string;
  /** When it became visible, on the run's clock. Null if it is a property of the whole run. */
  readonly atNs: number | null;
  /** The node that showed it. */
  readonly node?: string;
} & (
  | {
      readonly kind: 'anomaly';
      readonly checker: string;
      /** As in `Witness.anomaly`, or more precisely `value never written` or `stale read or lost write`. */
      readonly anomaly: string;
      readonly key?: string;
    }
  | { readonly kind: Exclude<FindingKind, 'anomaly'> }
);

/**
 * The recorded event that led to a violation. A link needs evidence in the records, such as the bytes
 * of a lost value; that a fault merely came earlier is none. It is still no proof that the fault is needed.
 */
export type CauseLink =
  /** No fault had begun. */
  | { readonly kind: 'no-fault' }
  /** This many faults had begun, but the records link none of them. */
  | { readonly kind: 'unlinked'; readonly faults: number }
  | FaultLink
  | DamageLink
  | FailedCallLink;

/** An injected fault, as the history has it. */
export interface LinkedFault {
  readonly faultId: number;
  readonly name: string;
  /** Absent if the history does not have it. */
  readonly variant?: string;
}

/**
 * How a fault concerns the node that showed the violation, or the one that held the lost state.
 * `source-disrupted` is a fault on the latter, and `failed-over` is the same if the records show a successor.
 * `handed-over` is a change of the quorum that no update has followed. `targeted` is any other fault that was acting on it, such as a custom one.
 */
export type FaultRelation =
  | 'cut-off'
  | 'paused'
  | 'restarted'
  | 'failed-over'
  | 'source-disrupted'
  | 'handed-over'
  | 'targeted';

/** Where and when the linked event took place. */
interface LinkedEvent {
  /** Absent if the fault names no node. */
  readonly node?: string;
  readonly atNs: number;
  /**
   * The kind of storage call at which an ambush injected its fault, as `CallKindCoverage.kind` names it, such as
   * `rename to /data/snapshot-*`.
   */
  readonly ambushedCall?: string;
}

export interface FaultLink extends LinkedEvent {
  readonly kind: 'fault';
  readonly fault: LinkedFault;
  readonly relation: FaultRelation;
}

/** A file of a simulated program. */
interface LinkedFile {
  readonly path: string;
  /** The path with `*` for its numbers and random parts, which is the same in every run. */
  readonly pathPattern: string;
}

/** The simulator has changed a file. With the origin `failed sync`, the page cache dropped what that sync had not saved. */
export interface DamageLink extends LinkedEvent, LinkedFile {
  readonly kind: 'damage';
  readonly origin: FileDamage['cause'];
  /** Absent if not recorded. */
  readonly form?: DamageForm;
  /** A failed call on this file, without which the bytes might have been saved. */
  readonly afterFailedCall?: FailedCallLink;
  readonly fault?: LinkedFault;
}

export interface FailedCallLink extends LinkedEvent, LinkedFile, FailedCall {
  readonly kind: 'failed-call';
  readonly fault?: LinkedFault;
}

/** Returns when an act took effect. A sync fails only at its end. */
export function getEffectNs({ atNs, call }: FaultAct): number {
  return Math.max(atNs, call?.atNs ?? atNs);
}

/** Whether a link names an event. */
export function isLinked(link: CauseLink): link is FaultLink | DamageLink | FailedCallLink {
  return link.kind !== 'no-fault' && link.kind !== 'unlinked';
}

/** Whether a link rests on what happened to a file, and not only on a fault that concerned the node. */
export function isStorageLink(link: CauseLink): link is DamageLink | FailedCallLink {
  return link.kind === 'damage' || link.kind === 'failed-call';
}

/** Lists the faults that a link names, in the order of their events. */
export function listLinkedFaults(link: CauseLink): LinkedFault[] {
  if (!isLinked(link)) return [];
  const earlier = link.kind === 'damage' ? link.afterFailedCall?.fault : undefined;
  return [earlier, link.fault].filter((each) => each !== undefined);
}

/** Puts a cause into words, such as `lost write, after a power loss dropped unsynced bytes of /data/snap`. */
export function describeCause({ violation, link }: Cause): string {
  const what = violation.kind === 'anomaly' ? violation.anomaly : violation.signature;
  return `${what}, ${describeLink(link)}`;
}

/** Returns a clause without nodes and times, which therefore fits every run with this link. */
export function describeLink(link: CauseLink): string {
  switch (link.kind) {
    case 'no-fault':
      return 'before any fault';
    case 'unlinked':
      return 'after one or more faults';
    case 'fault':
      return `${relationClauses[link.relation]} (${link.fault.name} fault)`;
    case 'damage':
      return `after ${describeDamageLink(link)}`;
    case 'failed-call':
      return `after ${describeCallOnFile(link, link.pathPattern)}`;
  }
}

const relationClauses: Readonly<Record<FaultRelation, string>> = {
  'cut-off': 'at a node that was cut off',
  paused: 'at a node that was paused',
  restarted: 'after a node was restarted',
  'failed-over': 'after another node took over',
  'source-disrupted': 'after a fault on the node that served the earlier operation',
  'handed-over': 'after a change of the quorum',
  targeted: 'while a fault was acting on the node',
};

function describeCallOnFile(call: FailedCall, path: string): string {
  return `the ${describeFailedCall({ ...call, path })}`;
}

function describeDamageLink(link: DamageLink): string {
  const { origin, form, afterFailedCall, pathPattern: path } = link;
  if (origin === 'wipe') return `${path} was wiped`;
  if (origin === 'corruption') return `a bit of ${path} was flipped`;
  if (origin === 'failed sync') return `a failed sync of ${path} lost its data`;
  const loss = describePowerLoss(form, path);
  return afterFailedCall === undefined
    ? `a power loss ${loss}`
    : `${describeCallOnFile(afterFailedCall, path)}, and a power loss ${loss}`;
}

function describePowerLoss(form: DamageForm | undefined, path: string): string {
  if (form === 'zeros') return `left zeros in place of unsynced bytes of ${path}`;
  if (form === 'missing') return `dropped the unsynced file ${path}`;
  if (form === 'earlier-file') return `undid an unsynced rename or removal of ${path}`;
  if (form === 'extended') return `undid an unsynced truncation of ${path}`;
  return `dropped unsynced bytes of ${path}`;
}
