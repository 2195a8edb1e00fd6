// cspell:ignore libsanitizer sysdeps stdc DEADLYSIGNAL expvar strconv
// Parses the reports of Go's race detector and of the sanitizers of GCC, Clang and Rust.
import type { StackFrame } from '../../core/simulation/stacks.ts';
import type { DetectorReport, ReportedAccess } from '../../core/verdict/detector-report.ts';
import { findSignal } from './defects.ts';
import { isOwnLine } from './last-words.ts';
import { maxReportLines, splitLog } from './uncaught-exceptions.ts';

/** A report with its place among the normalized lines of a log. */
export interface LoggedReport extends DetectorReport {
  /** The index of its heading. */
  readonly at: number;
  /** The indexes of the detector's lines. Other threads may print between them. */
  readonly indexes: readonly number[];
  /** The index after its last line. */
  readonly end: number;
  /**
   * The exit code of a process that was told to halt at such a report. It is `any` if a process that goes
   * on shows that in its log, so that a code which the options have chosen is recognized too.
   */
  readonly haltCode: number | 'any';
  /** False if the lines end before the report does. */
  readonly isComplete: boolean;
}

const goHeading = 'WARNING: DATA RACE';
/** Warnings about the sanitizer itself look alike, but have no stack. */
const sanitizerHeading = /(?:WARNING|ERROR): (\w+)Sanitizer: (.+)/;
/**
 * The directories of a path that starts at a root or at a dot. They may have spaces, so the path begins at
 * the last word that can begin one.
 */
const directories = String.raw`(?<!\S)\.{0,2}/(?:(?! \.{0,2}/)[^:])*/`;
/** Other text may precede it on its line. A time of day is no place, because a file has an extension or a directory. */
const undefinedBehavior = new RegExp(
  String.raw`((?:${directories}[^\s/]+|(?<!\S)\S+\.[a-zA-Z][\w+]*):\d+):\d+: runtime error: (.+)`,
);
const reportEnd = /^SUMMARY: \w+Sanitizer: |^={18}$/;
const abortNote = /^==\d+==ABORTING$|^Exiting$/;
/** The exit code of Go's detector. */
const raceCode = 66;

/** A report has up to four stacks of 255 calls. Go reaches that, because recovered panics leave their frames. */
export const maxDetectorLines = 4000;

/** Whether a line is the last one that matters of a report with stacks. */
export function endsReport(line: string): boolean {
  return reportEnd.test(line);
}

export function findDetectorReports(lines: readonly string[]): LoggedReport[] {
  return lines.flatMap((_, at) => detectReport(lines, at) ?? []);
}

/** Returns the report whose heading is `lines[at]`. A heading without any stack is left to the search for lines. */
export function detectReport(lines: readonly string[], at: number): LoggedReport | undefined {
  const line = lines[at] ?? '';
  if (line.includes('runtime error: ')) return readUndefinedBehavior(lines, at);
  const [, tool, message] = sanitizerHeading.exec(line) ?? [];
  if (message === undefined && !line.endsWith(goHeading)) return undefined;
  const { accesses, indexes, end } = readBody(lines, at);
  if (accesses.length === 0) return undefined;
  // ThreadSanitizer counts its reports at any exit, but Go only at one with code 0. The others always halt.
  const haltCode = tool === undefined ? raceCode : 'any';
  // A signal is announced before the heading.
  const before = [at - 2, at - 1].filter((each) => lines[each]?.endsWith(':DEADLYSIGNAL'));
  const kind = nameKind(message ?? 'data race');
  const isComplete = endsReport(lines[end - 1] ?? '');
  return { kind, accesses, at, indexes: [...before, at, ...indexes], end, haltCode, isComplete };
}

