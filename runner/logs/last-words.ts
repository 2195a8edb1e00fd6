// Finds what a process said about its end if it left no uncaught exception. Its last line is often
// not that: a server logs the error, and then its shutdown or a long bug report.
import { commonPatterns, findLogPattern } from '../../checkers/log-patterns.ts';
import { hasErrorLevel } from '../../core/cluster/log-line.ts';
import { findFirstError } from '../../core/cluster/log-summary.ts';
import { classifyLogLine } from '../../diagnosis/failure-kind.ts';
import { readLabelNs, removeTimeLabel } from './line-times.ts';
import { maxExcerptLines, maxReportLines, normalizeLine } from './uncaught-exceptions.ts';

/**
 * Computation takes no virtual time, but a thread may stall or sync while it reports an error. With a
 * longer time, an error that the process had handled would pass for the reason of its end.
 */
const lastWordsNs = 200e6;

/** Whether a line of a node's log comes from the node, and not from dtest. */
export function isOwnLine(line: string): boolean {
  return line !== '' && !line.includes('[dtest] ');
}

/** Lists the lines of a process. A level such as `[ERROR]` stays, although it looks like the label of a process manager. */
function listOwnLines(lines: readonly string[]): string[] {
  return lines
    .map((line) => {
      const printed = removeTimeLabel(line);
      const [label] = /^\[\w+\] /.exec(printed) ?? [];
      const isLevel = label !== undefined && hasErrorLevel(label) !== undefined;
      return isLevel ? label + normalizeLine(printed) : normalizeLine(line);
    })
    .filter((line, at) => line !== '' && isOwnLine(lines[at] ?? ''));
}

/** Lists the lines that a process printed just before its end. Only the simulator knows their times. */
function listLastWords(log: string): string[] {
  const lines = log.trimEnd().split('\n').slice(-maxReportLines);
  const endNs = readLabelNs(lines.at(-1) ?? '');
  if (endNs === undefined) return listOwnLines(lines).slice(-maxExcerptLines);
  return listOwnLines(lines.filter((line) => (readLabelNs(line) ?? 0) >= endNs - lastWordsNs));
}

export function reportsFailedAssertion(line: string): boolean {
  return findLogPattern(line, commonPatterns)?.name === 'failed assertion';
}

/** The end of a log without an uncaught exception. */
export interface LastReport {
  /** The last message, with the lines that belong to it. */
  readonly message: readonly string[];
  /** The lines just before. Without levels, dtest cannot tell where a message of several lines begins. */
  readonly context: readonly string[];
}

/**
 * A failed assertion or a fatal error is a report of its own, whatever preceded it. Otherwise the last
 * message is the last line that is neither indented nor logged below the level of an error, as the
 * steps of a shutdown are.
 */
export function readLastReport(log: string): LastReport {
  const lines = listLastWords(log);
  const assertionAt = lines.findLastIndex(reportsFailedAssertion);
  const fatalAt = lines.findIndex((line) => hasErrorLevel(line, 'fatal') === true);
  const reportAt = assertionAt >= 0 ? assertionAt : fatalAt;
  if (reportAt >= 0) return { message: lines.slice(reportAt), context: [] };
  const isHeading = (line: string): boolean => !/^\s/.test(line) && hasErrorLevel(line) !== false;
  const headingAt = lines.findLastIndex(isHeading);
  const at = headingAt >= 0 ? headingAt : Math.max(0, lines.length - 1);
  const message = lines
    .slice(at)
    .filter((line, index) => index === 0 || hasErrorLevel(line) !== false);
  return { message, context: lines.slice(0, at) };
}

/** Returns the error that best explains the end of a process. During a failed start, any line may be that. */
export function findFatalError(log: string, isFailedStart: boolean): string | undefined {
  const lines = listOwnLines(log.split('\n'));
  const error = chooseError(lines, isFailedStart ? lines : listLastWords(log));
  return error === undefined ? undefined : normalizeLine(error);
}

/** Of the errors that a logger has marked, the first one is the cause and the others are consequences. */
function chooseError(lines: readonly string[], candidates: readonly string[]): string | undefined {
  const last = lines.at(-1) ?? '';
  const isUnmarkedError = hasErrorLevel(last) === undefined && findFirstError([last]) !== undefined;
  if (isUnmarkedError || reportsFailedAssertion(last)) return last;
  const errors = candidates.filter((line) => findFirstError([line]) !== undefined);
  const marked = errors.filter((line) => hasErrorLevel(line) === true);
  if (marked.length === 0) return errors[0];
  // An error that the process logs again and again, such as an unreachable peer, is one that it survives.
  const byKind = Map.groupBy(
    lines.slice(-maxReportLines).filter((line) => hasErrorLevel(line)),
    classifyLogLine,
  );
  const isNew = (line: string): boolean => (byKind.get(classifyLogLine(line))?.length ?? 0) <= 1;
  const isFatal = (line: string): boolean => hasErrorLevel(line, 'fatal') === true;
  return marked.find(isFatal) ?? marked.find(isNew) ?? marked.at(-1);
}
