import type { Evidence } from '../../core/verdict/evidence.ts';
import { type OpEvent, isFaultEvent } from '../../core/history/event.ts';
import type { History } from '../../core/history/history.ts';
import type { NodeExit } from '../../core/cluster/incarnation.ts';
import { findFirstError } from '../../core/cluster/log-summary.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { StackFrame } from '../../core/simulation/stacks.ts';
import type { Judgment, JudgedObservation } from '../../core/verdict/finding.ts';
import { type FaultKinds, getEvidence } from '../../core/faults/fault-evidence.ts';
import { signalDescriptions, signatures } from '../../core/verdict/signatures.ts';
import { type FaultWindow, covers } from '../faults/fault-windows.ts';
import {
  type UncaughtException,
  findUncaughtExceptions,
  splitLog,
} from '../logs/uncaught-exceptions.ts';
import { type JudgedVerdict, summarizeFindings } from '../findings/findings.ts';
import type { ProcessFailure } from '../findings/observation.ts';
import {
  findSignal,
  isAbort,
  isHardwareFault,
  namesDiskError,
  reportsDefect,
} from '../logs/defects.ts';
import {
  findFatalError,
  isOwnLine,
  readLastReport,
  reportsFailedAssertion,
} from '../logs/last-words.ts';
import { type LineOrigin, describeOrigin } from '../logs/line-times.ts';
import { maxExcerptLines } from '../logs/uncaught-exceptions.ts';
import { type IncarnationSpan, hasStarted } from './incarnation-spans.ts';
import { classifyLogLine } from '../../diagnosis/failure-kind.ts';
import { findCrashingFunction, findThrowingFunction } from '../logs/stacks.ts';
import { findFatalReport, omitReports } from '../logs/detector-reports.ts';
import { classifyReport, describeReport } from '../logs/detector-findings.ts';
import { type DetectorReport } from '../../core/verdict/detector-report.ts';

/** A node's process ended without being killed, or its log shows an uncaught exception. */
export interface Crash {
  readonly node: NodeId;
  /** On the run's clock. Null if only the log shows the crash. */
  readonly atNs: number | null;
  readonly code: number | null;
  readonly signal: string | null;
  /** The uncaught exception, the error that preceded the end, or else the last line of the log. */
  readonly lastMessage: string;
  readonly log: readonly string[];
  /** The stack of the thread that crashed, if the simulator could read it. */
  readonly stack?: readonly StackFrame[];
  /** The report with which a detector has ended it. */
  readonly detected?: DetectorReport;
  /** See `Finding`. */
  readonly hasLostData?: true;
  /** The process did not start although all faults had been healed. */
  readonly failedAfterHealing?: true;
  /** dtest had asked the process to stop. */
  readonly wasStopping?: true;
  /** How the simulator had ended the previous process in its first start, as a clause. */
  readonly interruptedStart?: string;
  /** It was a child of the node's process. */
  readonly isChild?: true;
}

/** A crash with the facts by which it is judged. */
export interface ObservedCrash extends Crash {
  readonly seen: ProcessFailure;
  /** The lines of the log that report this crash, and are therefore no finding of their own. */
  readonly report: readonly string[];
}

export type JudgedCrash = ObservedCrash & { readonly judgment: Judgment };

/** How a process or one of its children ended. */
interface Ending extends Pick<Crash, 'wasStopping' | 'isChild'> {
  readonly exit: NodeExit;
  readonly atNs: number;
}

/** States the facts about the end of a process and of its children, in the order of time. */
export function observeExits(incarnation: IncarnationSpan): ObservedCrash[] {
  const { exit, exitAfterStop, endNs: atNs, childCrashes = [] } = incarnation;
  // A shell passes on the status of its last command, which is then one crash and not two.
  const isPassedOn = childCrashes.at(-1)?.exit.code === (exit ?? exitAfterStop)?.code;
  const endings: Ending[] = [
    ...childCrashes
      .slice(0, isPassedOn ? -1 : undefined)
      .map((each) => ({ ...each, isChild: true as const })),
    ...(exit === undefined ? [] : [{ exit, atNs }]),
    ...(exitAfterStop === undefined
      ? []
      : [{ exit: exitAfterStop, atNs, wasStopping: true as const }]),
  ];
  return endings.map((ending) => observeEnding(incarnation, ending));
}

function observeEnding(incarnation: IncarnationSpan, ending: Ending): ObservedCrash {
  const { exit } = ending;
  return (
    observeDetectedEnding(incarnation, ending) ??
    observeOwnEnding(incarnation, { ...ending, exit: { ...exit, log: omitReports(exit.log) } })
  );
}

