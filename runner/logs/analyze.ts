// cspell:ignore SEGV ABRT egmentation
import {
  type LogPattern,
  type NodeLog,
  commonPatterns,
  findLogPattern,
  logPatterns,
} from '../../checkers/log-patterns.ts';
import type { Checker } from '../../core/checker.ts';
import { historyOf } from '../../core/history.ts';
import type { Verdict } from '../../core/verdict.ts';
import type { NodeId } from '../../core/node-id.ts';
import type { RunWarning } from '../../core/run.ts';
import { maskSecrets } from '../../core/secrets/mask.ts';
import { type Declarations, isLogText, listExpectedExits } from '../verdict/crash-excuses.ts';
import type { Crash } from '../verdict/crashes.ts';
import { findUncaughtExceptions, normalizeLine } from './uncaught-exceptions.ts';

export interface LogCheckerOptions extends Declarations {
  /** Absent if dtest did not watch the nodes' processes. */
  readonly crashes?: readonly Crash[] | undefined;
  readonly wentDown?: readonly NodeId[] | undefined;
  /** Whether a fault, such as a failed disk, allows the node to panic. */
  readonly mayPanic?: (node: NodeId) => boolean;
}

/** What the logs of a run's nodes contribute to its result. */
export interface LogAnalysis {
  readonly checkers: readonly Checker[];
  readonly warnings: readonly RunWarning[];
}

/** Reports of a runtime or a sanitizer, which a program has no way to handle. */
export const fatalReport =
  /WARNING: DATA RACE|Sanitizer|\bSIG(?:SEGV|ABRT)\b|[Ss]egmentation fault|double free|heap out of memory|Out of memory: Killed|\bPANIC\b|"level":\s?"(?:panic|fatal)"|Assertion [`'].*' failed/;

/** Lists the user's `logViolations`. */
export function listDeclaredPatterns({ plan, system }: Declarations): readonly LogPattern[] {
  return [
    ...(system.traits?.logViolations ?? []),
    ...(plan.logViolations ?? []).map((source) => new RegExp(source)),
  ].map((expression) => ({ name: `match of ${String(expression)}`, expression }));
}

/**
 * Searches the nodes' logs for the user's patterns, and for panics, failed assertions and the like.
 * Those that a node handled are warnings.
 */
export function analyzeLogs(logs: readonly NodeLog[], options: LogCheckerOptions): LogAnalysis {
  const declared = listDeclaredPatterns(options);
  const checkers =
    declared.length === 0 ? [] : [logPatterns({ logs: () => logs, patterns: declared })];
  if (logs.length === 0) return { checkers, warnings: [] };

  // The search for crashes tells uncaught exceptions from handled ones, which one line cannot.
  const patterns = commonPatterns.filter(
    ({ name }) => name !== 'uncaught error' || options.crashes === undefined,
  );
  const sorted = logs.map((log) => sortLines(log, patterns, options));
  return {
    checkers: [...checkers, logPatterns({ logs: () => sorted.map(({ log }) => log), patterns })],
    warnings: sorted.flatMap(({ warnings }) => warnings),
  };
}

/** Analyzes and checks logs that are not saved, as those of a benchmark or an exploration. */
export async function checkExcerpts(
  excerpts: ReadonlyMap<NodeId, string>,
  options: LogCheckerOptions,
): Promise<Pick<LogAnalysis, 'warnings'> & { readonly verdicts: readonly Verdict[] }> {
  const file = 'its recent output';
  const logs = [...excerpts].map(([node, log]) => ({
    node,
    file,
    lines: maskSecrets(log).split('\n'),
  }));
  const { checkers, warnings } = analyzeLogs(logs, options);
  const verdicts: Verdict[] = [];
  for (const checker of checkers) verdicts.push(await checker.check(historyOf([])));
  return { verdicts, warnings };
}

/** Returns the log without the lines that are no violation, and a warning for each kind of them. */
function sortLines(
  log: NodeLog,
  patterns: readonly LogPattern[],
  options: LogCheckerOptions,
): { readonly log: NodeLog; readonly warnings: readonly RunWarning[] } {
  const lines = [...log.lines];
  const isExpected = createExpectedTest(log.node, options);
  const isViolation = createViolationTest({ ...log, lines }, options);
  const handled: { readonly name: string; readonly line: string; readonly number: number }[] = [];
  const kept = lines.map((line, at) => {
    const name = findLogPattern(line, patterns)?.name;
    if (name === undefined || isExpected(line)) return '';
    if (isViolation(line)) return line;
    handled.push({ name, line, number: at + 1 });
    return '';
  });
  const warnings = [...Map.groupBy(handled, ({ name }) => name)].map(([name, all]) => {
    const { line = '', number = 0 } = all[0] ?? {};
    const total = all.length === 1 ? '' : ` (lines: ${all.length})`;
    const summary = `${log.node} logged an error (${name}) in line ${number} of ${log.file ?? 'its log'}${total}`;
    return { summary, log: [normalizeLine(line)] };
  });
  return { log: { ...log, lines: kept }, warnings };
}

/** Accepts the lines of crashes that have an excuse, and lines that are declared as expected. */
function createExpectedTest(node: string, options: LogCheckerOptions): (line: string) => boolean {
  const { crashes = [] } = options;
  const crashLines = new Set(
    crashes
      .filter((crash) => crash.node === node && crash.excuse !== undefined)
      .flatMap(({ cause, log }) => [cause, ...log].map(maskSecrets)),
  );
  const texts = listExpectedExits(options).filter(isLogText);
  return (line) => crashLines.has(normalizeLine(line)) || texts.some((text) => line.includes(text));
}

/** An error counts as handled only if dtest watched the node's process, and the node stayed up. */
function createViolationTest(
  { node, lines }: NodeLog,
  { crashes, wentDown, mayPanic }: LogCheckerOptions,
): (line: string) => boolean {
  if (mayPanic?.(node) === true) return () => false;
  if (crashes === undefined || wentDown?.includes(node) === true) return () => true;
  const uncaught = new Set(
    findUncaughtExceptions([...lines].join('\n')).flatMap(({ message, lines: [first] }) => [
      message,
      first,
    ]),
  );
  return (line) => fatalReport.test(line) || uncaught.has(normalizeLine(line));
}
