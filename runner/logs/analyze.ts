import {
  type LogPattern,
  type NodeLog,
  commonPatterns,
  crashWords,
  findLogPattern,
  logPatterns,
  raceReport,
  sanitizerReport,
} from '../../checkers/log-patterns.ts';
import type { JudgedObservation } from '../../core/verdict/finding.ts';
import { historyOf } from '../../core/history/history.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { RunWarning } from '../../core/run/run.ts';
import { signatures } from '../../core/verdict/signatures.ts';
import { findExpectedExit } from '../findings/expected-exits.ts';
import {
  type JudgedVerdict,
  reportMissingEvidence,
  summarizeFindings,
} from '../findings/findings.ts';
import { judge } from '../findings/judge.ts';
import type {
  Circumstances,
  Declarations,
  ObservedOutage,
  Occurrence,
} from '../findings/observation.ts';
import { type JudgedCrash, isViolation } from '../verdict/crashes.ts';
import { classifyLogLine } from '../../diagnosis/failure-kind.ts';
import { parseAssertion } from './assertions.ts';
import {
  namesDiskError,
  reportsCaughtDefect,
  reportsDefect,
  reportsRuntimeError,
} from './defects.ts';
import {
  type LineOrigin,
  type LogRecords,
  createLineLocator,
  describeOrigin,
  removeTimeLabel,
} from './line-times.ts';
import { type SurvivedError, judgeSurvivedErrors } from './survived-errors.ts';
import {
  type UncaughtException,
  findUncaughtExceptions,
  normalizeLine,
} from './uncaught-exceptions.ts';
import { getEvidence } from '../../core/verdict/verdict.ts';
import { isLink } from './python-tracebacks.ts';
import { findDetectorReports } from './detector-reports.ts';
import { addSources, classifyReport, describeReport } from './detector-findings.ts';

export interface LogCheckerOptions extends Circumstances, LogRecords {
  /** Absent if dtest did not watch the nodes' processes. */
  readonly crashes?: readonly JudgedCrash[] | undefined;
  readonly wentDown?: readonly NodeId[] | undefined;
  /** How the nodes did not serve after the faults. */
  readonly outages?: readonly ObservedOutage[] | undefined;
}

/** What the logs of a run's nodes contribute to its result. */
export interface LogAnalysis {
  readonly verdicts: readonly JudgedVerdict[];
  readonly warnings: readonly RunWarning[];
}

