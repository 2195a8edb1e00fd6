import type { Checker } from '../core/verdict/checker.ts';
import { type Tally, createTally, createVerdict } from './violations.ts';

/** The log of one node. Its lines are read once and not kept. */
export interface NodeLog {
  readonly node: string;
  /** The file that the lines come from, if there are several. */
  readonly file?: string;
  readonly lines: Iterable<string>;
}

/** A pattern that must not appear in a log. */
export interface LogPattern {
  /** The name of the problem: `panic`. */
  readonly name: string;
  /** Tested against each line alone, without the flags `g` and `y`. */
  readonly expression: RegExp;
}

export interface LogPatternsOptions {
  /** Returns the logs. Called once per check. Default: no logs. */
  readonly logs?: () => Iterable<NodeLog>;
  /** The log patterns that count as a violation. Default: the built-in patterns. */
  readonly patterns?: readonly LogPattern[];
  /** Lines that match this are skipped. */
  readonly except?: RegExp;
}

/** A verdict shows this much of a line. */
const shownCharacters = 200;

/** The first or last line of a sanitizer's report. Its notes and its warnings about itself only have its name. */
export const sanitizerReport = /(?:ERROR|SUMMARY): \w+Sanitizer\b/;

/** Only the heading of a report has the process ID. */
export const raceReport = /WARNING: DATA RACE|WARNING: ThreadSanitizer: .*\(pid=\d+\)/;

/** A shell or a supervisor reports a crash in these words, but any program may also mention them. */
export const crashWords = /\bSIGSEGV\b|segmentation fault|\bSIGABRT\b/i;

/**
 * Messages that programs log when they detect an internal bug. Each pattern matches a phrase of a
 * runtime or library. The word "error" alone does not count, because healthy nodes log it too.
 */
export const commonPatterns: readonly LogPattern[] = [
  {
    name: 'panic',
    expression:
      /^panic: |^fatal error: |\bpanicked at\b|\[PANIC\]|\bPANIC:|"level":\s?"(?:d?panic|fatal)"/,
  },
  { name: 'data race', expression: raceReport },
  {
    name: 'memory error',
    expression: new RegExp(
      `${crashWords.source}|${sanitizerReport.source}|double free or corruption`,
      'i',
    ),
  },
  {
    name: 'out of memory',
    expression: /java\.lang\.OutOfMemoryError|JavaScript heap out of memory|Out of memory: Killed/,
  },
  {
    name: 'failed assertion',
    expression: /\bAssertionError\b|\bassertion .{0,200}failed|\bassertion failed\b/i,
  },
  { name: 'broken invariant', expression: /\binvariant .{0,200}(violated|violation|broken|fail)/i },
  {
    name: 'corrupt data',
    expression:
      /\b(checksum|crc) (mismatch|error)|\bdata corruption\b|\bcorrupt(ed)? (log|wal|record|snapshot|page)\b/i,
  },
  {
    name: 'uncaught error',
    expression:
      /Uncaught (Exception|\w*Error)|UnhandledPromiseRejection|Exception in thread "|terminate called after throwing/,
  },
];

/**
 * Checks that no node logged an internal bug, such as a panic, failed assertion, invariant
 * violation or data corruption. It reads the logs, not the history. Time is linear in the size of
 * the logs for each pattern. Based on Jepsen's `log-file-pattern` checker.
 */
export function logPatterns(options: LogPatternsOptions = {}): Checker {
  const { logs = () => [], patterns = commonPatterns, except } = options;
  return {
    name: 'log-patterns',
    summary: `no node logged a ${joinNames(patterns)}`,
    check() {
      const tallies = patterns.map(({ name }) => [name, createTally()] as const);
      const nodes = new Set<string>();
      let lines = 0;
      for (const log of logs()) {
        nodes.add(log.node);
        let number = 0;
        for (const text of log.lines) {
          number++;
          lines++;
          const at = patterns.findIndex(({ expression }) => text.search(expression) >= 0);
          const tally = tallies[at]?.[1];
          if (tally === undefined || (except !== undefined && text.search(except) >= 0)) continue;
          addLine(tally, { log, number, text, name: patterns[at]?.name ?? '' });
        }
      }
      return createVerdict({
        checker: 'log-patterns',
        violations: Object.fromEntries(tallies),
        inconclusiveReasons: lines === 0 ? ['the logs have no lines'] : [],
        validSummary: `none of ${lines} lines of ${nodes.size} nodes shows a ${joinNames(patterns)}`,
        details: { nodes: nodes.size, lines },
      });
    },
  };
}

/** Returns the first of the patterns that a line matches. */
export function findLogPattern(
  line: string,
  patterns: readonly LogPattern[],
): LogPattern | undefined {
  return patterns.find(({ expression }) => line.search(expression) >= 0);
}

interface Match {
  readonly log: NodeLog;
  readonly number: number;
  readonly text: string;
  readonly name: string;
}

/** All lines are equally bad, so the verdict quotes the first: it usually shows the cause. */
function addLine(tally: Tally, { log: { node, file }, number, text, name }: Match): void {
  const trimmed = text.trim();
  const shown =
    trimmed.length <= shownCharacters ? trimmed : `${trimmed.slice(0, shownCharacters)}…`;
  tally.add({
    severity: 0,
    message: `node ${node} logged a ${name} in line ${number}${file === undefined ? '' : ` of ${file}`}: ${shown}`,
    evidence: { node, file: file ?? null, line: number, text: shown },
  });
}

function joinNames(patterns: readonly LogPattern[]): string {
  const names = patterns.map(({ name }) => name);
  const last = names.pop() ?? 'line that is wrong';
  return names.length === 0 ? last : `${names.join(', ')} or ${last}`;
}