function observeOwnEnding(
  incarnation: IncarnationSpan,
  { exit, ...ending }: Ending,
): ObservedCrash {
  const { node, startNs, respondedNs, gaps } = incarnation;
  const { code, signal, failedCall, workAfterFailedCall, interference, stack = [] } = exit;
  const lines = splitLog(exit.log).filter((line) => line !== '');
  const own = lines.filter(isOwnLine);
  // After a stop, any exit code may be orderly, and an exception in the log may be an old one that a
  // supervisor has survived. The search of the whole log finds it either way.
  const isOrderly = ending.wasStopping === true && !isHardwareFault(exit) && !isAbort(exit);
  const exception = isOrderly ? undefined : findFatalException(exit.log, own);
  const lastLine = own.at(-1) ?? '';
  const lastMessage =
    exception?.message ?? findFatalError(exit.log, respondedNs === undefined) ?? lastLine;
  // An earlier error of a running process names the crash, but stays a finding of its own.
  const ownLine = respondedNs === undefined ? lastMessage : lastLine;
  const report = exception === undefined ? [ownLine] : listReportLines(exception, own);
  const log = exception?.lines ?? lines.slice(-maxExcerptLines);
  const crash = {
    node,
    ...ending,
    code,
    signal,
    lastMessage,
    log,
    ...(stack.length > 0 && { stack }),
  };
  const diskError = findDiskError(exit.log, exception, own);
  const isExplained = diskError.namesDiskError || diskError.followsDiskError;
  const manner = isOrderly ? 'exit' : classifyEnd(exit, { exception, report, isExplained });
  const lacksPort = failedToBind(crash, incarnation);
  const seen: ProcessFailure = {
    kind: 'crash',
    node,
    earliestNs: ending.atNs,
    latestNs: ending.atNs,
    code,
    signal,
    lines: [lastMessage, ...log],
    manner,
    ...diskError,
    wasStopping: ending.wasStopping,
    isChild: ending.isChild,
    startNs,
    failedCall,
    workAfterFailedCall,
    interference,
    gaps,
    startObstacle: lacksPort ? portInUse : undefined,
    hasPanickedInService:
      !lacksPort &&
      respondedNs !== undefined &&
      (isAbort(exit) || findThrowingFunction(log) !== undefined),
  };
  return { ...crash, seen, report: omitOtherDefects(report, seen) };
}

/** A detector that ends a process has said why, whatever its exit code and its last lines are. */
function observeDetectedEnding(
  { node, startNs, gaps }: IncarnationSpan,
  { exit: { code, signal, log: text }, ...ending }: Ending,
): ObservedCrash | undefined {
  const lines = splitLog(text);
  const detected = findFatalReport(lines, code);
  if (detected === undefined) return undefined;
  const lastMessage = lines[detected.at] ?? '';
  // The stacks are in `detected`.
  const log = [lastMessage];
  const { atNs, wasStopping, isChild } = ending;
  const seen: ProcessFailure = {
    kind: 'crash',
    node,
    earliestNs: atNs,
    latestNs: atNs,
    code,
    signal,
    lines: lines.slice(detected.at, detected.end),
    manner: 'defect',
    wasStopping,
    isChild,
    startNs,
    gaps,
  };
  return { node, ...ending, code, signal, lastMessage, log, detected, seen, report: log };
}

/** Says where the end of a log names an error of the disk. */
function findDiskError(
  log: string,
  exception: UncaughtException | undefined,
  lines: readonly string[],
): Record<'namesDiskError' | 'followsDiskError', boolean> {
  if (exception !== undefined) {
    const isAnnounced = namesDiskError(findAnnouncement(exception, lines) ?? '');
    return { namesDiskError: exception.namesDiskError || isAnnounced, followsDiskError: false };
  }
  const { message, context } = readLastReport(log);
  return {
    namesDiskError: message.some(namesDiskError),
    followsDiskError: context.some(namesDiskError),
  };
}

/** The report of a defect is a finding of its own, also if it is next to that of a deliberate exit. */
function omitOtherDefects(lines: readonly string[], { manner }: ProcessFailure): readonly string[] {
  return manner === 'defect' ? lines : lines.filter((line) => !reportsDefect(line));
}

/** An exception that the process may have survived is the cause only if the log ends with it. */
function findFatalException(log: string, lines: readonly string[]): UncaughtException | undefined {
  const exceptions = findUncaughtExceptions(log);
  const fatal = exceptions.findLast(({ endsProcess }) => endsProcess);
  if (fatal !== undefined) return fatal;
  const lastHeading = lines.findLast((line) => !/^(?:\s|Caused by: )/.test(line));
  return exceptions.findLast((each) =>
    each.isConclusive ? each.message === lastHeading : each.lines.includes(lines.at(-1) ?? ''),
  );
}