/** Reports of a runtime or a sanitizer, which a program has no way to handle. */
const fatalReports = [
  raceReport,
  sanitizerReport,
  /double free|heap out of memory|Out of memory: Killed|\bPANIC\b|"level":\s?"(?:panic|fatal)"|Assertion [`'].*' failed/,
];

function isFatalReport(line: string): boolean {
  return fatalReports.some((each) => each.test(line));
}

/** Whether a line that matches a common pattern may report a crash, even if its node stays up. */
export function mayReportCrash(line: string): boolean {
  return isFatalReport(line) || crashWords.test(line);
}

/** Ends a line that matched one of the user's `logViolations` only before it was masked. */
export const maskedMatchNote = '[dtest] this line matched logViolations before it was masked';
const maskedMatch: LogPattern = {
  name: 'match of logViolations',
  expression: new RegExp(RegExp.escape(maskedMatchNote)),
};

/** Lists the user's `logViolations`. */
export function listDeclaredPatterns({ plan, system }: Declarations): readonly LogPattern[] {
  return [
    ...system.traits.logViolations,
    ...(plan.logViolations ?? []).map((source) => new RegExp(source)),
  ].map((expression) => ({ name: `match of ${String(expression)}`, expression }));
}

/**
 * Searches the nodes' logs for the user's patterns, and for panics, failed assertions and the like.
 * Those that a node handled are warnings.
 */
export async function analyzeLogs(
  streams: readonly NodeLog[],
  options: LogCheckerOptions,
): Promise<LogAnalysis> {
  const logs = streams.map((log) => ({ ...log, lines: [...log.lines] }));
  const declared = listDeclaredPatterns(options);
  const hasMaskedMatch = logs.some(({ lines }) =>
    lines.some((line) => line.includes(maskedMatchNote)),
  );
  const wanted = hasMaskedMatch ? [...declared, maskedMatch] : declared;
  const verdicts: JudgedVerdict[] =
    declared.length === 0 ? [] : [await search(logs.map(removeTimeLabels), wanted)];
  if (logs.length === 0) return { verdicts, warnings: [] };

  // The search for crashes tells uncaught exceptions from handled ones, which one line cannot.
  const patterns = commonPatterns.filter(
    ({ name }) => name !== 'uncaught error' || options.crashes === undefined,
  );
  const reported = logs.map((log) => takeReports(log, options));
  const detected = summarizeFindings(
    'detectors',
    reported.flatMap((each) => each.findings),
  );
  if (detected !== null) verdicts.push(detected);
  const sorted = reported.map(({ log }) => sortLines(log, patterns, options));
  const findings = sorted.flatMap((each) => each.findings);
  const counted = await search(
    sorted.map(({ log }) => log),
    patterns,
  );
  const { checker, valid, summary, details } = counted;
  // The verdict on all lines quotes the first violation, with their counts.
  const first =
    valid === 'invalid' ? findings.find(({ status }) => status === 'violation') : undefined;
  const quoting = findings.map((each) =>
    each === first ? { ...each, headline: summary, evidence: getEvidence(counted) } : each,
  );
  verdicts.push(summarizeFindings(checker, quoting, details) ?? { ...counted, findings });
  return { verdicts, warnings: sorted.flatMap(({ warnings }) => warnings) };
}

function removeTimeLabels(log: NodeLog): NodeLog {
  return { ...log, lines: [...log.lines].map(removeTimeLabel) };
}

async function search(
  logs: readonly NodeLog[],
  patterns: readonly LogPattern[],
): Promise<JudgedVerdict> {
  return await logPatterns({ logs: () => logs, patterns }).check(historyOf([]));
}

/** Analyzes logs that are not saved, as those of a benchmark or an exploration. */
export function checkExcerpts(
  excerpts: ReadonlyMap<NodeId, string>,
  options: LogCheckerOptions,
): Promise<LogAnalysis> {
  const file = 'its recent output';
  const logs = [...excerpts].map(([node, log]) => ({
    node,
    file,
    lines: log.split('\n'),
  }));
  return analyzeLogs(logs, options);
}

/** Judges the reports of detectors, and empties their lines, which are no findings of their own. */
function takeReports(log: NodeLog, options: LogCheckerOptions): Omit<SortedLines, 'warnings'> {
  const { node } = log;
  const lines = [...log.lines];
  const normalized = lines.map(normalizeLine);
  const reports = findDetectorReports(normalized);
  const findCrash = createCrashMatcher(
    (options.crashes ?? []).filter((crash) => crash.node === node && crash.detected !== undefined),
  );
  const locate = createLineLocator({ node, lines }, options);
  const findings = reports.flatMap((found): JudgedObservation | [] => {
    if (findCrash(normalized[found.at] ?? '', () => locate(found.at)) !== undefined) return [];
    const report = addSources(found, options.system);
    const origin = describeOrigin(locate(found.at));
    const whole = normalized.slice(found.at, found.end);
    const seen = { kind: 'logged-failure', node } as const;
    return {
      ...seen,
      ...classifyReport(report),
      summary: `${node} reported ${describeReport(report)}`,
      ...locateLine(node, origin, report.kind),
      log: whole.slice(0, 1),
      ...judge({ ...seen, ...origin, lines: whole, manner: 'defect' }, options),
    };
  });
  const taken = new Set(reports.flatMap(({ indexes }) => indexes));
  return { log: { ...log, lines: lines.map((line, at) => (taken.has(at) ? '' : line)) }, findings };
}

/** Returns the time and the evidence of a finding in a log. */
function locateLine(
  node: NodeId,
  { latestNs }: Occurrence,
  anomaly?: string,
): Pick<JudgedObservation, 'atNs' | 'evidence'> {
  const time = Number.isFinite(latestNs) && { atNs: latestNs };
  return { ...time, evidence: { kind: 'statement', site: { anomaly, node, ...time } } };
}

interface SortedLines {
  /** Every line is empty that does not match a pattern, or is no violation. */
  readonly log: NodeLog;
  readonly findings: readonly JudgedObservation[];
  /** One for each kind of error that the node handled or survived. */
  readonly warnings: readonly RunWarning[];
}

function sortLines(
  log: NodeLog,
  patterns: readonly LogPattern[],
  options: LogCheckerOptions,
): SortedLines {
  const { node, file = 'its log' } = log;
  const lines = [...log.lines];
  const crashes = (options.crashes ?? []).filter((crash) => crash.node === node);
  const findCrash = createCrashMatcher(crashes);
  const exceptions = findUncaughtExceptions(lines.join('\n'));
  const isUnhandled = createUnhandledTest(node, exceptions, options);
  const locate = createLineLocator({ node, lines }, options);
  const findings: JudgedObservation[] = [];
  const survived: SurvivedError[] = [];
  const kept = lines.map(removeTimeLabel).map((line, at) => {
    const assertion = parseAssertion(line);
    const name = assertion === undefined ? findLogPattern(line, patterns)?.name : undefined;
    const where = `in line ${at + 1} of ${file}`;
    const seen = { kind: 'logged-failure', node, lines: [line] } as const;
    const findException = (): UncaughtException | undefined =>
      exceptions.find((each) => each.at === at);
    const report = (signature: string, summary: string, isDefect = false): boolean => {
      const origin = describeOrigin(locate(at));
      const judgment = judge(
        {
          ...seen,
          ...origin,
          manner: isDefect ? 'defect' : 'abort',
          namesDiskError: findException()?.namesDiskError ?? namesDiskError(line),
        },
        options,
      );
      const place = locateLine(node, origin);
      findings.push({ kind: seen.kind, node, signature, summary, ...place, ...judgment });
      return judgment.status === 'violation';
    };
    if (assertion === 'unreadable') findings.push(reportUnreadableAssertion(node, where));
    if (typeof assertion === 'object') {
      const { message, location = where } = assertion;
      report(
        signatures.failedAssertion(message),
        `failed assertion on ${node}: ${message} (${location})`,
      );
    }
    // Within the report of an exception, only its whole chain tells a defect from a handled error.
    const isCaughtDefect =
      reportsCaughtDefect(line) &&
      !isLink(removeTimeLabel(lines[at + 2] ?? '')) &&
      !exceptions.some(({ span }) => span[0] <= at && at <= span[1]);
    const isRuntimeError = isCaughtDefect || reportsRuntimeError(line);
    if (name === undefined && (assertion !== undefined || !isRuntimeError)) return '';
    const text = normalizeLine(line);
    const crash = findCrash(text, () => locate(at));
    if (crash !== undefined) return isViolation(crash) ? line : '';
    const isDefect =
      isCaughtDefect || reportsDefect(text) || findException()?.isRuntimeError === true;
    if (name !== undefined && isUnhandled(line)) {
      const signature = signatures.loggedFailure(name, classifyLogLine(text));
      // Rust has the message of a panic in the next line.
      const { message = '' } = findException() ?? {};
      const whole = message.startsWith(text) ? message : undefined;
      const summary = `${node} logged a ${name} ${where}: ${whole ?? text}`;
      return report(signature, summary, isDefect) ? (whole ?? line) : '';
    }
    const isMention = name !== undefined && !isRuntimeError && crashWords.test(text);
    if (findExpectedExit(seen, options) === undefined)
      survived.push({ name: name ?? 'runtime error', line: text, at, where, isDefect, isMention });
    return '';
  });
  survived.push(...listSurvivedExceptions(exceptions, { file, crashes, patterns }, options));
  const { findings: stalls, warnings } = judgeSurvivedErrors(survived, {
    ...options,
    node,
    locate,
  });
  return { log: { ...log, lines: kept }, findings: [...findings, ...stalls], warnings };
}

function reportUnreadableAssertion(node: NodeId, where: string): JudgedObservation {
  return reportMissingEvidence(
    signatures.unreadableAssertion,
    `${node} logged an assertion that dtest cannot read, ${where}`,
  );
}

/** A correct server may let the thread of a broken connection die. */
function listSurvivedExceptions(
  exceptions: readonly UncaughtException[],
  {
    file,
    crashes,
    patterns,
  }: { file: string; crashes: readonly JudgedCrash[]; patterns: readonly LogPattern[] },
  declarations: Declarations,
): SurvivedError[] {
  return exceptions.flatMap(({ message: line, isConclusive, isRuntimeError, span }) => {
    const isCrash = crashes.some(({ lastMessage }) => lastMessage === line);
    if (isConclusive || isCrash || findLogPattern(line, patterns) !== undefined) return [];
    const seen = { kind: 'logged-failure', lines: [line] } as const;
    if (findExpectedExit(seen, declarations) !== undefined) return [];
    const at = Math.max(0, span[0]);
    const where = `near line ${at + 1} of ${file}`;
    return { name: 'uncaught exception', line, at, where, isDefect: isRuntimeError };
  });
}

/**
 * Creates a function that finds the crash which a line reports, and to whose finding it belongs.
 * Each crash covers each of its lines once, so the same text at another time is a finding of its own.
 */
function createCrashMatcher(
  crashes: readonly JudgedCrash[],
): (text: string, locate: () => LineOrigin) => JudgedCrash | undefined {
  const unmatched = crashes.flatMap((crash) =>
    crash.report.map((line) => ({ crash, text: normalizeLine(line) })),
  );
  return (text, locate) => {
    const at = unmatched.findIndex((each) => {
      if (each.text !== text) return false;
      const { earliestNs, latestNs } = locate();
      const { startNs = -Infinity, latestNs: endNs } = each.crash.seen;
      return each.crash.atNs === null || (latestNs >= startNs && earliestNs <= endNs + toleranceNs);
    });
    return at < 0 ? undefined : unmatched.splice(at, 1)[0]?.crash;
  };
}

/** The time of an exit is not exact in every world. */
const toleranceNs = 1e9;

/** An error counts as handled only if dtest watched the node's process, and the node stayed up. */
function createUnhandledTest(
  node: NodeId,
  exceptions: readonly UncaughtException[],
  { crashes, wentDown }: LogCheckerOptions,
): (line: string) => boolean {
  if (crashes === undefined || wentDown?.includes(node) === true) return () => true;
  const uncaught = new Set(exceptions.flatMap(({ message, lines: [first] }) => [message, first]));
  return (line) => isFatalReport(line) || uncaught.has(normalizeLine(line));
}
