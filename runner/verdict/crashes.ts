import { type OpEvent, isFaultEvent } from '../../core/event.ts';
import type { History } from '../../core/history.ts';
import type { NodeExit } from '../../core/incarnation.ts';
import { findFirstError } from '../../core/log-summary.ts';
import type { NodeId } from '../../core/node-id.ts';
import type { RunWarning } from '../../core/run.ts';
import type { Verdict } from '../../core/verdict.ts';
import { type FaultKinds, getEvidence } from '../../core/fault-evidence.ts';
import { type FaultWindow, covers } from '../faults/fault-windows.ts';
import {
  type UncaughtException,
  findUncaughtExceptions,
  maxExcerptLines,
  splitLog,
} from '../logs/uncaught-exceptions.ts';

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
  /** Why the crash does not make the run invalid. Absent if it does. */
  readonly excuse?: string;
  /** The process did not start although all faults had been healed. */
  readonly failedAfterHealing?: true;
}

export const declaredExcuse = 'declared as expected';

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
  // The short log of a failed start names its cause before the stack trace, or the usage text.
  const firstError = respondedNs === undefined ? findFirstError(lines) : undefined;
  return {
    node,
    atNs: endNs,
    code,
    signal,
    cause: exception?.message ?? firstError ?? lines.at(-1) ?? '',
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

/** Returns an invalid verdict if a node crashed unexpectedly, and otherwise null. */
export function checkCrashes(all: readonly Crash[]): Verdict | null {
  const crashes = all.filter(({ excuse }) => excuse === undefined);
  const [first] = crashes;
  if (first === undefined) return null;
  const { node, atNs, cause } = first;
  const total = crashes.length > 1 ? ` (crashes: ${crashes.length})` : '';
  return {
    checker: 'crashes',
    valid: 'invalid',
    summary: `node crash: ${describeEnd(first)}${cause === '' ? '' : `: ${cause}`}${total}`,
    details: {
      crashes: crashes
        .slice(0, maxReportedCrashes)
        .map((crash) => ({ ...crash, summary: describeEnd(crash) })),
      witness: {
        anomaly: 'node crash',
        node,
        ...(atNs === null ? {} : { atNs: Math.max(0, atNs) }),
      },
    },
  };
}

/** Lists the exits that do not make the run invalid although the user did not declare them. */
export function listExitWarnings(all: readonly Crash[]): RunWarning[] {
  const excused = all.filter(({ excuse }) => excuse !== undefined && excuse !== declaredExcuse);
  const groups = Map.groupBy(excused, ({ node, excuse = '' }) => `${node} ${excuse}`);
  return [...groups.values()].flatMap(([first, ...more]) => {
    if (first === undefined) return [];
    const times = more.length === 0 ? '' : ` (exits: ${more.length + 1})`;
    const summary = `${describeEnd(first, false)}, ${first.excuse ?? ''}${times}`;
    const { cause, log } = first;
    return { summary, log: cause === '' || log.includes(cause) ? log : [cause, '…', ...log] };
  });
}

/** Says how a node ended, as in `exited with code 1`. */
export function describeCrashKind({ atNs, code, signal }: Crash): string {
  if (atNs === null) return 'logged an uncaught exception';
  if (code === null) return `was terminated by ${signal ?? 'a signal'}`;
  return `exited with code ${code}${signal === null ? '' : ` (${signal})`}`;
}

function describeEnd(crash: Crash, isViolation = true): string {
  const { node, atNs } = crash;
  const how = describeCrashKind(crash);
  if (atNs === null) return `${node} ${how}`;
  const when = atNs > 0 ? `at ${(atNs / 1e9).toFixed(3)} s` : 'before the workload began,';
  if (!isViolation) return `${node} ${how} ${when.replace(/,$/, '')}`;
  if (crash.failedAfterHealing === true)
    return `${node} ${how} ${when} and did not start again after all faults were healed`;
  return `${node} ${how} ${when} although dtest did not stop it`;
}