/** A logger may print the message of a panic, with its error, just before the runtime does. */
function findAnnouncement(
  { message }: UncaughtException,
  lines: readonly string[],
): string | undefined {
  const text = message.replace(/^panic: /, '');
  const before = lines.slice(0, lines.lastIndexOf(message)).slice(-maxExcerptLines);
  return before.findLast((line) => text !== '' && line.includes(text));
}

function listReportLines(exception: UncaughtException, lines: readonly string[]): string[] {
  const announcement = findAnnouncement(exception, lines);
  return [...(announcement === undefined ? [] : [announcement]), ...exception.lines];
}

interface LastReport {
  readonly exception: UncaughtException | undefined;
  readonly report: readonly string[];
  /** Whether it names an error of the disk. */
  readonly isExplained: boolean;
}

function classifyEnd(
  exit: NodeExit,
  { exception, report, isExplained }: LastReport,
): ProcessFailure['manner'] {
  if (exception?.isRuntimeError === true) return 'defect';
  // On x86-64, the trap with which a program may end itself is an illegal instruction.
  if (findSignal(exit) === 'SIGILL' && isExplained) return 'abort';
  if (isHardwareFault(exit)) return 'defect';
  if (exception !== undefined) return 'abort';
  // The allocator aborts after it has reported a damaged heap.
  if (isAbort(exit)) return report.some(reportsDefect) ? 'defect' : 'abort';
  return report.some(reportsFailedAssertion) ? 'abort' : 'exit';
}

export interface LoggedCrashOptions {
  readonly node: NodeId;
  readonly log: string;
  /** The messages of exceptions from before the workload, which are not crashes. */
  readonly atStartup: readonly string[];
  /** The crashes of the node that its exits have shown. */
  readonly exits: readonly ObservedCrash[];
  /** Whether the node refused connections at a time when no fault explains it. */
  readonly wentDown: boolean;
  readonly locate: (at: number) => LineOrigin;
}

/** Finds the crashes of threads, and of a program that a supervisor or a shell loop restarted inside the node. */
export function findLoggedCrashes(options: LoggedCrashOptions): ObservedCrash[] {
  const { node, log, exits, wentDown, locate } = options;
  const atStartup = [...options.atStartup];
  const unmatched = exits.map(({ lastMessage }) => lastMessage);
  const remove = (messages: string[], message: string): boolean => {
    const at = messages.indexOf(message);
    return at >= 0 && messages.splice(at, 1).length > 0;
  };
  return findUncaughtExceptions(log).flatMap((exception): ObservedCrash | [] => {
    const { message: lastMessage, lines, isConclusive, isRuntimeError } = exception;
    if (remove(atStartup, lastMessage) || remove(unmatched, lastMessage)) return [];
    if (!isConclusive && !wentDown) return [];
    const seen: ProcessFailure = {
      kind: 'crash',
      node,
      ...describeOrigin(locate(exception.at)),
      lines: [lastMessage, ...lines],
      manner: isRuntimeError ? 'defect' : 'abort',
      namesDiskError: exception.namesDiskError,
      startObstacle: addressInUse.test(lastMessage) ? portInUse : undefined,
    };
    const report = omitOtherDefects(lines, seen);
    return { node, atNs: null, code: null, signal: null, lastMessage, log: lines, seen, report };
  });
}

