import { type OpEvent, isFaultEvent } from '../../core/history/event.ts';
import type { History } from '../../core/history/history.ts';
import type { NodeExit } from '../../core/cluster/incarnation.ts';
import { findFirstError } from '../../core/cluster/log-summary.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { Judgment, RunFinding } from '../../core/verdict/finding.ts';
import { type FaultKinds, getEvidence } from '../../core/faults/fault-evidence.ts';
import { type FaultWindow, covers } from '../faults/fault-windows.ts';
import {
  type UncaughtException,
  findUncaughtExceptions,
  maxExcerptLines,
  splitLog,
} from '../logs/uncaught-exceptions.ts';
import { type JudgedVerdict, summarizeFindings } from '../findings/findings.ts';
import type { ProcessFailure } from '../findings/observation.ts';
import { classifyLogLine } from './failure-kind.ts';
import { findThrowingFunction } from '../logs/stacks.ts';

/** A node's process ended, or its log shows an uncaught exception, although dtest did not stop it. */
export interface Crash {
  readonly node: NodeId;
  /** On the run's clock. Null if only the log shows the crash. */
  readonly atNs: number | null;
  readonly code: number | null;
  readonly signal: string | null;
  /** The uncaught exception, the first error of a failed start, or else the last line of the log. */
  readonly cause: string;
  readonly log: readonly string[];
  /** The process did not start although all faults had been healed. */
  readonly failedAfterHealing?: true;
}

export type JudgedCrash = Crash & { readonly judgment: Judgment };

/** One process of a node, on the run's clock. */
export interface Lifetime {
  readonly node: NodeId;
  readonly startNs: number;
  /** When it first responded to a status request. Absent if it never did. */
  readonly respondedNs?: number;
  /** Infinity if it ran until the end. */
  readonly endNs: number;
  readonly exit?: NodeExit;
}

/** A program may open its port, fail to join, and exit. It has started if it survives this long. */
export const minUptimeMs = 1000;

/** Whether a process got past its start. */
export function hasStarted({ respondedNs, endNs, exit }: Lifetime): boolean {
  if (respondedNs === undefined) return false;
  return exit === undefined || endNs - respondedNs > minUptimeMs * 1e6;
}

/** Builds a crash report from a node's exit status and log. */
export function describeExit(
  { node, respondedNs, endNs }: Lifetime,
  { code, signal, log }: NodeExit,
): Crash {
  const lines = splitLog(log).filter((line) => line !== '');
  const exceptions = findUncaughtExceptions(log);
  // An exception that the process may have survived is the cause only if the log ends with it.
  const exception =
    exceptions.findLast(({ isConclusive }) => isConclusive) ??
    exceptions.findLast((each) => each.lines.includes(lines.at(-1) ?? ''));
  const own = lines.filter((line) => !line.includes('[dtest] '));
  // Unless it ends with its cause, the log of a failed start names that before a stack trace or a usage text.
  const firstError =
    respondedNs === undefined ? (findFirstError(own.slice(-1)) ?? findFirstError(own)) : undefined;
  return {
    node,
    atNs: endNs,
    code,
    signal,
    cause: exception?.message ?? firstError ?? own.at(-1) ?? '',
    log: exception?.lines ?? lines.slice(-maxExcerptLines),
  };
}

export interface LoggedCrashOptions {
  readonly node: NodeId;
  readonly log: string;
  /** Exceptions that are accounted for: those from before the run, and those that ended a process. */
  readonly known: readonly UncaughtException[];
  /** Whether the node refused connections at a time when no fault explains it. */
  readonly wentDown: boolean;
}

/** Finds the crashes of a program that a supervisor or a shell loop restarted inside the node. */
export function findLoggedCrashes({ node, log, known, wentDown }: LoggedCrashOptions): Crash[] {
  const knownMessages = known.map(({ message }) => message);
  const crashes: Crash[] = [];
  for (const { message, lines, isConclusive } of findUncaughtExceptions(log)) {
    const at = knownMessages.indexOf(message);
    if (at >= 0) knownMessages.splice(at, 1);
    else if (isConclusive || wentDown) {
      crashes.push({ node, atNs: null, code: null, signal: null, cause: message, log: lines });
    }
  }
  return crashes;
}

/** Finds the nodes that responded to a client and later refused a connection, with no fault to explain it. */
export function findNodesThatWentDown(
  history: History,
  windows: readonly FaultWindow[],
  lifetimes: readonly Lifetime[],
  nemeses: FaultKinds,
): ReadonlySet<NodeId> {
  const disruptive = windows.filter(({ fault }) => !getEvidence(nemeses, fault).sparesClients);
  const lastResponseNs = new Map<NodeId, number>();
  const wentDown = new Set<NodeId>();
  for (const event of history.events()) {
    if (isFaultEvent(event) || event.phase === 'invoke' || event.node === undefined) continue;
    const { node, reason, timeNs } = event;
    if (event.phase === 'ok' || reason === 'refused' || reason === 'mismatch') {
      lastResponseNs.set(node, timeNs);
    }
    if (!isConnectionRefused(event)) continue;
    const sinceNs = lastResponseNs.get(node);
    lastResponseNs.delete(node);
    if (sinceNs === undefined) continue;
    const isSameProcess = lifetimes.some(
      (each) => each.node === node && each.startNs < sinceNs && each.endNs > timeNs,
    );
    const isFaulted = disruptive.some(
      (window) => covers(window, timeNs) && mayAffect(window, node),
    );
    if (isSameProcess && !isFaulted) wentDown.add(node);
  }
  return wentDown;
}

