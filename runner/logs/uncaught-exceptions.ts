import { goHeader } from '../../core/simulation/stacks.ts';
import { namesDiskError, runtimeErrors } from './defects.ts';
import { readTraceback } from './python-tracebacks.ts';

// Finds uncaught exceptions in a node's log. They are the only trace of a crash if a supervisor or a
// shell loop restarts the program. Programs also log exceptions that they handled, with the same
// stack traces, so each detector looks for text that only the language's runtime prints.

export interface UncaughtException {
  /** The line that names the exception. */
  readonly message: string;
  /** The index of that line in the log. */
  readonly at: number;
  /** The lines of the report that matter, in order. */
  readonly lines: readonly string[];
  /** False if a program that keeps running can print the same text. */
  readonly isConclusive: boolean;
  /** Whether the report itself shows that the whole process ended, and not only one of its threads. */
  readonly endsProcess: boolean;
  /** Whether the language's runtime is known to have raised it or one of its causes, as for a null pointer. */
  readonly isRuntimeError: boolean;
  /** Whether it or one of its causes names an error of the disk. */
  readonly namesDiskError: boolean;
  /** The range of the log's lines from which the same report would be detected again. */
  readonly span: readonly [from: number, to: number];
}

interface Report extends Omit<UncaughtException, 'isRuntimeError' | 'namesDiskError'> {
  /** The messages of the exception and of all its causes, without stacks and source lines. */
  readonly messages: readonly string[];
  /** The messages of exceptions that it interrupted, which are no explanation for it. */
  readonly interrupted?: readonly string[];
}

/** Returns the exception whose distinctive line is `lines[at]`, or null. */
type Detector = (lines: readonly string[], at: number) => Report | null;

/** A verdict shows at most this many lines of a log. */
export const maxExcerptLines = 20;
/** How far a detector looks for the other parts of a report. */
export const maxReportLines = 400;
const maxLineLength = 1000;

export function findUncaughtExceptions(log: string): UncaughtException[] {
  const lines = splitLog(log);
  return lines.flatMap((_, at) => detectException(lines, at) ?? []);
}

/** Applies every detector to one of a log's normalized lines. */
export function detectException(lines: readonly string[], at: number): UncaughtException | null {
  for (const [detect, errors] of detectors) {
    const report = detect(lines, at);
    if (report === null) continue;
    const { messages, interrupted = [], ...exception } = report;
    const isRuntimeError = [...interrupted, ...messages].some((line) =>
      errors.some((each) => each.test(line)),
    );
    return { ...exception, isRuntimeError, namesDiskError: messages.some(namesDiskError) };
  }
  return null;
}

const colorCode = /\u001b\[[\d;]*m/g;
/** Process managers label each line: `app_1  | ` (foreman, pm2), `[0] ` (concurrently). */
const processLabel = /^(?:-?\w[\w .:|-]{0,38} \|(?: |$)|\[[\w.:-]{1,30}\](?: |$))/;

/** Splits a log into lines without colors and without the labels of process managers. */
export function splitLog(log: string): string[] {
  return log.split('\n').map(normalizeLine);
}

/** Truncates a log line and strips its color codes, process label and trailing space. */
export function normalizeLine(line: string): string {
  // The labels go first, so that a long line is cut at the same place with and without them.
  const text = line.replace(colorCode, '').replace(processLabel, '');
  return text.slice(0, maxLineLength).trimEnd();
}

const nodeVersion = /^Node\.js v\d+\.\d+\.\d+\S*$/;

/** Node.js prints the source line with a caret, then the error, and its version as the last line. */
const detectNode: Detector = (lines, at) => {
  if (!nodeVersion.test(lines[at] ?? '') || lines[at - 1] !== '') return null;
  const recent = lines.slice(Math.max(0, at - maxReportLines), at - 1);
  const before = recent.slice(recent.findLastIndex((line) => nodeVersion.test(line)) + 1);
  const caret = before.findLastIndex((line) => /^\s*\^+$/.test(line));
  // Node.js leaves out the caret if the source line is very long, as in a bundle.
  const endsWithStack = /^\s+at |^\}$/.test(before.at(-1) ?? '');
  const error = endsWithStack ? before.findLastIndex((line) => /^\w*Error\b/.test(line)) : -1;
  const start = caret >= 0 ? caret + 1 : error;
  if (start < 0) return null;
  const report = before.slice(start).filter((line) => line !== '');
  const startAt = at - 1 - before.length + start;
  const messageAt = lines.indexOf(report[0] ?? '', startAt);
  const messages = omitFrames(report).map((line) => line.replace(/^\[cause\]: /, ''));
  return { ...reportFrom(report, 0, true), messages, at: messageAt, span: [startAt - 1, at + 1] };
};