/** Leaves out addresses, sizes and values. */
function nameKind(message: string): string {
  const [first = message] = message.split(/ on | \(|: /);
  return first.replaceAll(/-?\b(?:0x[\da-f]+|\d[\d.e+]*)\b/g, 'N');
}

/** UBSan prints one line, and only on request a stack, which therefore cannot be a part of the identity. */
function readUndefinedBehavior(lines: readonly string[], at: number): LoggedReport | undefined {
  const [, location, message] = undefinedBehavior.exec(lines[at] ?? '') ?? [];
  if (location === undefined || message === undefined) return undefined;
  const rest = lines.slice(at + 1, at + maxReportLines);
  const length = rest.findIndex(
    (line) => !/^$|^\s+(?:#\d|[\da-f]{2} |\^)|: note: |^SUMMARY: Undef/.test(line),
  );
  const end = at + 1 + (length < 0 ? rest.length : length);
  return {
    kind: `undefined behavior (${nameKind(message)})`,
    accesses: [{ action: '', stack: [{ name: '', location, origin: 'library' }] }],
    at,
    indexes: Array.from({ length: end - at }, (_, offset) => at + offset),
    end,
    haltCode: 1,
    isComplete: true,
  };
}

/** The headings of the stacks that are accesses. Others say where a thread or an object was created. */
const accessHeadings: readonly (readonly [heading: RegExp, action?: string])[] = [
  [/^\s*((?:previous )?(?:atomic )?(?:read|write))(?: of size \d+)? at 0x/i],
  [/The signal is caused by a (READ|WRITE) memory access/],
  [/^freed by thread /, 'free'],
  [/^\s*Mutex M\d+ acquired here /, 'lock'],
  [/^Direct leak of /, 'allocation'],
];

function readAction(line: string): string | undefined {
  for (const [heading, action] of accessHeadings) {
    const match = heading.exec(line);
    if (match !== null) return action ?? match[1]?.toLowerCase();
  }
  return undefined;
}

function readBody(
  lines: readonly string[],
  headingAt: number,
): Pick<LoggedReport, 'accesses' | 'indexes' | 'end'> {
  const accesses: (ReportedAccess & { readonly stack: StackFrame[] })[] = [];
  const indexes: number[] = [];
  // The first stack is an access, whatever its heading.
  let action: string | undefined = '';
  let stack: StackFrame[] | undefined;
  for (let at = headingAt + 1; at < Math.min(lines.length, headingAt + maxDetectorLines); at++) {
    const line = lines[at] ?? '';
    if (line.endsWith(goHeading) || sanitizerHeading.test(line)) break;
    const heading = readAction(line);
    const frame = parseNativeFrame(line) ?? parseGoFrame(line, lines[at + 1] ?? '');
    if (heading !== undefined || frame !== undefined || /Sanitizer|^={18}$/.test(line))
      indexes.push(at);
    if (endsReport(line)) break;
    if (heading !== undefined) action = heading;
    if (line === '' || heading !== undefined) stack = undefined;
    if (frame === undefined) continue;
    if (stack === undefined) {
      stack = [];
      if (action !== undefined) accesses.push({ action, stack });
      action = undefined;
    }
    stack.push(frame);
  }
  return { accesses, indexes, end: (indexes.at(-1) ?? headingAt) + 1 };
}

/** The top directories of Go's standard library. A module without a dot in its path looks just like them. */
export const goLibraries: ReadonlySet<string> = new Set(
  `archive bufio bytes cmp compress container context crypto database debug embed encoding errors expvar
  flag fmt go hash html image index internal io iter log maps math mime net os path plugin reflect regexp
  runtime slices sort strconv strings structs sync syscall testing text time unicode unique unsafe uuid
  vendor weak`.split(/\s+/),
);

/** No frame is the program's `own` yet, because only its sources can show that. */
function parseGoFrame(line: string, next: string): StackFrame | undefined {
  const [, call] = /^ {2}(\S.*)\(\)$/.exec(line) ?? [];
  const [, location] = /^ {6}(\S.*:\d+)(?: \+0x[\da-f]+)?$/.exec(next) ?? [];
  if (call === undefined || location === undefined) return undefined;
  const path = call.replace(/\[.*\]/, '');
  const [, top = ''] = /^([^./]*)(?:\/|\.[^/]*$)/.exec(path) ?? [];
  const isOfRuntime = goLibraries.has(top) || location.startsWith('<autogenerated>');
  // The major version of a module is not the name of its package.
  const name = path.replace(/\/v\d+(?=\.)/, '').replace(/^.*\//, '');
  return { name, location, origin: isOfRuntime ? 'runtime' : 'library' };
}

/** `#1 0x5d9 in main /app/a.c:12:8`, `#1 main /app/a.c:12 (app+0x5d9)`, or either without a file or a name. */
const nativeFrame = new RegExp(
  String.raw`^\s+#\d+ (?:0x[\da-f]+ +(?:in )?)?(.*?) ?((?:${directories})?\S+?:\d+|<null>)?(?::\d+)?` +
    String.raw`(?: ?\(([^()]+\+0x[\da-f]+)\))?(?: \(BuildId: \w+\))?$`,
);
const runtimePlaces =
  /libsanitizer\/|compiler-rt\/|\/sysdeps\/|\/include\/c\+\+\/|^\/(?:rustc|usr\/include)\/|\blib(?:c|[a-z]+san|stdc\+\+|c\+\+)\.so/;

function parseNativeFrame(line: string): StackFrame | undefined {
  const [match, call = '', source = '<null>', binary = ''] = nativeFrame.exec(line) ?? [];
  if (match === undefined) return undefined;
  const isOfRuntime =
    runtimePlaces.test(`${source} ${binary}`) || /^<?(?:std|core|alloc)::/.test(call);
  return {
    name: call === '<null>' ? '' : call,
    location: source === '<null>' ? binary.replace(/^.*\//, '') : source,
    origin: isOfRuntime ? 'runtime' : 'library',
  };
}

/** A detector counts its reports when the program exits by itself. */
const finalCount = /^ThreadSanitizer: reported \d+ warnings$|^Found \d+ data race\(s\)$/;

/** Removes the reports that a process has survived, which would pass for its last words. */
export function omitReports(log: string): string {
  const lines = splitLog(log);
  const reports = findDetectorReports(lines).filter(({ isComplete }) => isComplete);
  const isOfDetector = (line: string, at: number): boolean =>
    finalCount.test(line) ||
    (reports.length > 0 && endsReport(line)) ||
    reports.some((report) => report.at <= at && at < report.end);
  return log
    .split('\n')
    .filter((_, at) => !isOfDetector(lines[at] ?? '', at))
    .join('\n');
}

/**
 * Finds the report with which a detector has ended a process. A process survives most races, so one that
 * is merely the last thing in its log must not stand for a later crash.
 */
export function findFatalReport(
  lines: readonly string[],
  code: number | null,
): LoggedReport | undefined {
  const report = findDetectorReports(lines).at(-1);
  if (report === undefined) return undefined;
  const later = lines.slice(report.end).filter((line) => isOwnLine(line) && !endsReport(line));
  const isFailure = code !== null && code !== 0 && findSignal({ code }) === undefined;
  const hasHalted =
    later.length === 0 && (report.haltCode === 'any' ? isFailure : code === report.haltCode);
  return hasHalted || later.some((line) => abortNote.test(line)) ? report : undefined;
}