/** A response that quotes such an error is about a connection from the node to its peer. */
function isConnectionRefused({ reason, error = '', raw }: OpEvent): boolean {
  const hasResponse = raw?.response !== undefined || reason === 'refused';
  return !hasResponse && /ECONNREFUSED|connection refused/i.test(error);
}

function mayAffect({ targets }: FaultWindow, node: NodeId): boolean {
  return targets.length === 0 || targets.includes(node);
}

const maxReportedCrashes = 16;

/** States the facts about a crash. `lifetime` is unknown if only the log shows it. */
export function observeCrash(crash: Crash, lifetime?: Lifetime): ProcessFailure {
  const { node, atNs, code, signal, cause, log } = crash;
  const lacksPort = failedToBind(crash, lifetime);
  return {
    kind: 'crash',
    node,
    atNs,
    code,
    signal,
    lines: [cause, ...log],
    startNs: lifetime?.startNs,
    failedCall: lifetime?.exit?.failedCall,
    startObstacle: lacksPort ? 'its port was in use' : undefined,
    hasPanickedInService:
      !lacksPort && lifetime?.respondedNs !== undefined && findThrowingFunction(log) !== undefined,
  };
}

/** Matches the errors of C, Go, Java, Node.js, Python and Rust for a port that is taken. */
const addressInUse = /EADDRINUSE|address already in use/i;

/** Whether a start failed because another process, or a connection in TIME_WAIT, held a port. */
function failedToBind({ cause, log }: Crash, lifetime: Lifetime | undefined): boolean {
  if (lifetime === undefined) return addressInUse.test(cause);
  if (lifetime.respondedNs === undefined)
    return addressInUse.test([cause, ...log.slice(-5)].join());
  // After a restart, a node may respond on one port just before it fails to open another.
  return lifetime.startNs > 0 && !hasStarted(lifetime) && addressInUse.test(cause);
}

export function isViolation({ judgment }: JudgedCrash): boolean {
  return judgment.status === 'violation';
}

/** Returns the verdict on the crashes of a run, or null if it had none. */
export function checkCrashes(crashes: readonly JudgedCrash[]): JudgedVerdict | null {
  // A later crash may be a consequence of the first.
  const getTime = ({ atNs }: Crash): number => atNs ?? Number.MAX_SAFE_INTEGER;
  const all = crashes.toSorted((one, other) => getTime(one) - getTime(other));
  const findings = all.map(toFinding);
  const violations = all.filter(isViolation);
  const [first] = violations;
  if (first === undefined) return summarizeFindings('crashes', findings);
  const { node, atNs } = first;
  const verdict = summarizeFindings('crashes', findings, {
    crashes: violations
      .slice(0, maxReportedCrashes)
      .map(({ judgment, ...crash }) => ({ ...crash, summary: describeEnd(crash, judgment) })),
    witness: { anomaly: 'node crash', node, ...(atNs !== null && { atNs: Math.max(0, atNs) }) },
  });
  const total = violations.length > 1 ? ` (crashes: ${violations.length})` : '';
  return verdict && { ...verdict, summary: `node crash: ${verdict.summary}${total}` };
}

function toFinding({ judgment, ...crash }: JudgedCrash): RunFinding {
  const { node, cause, log } = crash;
  const place = findThrowingFunction(log);
  // The last line before a signal is whatever the node happened to log.
  const isAnnounced = crash.signal === null || findUncaughtExceptions(log.join('\n')).length > 0;
  const reason = isAnnounced && cause !== '' ? classifyLogLine(cause) : describeCrashKind(crash);
  return {
    kind: 'crash',
    node,
    cause: `a node crashed${place === undefined ? '' : ` in ${place}`}: ${reason}`,
    summary: `${describeEnd(crash, judgment)}${cause === '' ? '' : `: ${cause}`}`,
    log,
    ...judgment,
  };
}

/** Says how a node ended, as in `exited with code 1`. */
export function describeCrashKind({ atNs, code, signal }: Crash): string {
  if (atNs === null) return 'logged an uncaught exception';
  if (code === null) return `was terminated by ${signal ?? 'a signal'}`;
  return `exited with code ${code}${signal === null ? '' : ` (${signal})`}`;
}

function describeEnd(crash: Crash, { status }: Judgment): string {
  const { node, atNs } = crash;
  const how = describeCrashKind(crash);
  if (atNs === null) return `${node} ${how}`;
  const when = atNs > 0 ? `at ${(atNs / 1e9).toFixed(3)} s` : 'before the workload began,';
  if (status !== 'violation') return `${node} ${how} ${when.replace(/,$/, '')}`;
  if (crash.failedAfterHealing === true)
    return `${node} ${how} ${when} and did not start again after all faults were healed`;
  return `${node} ${how} ${when} although dtest did not stop it`;
}