/** The rest of an excerpt is left for the stack. */
const maxMessageLines = 6;

/** Go prints the panic and then its goroutine. A handler that recovers gets the stack from `debug.Stack`. */
const detectGo: Detector = (lines, at) => {
  if (!/^(?:panic|fatal error): /.test(lines[at] ?? '')) return null;
  // Go indents the further lines of a message, which may be a whole chain of errors with their stacks.
  const rest = lines.slice(at + 1, at + maxReportLines - maxExcerptLines);
  const messageLines = 1 + rest.findIndex((line) => !line.startsWith('\t'));
  const omitted = Math.max(0, messageLines - maxMessageLines);
  const whole = lines.slice(at, at + maxReportLines).toSpliced(maxMessageLines, omitted);
  const header = whole.slice(0, maxExcerptLines).findIndex((line) => goHeader.test(line));
  if (header < 0 || whole[header + 1]?.startsWith('runtime/debug.') === true) return null;
  const handlerLines = countHandlerLines(whole.slice(header + 1));
  const report = whole.toSpliced(header + 1, handlerLines).slice(0, maxExcerptLines);
  // A deferred function may panic during a panic, and Go then prints both.
  const all = lines.slice(at, at + messageLines);
  const lastAt = Math.max(
    0,
    all.findLastIndex((line) => line.startsWith('\tpanic: ')),
  );
  return {
    ...reportFrom(report, 0, report[header - 1] === ''),
    messages: all.slice(lastAt),
    interrupted: all.slice(0, lastAt),
    at,
    span: [at, at + omitted + handlerLines + maxExcerptLines],
  };
};

/** Counts the lines of the deferred functions that have panicked again, which could push the first place out of an excerpt. */
function countHandlerLines(stack: readonly string[]): number {
  // Each call is followed by its location.
  const end = stack.findIndex((line, at) => at % 2 === 1 && !line.startsWith('\t'));
  const frames = end < 0 ? stack : stack.slice(0, end - 1);
  return Math.max(
    0,
    frames.findLastIndex((line) => line.startsWith('panic(')),
  );
}

/** Only the JVM's default handler of uncaught exceptions prints this prefix. */
const detectJava: Detector = (lines, at) => {
  const thread = /^Exception in thread "([^"]*)" \S/.exec(lines[at] ?? '');
  if (thread === null) return null;
  const report = takeReport(lines, at, (line) => /^(?:\s|Caused by: )/.test(line));
  return {
    ...reportFrom(lines, at, true),
    messages: omitFrames(report),
    endsProcess: thread[1] === 'main',
    span: [at, at + Math.max(report.length, maxExcerptLines)],
  };
};

const rustPanic = /^thread '([^']*)'(?: \(\d+\))? (?:panicked at |has overflowed its stack)/;

/** A panic ends the process only in the main thread. Since Rust 1.73 its message is on the next line. */
const detectRust: Detector = (lines, at) => {
  const thread = rustPanic.exec(lines[at] ?? '');
  if (thread === null) return null;
  const message = readRustMessage(lines, at);
  const report = reportFrom(lines, at, thread[1] === 'main');
  const messages = [message, ...takeReport(lines, at + 1, (line) => /^\s/.test(line)).slice(1)];
  if (!isPoisoned(message)) return { ...report, message, messages };
  // The cause of a poisoned lock is the panic of the thread that held it.
  for (let cause = at - 1; cause >= Math.max(0, at - maxReportLines); cause--) {
    const earlier = rustPanic.test(lines[cause] ?? '') ? readRustMessage(lines, cause) : undefined;
    if (earlier !== undefined && !isPoisoned(earlier))
      return { ...report, message, messages: [...messages, earlier] };
  }
  return { ...report, message, messages };
};