/** Finds the nodes that responded to a client and later refused a connection, with no fault to explain it. */
export function findNodesThatWentDown(
  history: History,
  windows: readonly FaultWindow[],
  incarnations: readonly IncarnationSpan[],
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
    const isSameProcess = incarnations.some(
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

const portInUse = 'its port was in use';

/** Matches the errors of C, Go, Java, Node.js, Python and Rust for a port that is taken. */
const addressInUse = /EADDRINUSE|address already in use/i;

/** Whether a start failed because another process, or a connection in TIME_WAIT, held a port. */
function failedToBind({ lastMessage, log }: Crash, incarnation: IncarnationSpan): boolean {
  if (incarnation.respondedNs === undefined)
    return addressInUse.test([lastMessage, ...log.slice(-5)].join());
  // After a restart, a node may respond on one port just before it fails to open another.
  return (
    incarnation.startNs > 0 &&
    !hasStarted(incarnation) &&
    addressInUse.test([lastMessage, log.at(-1)].join())
  );
}

export function isViolation({ judgment }: JudgedCrash): boolean {
  return judgment.status === 'violation';
}

/** Returns the verdict on the crashes of a run, or null if it had none. */
export function checkCrashes(crashes: readonly JudgedCrash[]): JudgedVerdict | null {
  // A later crash may be a consequence of the first.
  const getTime = ({ seen }: JudgedCrash): number =>
    Math.min(seen.latestNs, Number.MAX_SAFE_INTEGER);
  const all = crashes.toSorted((one, other) => getTime(one) - getTime(other));
  const violations = all.filter(isViolation);
  const findings = all.map((crash) => {
    const finding = toFinding(crash);
    const at = violations.indexOf(crash);
    return at < 0
      ? finding
      : { ...finding, ...describeViolation(finding, crash, violations.slice(at)) };
  });
  return summarizeFindings('crashes', findings);
}

/** `crashes` begins with this one, and has those that followed it. */
function describeViolation(
  { summary }: JudgedObservation,
  { node, atNs }: JudgedCrash,
  crashes: readonly JudgedCrash[],
): { readonly headline: string; readonly evidence: Evidence } {
  const total = crashes.length > 1 ? ` (crashes: ${crashes.length})` : '';
  return {
    headline: `node crash: ${summary}${total}`,
    evidence: {
      kind: 'crashes',
      crashes: crashes
        .slice(0, maxReportedCrashes)
        .map(({ judgment, seen: _seen, report: _report, detected: _detected, ...crash }) => ({
          ...crash,
          summary: describeEnd(crash, judgment),
        })),
      site: { anomaly: 'node crash', node, atNs: atNs ?? undefined },
    },
  };
}

function toFinding({ judgment, seen, ...crash }: JudgedCrash): JudgedObservation {
  const { node, lastMessage, log, stack, detected } = crash;
  const reason = detected === undefined ? lastMessage : describeReport(detected);
  return {
    kind: 'crash',
    node,
    ...(detected === undefined ? classifyCrash(crash) : classifyReport(detected)),
    summary: `${describeEnd(crash, judgment)}${reason === '' ? '' : `: ${reason}`}`,
    ...(Number.isFinite(seen.latestNs) && { atNs: seen.latestNs }),
    log,
    ...(stack && { stack }),
    ...(crash.hasLostData && { hasLostData: crash.hasLostData }),
    ...judgment,
  };
}

type CrashSignature = Pick<JudgedObservation, 'signature' | 'isUnnamed' | 'unreadSignal'>;

/** Returns what is the same for all crashes with one cause. */
function classifyCrash(crash: Crash): CrashSignature {
  const { lastMessage, log, stack = [] } = crash;
  const hasException = findUncaughtExceptions(log.join('\n')).length > 0;
  const hasMessage =
    hasException ||
    (isAbort(crash) &&
      (reportsFailedAssertion(lastMessage) || findFirstError([lastMessage]) !== undefined));
  const signal = hasMessage ? undefined : signalDescriptions[findSignal(crash) ?? ''];
  const place = findThrowingFunction(log);
  // The last line before a signal is whatever the node happened to log.
  const hasLastWords = crash.signal === null && !isHardwareFault(crash);
  const isAnnounced = (hasLastWords || hasException) && lastMessage !== '';
  const reason = isAnnounced ? classifyLogLine(lastMessage) : describeCrashKind(crash);
  const byLog = signatures.crash(reason, place);
  const crashing = findCrashingFunction(stack);
  if (signal === undefined || crashing === undefined) {
    return {
      signature: byLog,
      ...(!isAnnounced && place === undefined && { isUnnamed: true }),
      ...(signal !== undefined && stack.length === 0 && { unreadSignal: signal }),
    };
  }
  return { signature: signatures.fatalSignal(signal, crashing) };
}

/** Says how a node ended, as in `exited with code 1`. */
export function describeCrashKind({ atNs, code, signal }: Crash): string {
  if (atNs === null) return 'logged an uncaught exception';
  if (code === null) return `was terminated by ${signal ?? 'a signal'}`;
  const name = findSignal({ code, signal });
  return `exited with code ${code}${name === undefined ? '' : ` (${name})`}`;
}

function describeEnd(crash: Crash, { status }: Judgment): string {
  const { atNs } = crash;
  const node = crash.isChild === true ? `a child process of ${crash.node}` : crash.node;
  const place = findCrashingFunction(crash.stack ?? []);
  const how = `${describeCrashKind(crash)}${place === undefined ? '' : ` in ${place}`}`;
  if (atNs === null) return `${node} ${how}`;
  const when = atNs > 0 ? `at ${(atNs / 1e9).toFixed(3)} s` : 'before the workload began,';
  if (crash.wasStopping === true) return `${node} ${how} ${when} while it was shutting down`;
  if (crash.interruptedStart !== undefined)
    return `${node} ${how} at its next start after ${crash.interruptedStart}`;
  if (status !== 'violation') return `${node} ${how} ${when.replace(/,$/, '')}`;
  if (crash.failedAfterHealing === true)
    return `${node} ${how} ${when} and did not start again after all faults were healed`;
  return `${node} ${how} ${when} although dtest did not stop it`;
}