function readRustMessage(lines: readonly string[], at: number): string {
  const line = lines[at] ?? '';
  return line.endsWith(':') ? `${line} ${lines[at + 1] ?? ''}` : line;
}

function isPoisoned(message: string): boolean {
  return message.includes('PoisonError');
}

const pythonEntryFrame = /, in (?:<module>|_run_module_as_main)$/;

/**
 * A Python traceback starts at the frame that caught the exception, so an uncaught one starts at the
 * program's entry point, or follows the heading of `threading`. A `try` statement at module level
 * looks the same.
 */
const detectPython: Detector = (lines, at) => {
  const traceback = readTraceback(lines, at, maxReportLines);
  if (traceback === undefined) return null;
  const { start, messageAt, end, messages } = traceback;
  const [message = ''] = messages;
  const endsThread = /^Exception in thread .*:$/.test(lines[start - 1] ?? '');
  if (!endsThread && !pythonEntryFrame.test(lines[at + 1] ?? '')) return null;
  if (message.startsWith('KeyboardInterrupt')) return null;
  return {
    message,
    messages,
    at: messageAt,
    lines: lines.slice(at, end).slice(-maxExcerptLines),
    isConclusive: false,
    endsProcess: false,
    span: [start - 1, end],
  };
};

const detectCpp: Detector = (lines, at) =>
  lines[at]?.startsWith('terminate called ') === true ? reportFrom(lines, at, true) : null;

/** A supervisor handles the crash of an Erlang process. The whole system ends only with one of these lines. */
const erlangEnd =
  /^(?:Kernel pid terminated|init terminating in do_boot|Runtime terminating during boot) \(/;

const detectErlang: Detector = (lines, at) =>
  erlangEnd.test(lines[at] ?? '') ? reportFrom(lines, at, true) : null;

/** The wording of last-resort handlers, which may or may not exit afterwards. */
const handlerWording = /\b(?:uncaught ?(?:exception|\w*error)|unhandled ?(?:promise ?)?rejection)/i;

const detectHandler: Detector = (lines, at) => {
  const line = lines[at] ?? '';
  // An indented line is a stack frame, which may name such a handler.
  if (!/^\S/.test(line) || !handlerWording.test(line)) return null;
  const report = reportFrom(lines, at, false);
  return { ...report, messages: omitFrames(report.lines) };
};

const detectors: readonly (readonly [Detector, runtimeErrors: readonly RegExp[]])[] = [
  [detectNode, [runtimeErrors.node]],
  [detectGo, [runtimeErrors.go]],
  [detectJava, [runtimeErrors.java]],
  [detectRust, [runtimeErrors.rust]],
  [detectPython, [runtimeErrors.python]],
  [detectCpp, [runtimeErrors.cpp]],
  [detectErlang, [runtimeErrors.erlang]],
  [detectHandler, Object.values(runtimeErrors)],
];

/** Returns `lines[at]` and the lines that continue it. */
function takeReport(
  lines: readonly string[],
  at: number,
  continues: (line: string) => boolean,
): string[] {
  const limit = Math.min(lines.length, at + maxReportLines);
  let end = at + 1;
  while (end < limit && continues(lines[end] ?? '')) end++;
  return lines.slice(at, end);
}

/** Leaves the messages of a report of Java or Node.js, without their indentation. */
function omitFrames(report: readonly string[]): string[] {
  return report.filter((line) => !/^\s+at /.test(line)).map((line) => line.trimStart());
}

function reportFrom(lines: readonly string[], at: number, isConclusive: boolean): Report {
  const span = [at, at + maxExcerptLines] as const;
  const message = lines[at] ?? '';
  return {
    message,
    messages: takeReport(lines, at, (line) => /^\s/.test(line)),
    at,
    lines: lines.slice(...span),
    isConclusive,
    endsProcess: isConclusive,
    span,
  };
}
