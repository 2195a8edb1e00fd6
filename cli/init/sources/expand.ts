/* Expands the variables, loops and functions of a script as far as its text states them. Nothing is run. */
import { dirname, join } from 'node:path';

/** A command line before it is split into words. */
export interface CodeLine {
  readonly text: string;
  /** The location, such as `README.md:12` or `--start`. */
  readonly from: string;
  /** The text between this command and the next one, which may show its output. */
  readonly output: string;
  /** The number of its code block. A script is one block. */
  readonly block: number;
}

interface Scope {
  readonly path: string;
  readonly variables: Map<string, string>;
  readonly functions: Map<string, readonly CodeLine[]>;
  readonly expanded: CodeLine[];
  /** How many more lines may be expanded. Bounds nested loops and calls. */
  budget: number;
}

const maxLines = 2000;
const maxValueLength = 2000;
const maxIterations = 20;
/** `export A=1 B="x y"` */
const assignment =
  /^(?:(?:export|local|readonly) +)?(?:\w+=(?:"[^"]*"|'[^']*'|[^\s"']*) *)+(?:#.*)?$/;
/** `--name="a b"` */
const word = /(?:"[^"]*"|'[^']*'|[^\s"'])+/g;
/** `for i in 1 2; do kv $i; done` */
const oneLineLoop = /^\s*(|.*?(?=;|&&))[;&]*\s*(for .*?;\s*do)\s+(.*?)[;&]\s*done\b/s;
/** Each command in `kv 1 & kv 2`. */
const job = /(?:"[^"]*"|'[^']*'|(?! & +[^\s#]).)+/gs;
/** `(cd a && kv) &` */
const subshell = /^\s*\((cd .*)\)\s*&?\s*$/s;
/** The start of `& kv 2`. */
const jobSeparator = /^& +/;
/** `for i in 1 2 3` */
const loopHeader = /^for (\w+) in ([^;]*)/;
/** `start_node() {` */
const functionHeader = /^(?:function +)?([\w-]+) *\(\) *\{$/;
/** `$1` */
const firstArgument = /\$\{?1/;
/** `while true` */
const loopStart = /^\s*(?:for|while|until)\b/;
/** `done` */
const loopEnd = /\bdone\b[^"']*$/;
/** `{1..3}` */
const braceRange = /^\{(\d+)\.\.(\d+)\}/;
/** `$(seq 1 3)` */
const seqRange = /^\$\(seq "?(?:(\d+)"? "?)?(\d+)"?\)/;
/** `PEERS+=` */
const appendedVariable = /\b(\w+)\+=/g;
/** `ROOT=$(dirname "$0")/..` */
const scriptDirectory = /^(\w+)=.*\$\(.*\bdirname\b(.*)/;
/** The end of `A=1 # note`. */
const trailingComment = /\s#.*/;
/** `A=1` */
const nameAndValue = /^(\w+)=(.*)/;
/** `${PORT:-7001}` */
const variableReference = /\$(?:(\d|\w+)|\{(\w+)(?::?[-=]([^{}]*))?\})/g;
/** `$((8000 + i))` */
const arithmetic = /\$\(\(([^()]*)\)\)/g;
/** A quoted string, or the text between two: `"$A b"` */
const quotingSpan = /"(?:\\.|[^"\\])*"|'[^']*'|[^"']+/gs;
/** The operators in `a + b - c`. */
const termSeparator = /\+|(?=-)/;
/** `"a b"` */
const quotedText = /"([^"]*)"|'([^']*)'/g;

/** Expands the lines of a file. What the file does not define, such as `$HOME`, is left as it is. */
export function expandLines(path: string, lines: readonly CodeLine[]): readonly CodeLine[] {
  const scope: Scope = {
    path,
    variables: new Map(),
    functions: new Map(),
    expanded: [],
    budget: lines.length + maxLines,
  };
  expandBlock(lines.flatMap(splitLoop).flatMap(splitJobs), scope);
  return scope.expanded;
}

/** Splits `for …; do …; done` into one line each. */
function splitLoop(line: CodeLine): readonly CodeLine[] {
  const parts = oneLineLoop.exec(line.text)?.slice(1);
  return parts === undefined ? [line] : [...parts, 'done'].map((text) => ({ ...line, text }));
}

/** Splits `a & (cd b && c) & d` into one line each. */
function splitJobs(line: CodeLine): readonly CodeLine[] {
  const parts = line.text.match(job) ?? [];
  if (parts.length === 0 || line.text.trimStart().startsWith('#')) return [line];
  return parts.map((text) => ({
    ...line,
    text: text.replace(jobSeparator, '').replace(subshell, '$1'),
  }));
}

function expandBlock(lines: readonly CodeLine[], scope: Scope): void {
  for (let at = 0; at < lines.length && scope.budget-- > 0; at++) {
    const line = lines[at];
    if (line === undefined) return;
    const text = substitute(line.text.trim(), scope.variables);
    const [, variable, list = ''] = loopHeader.exec(text) ?? [];
    const defined = functionHeader.exec(text)?.[1];
    const [name = '', ...values] = (text.match(word) ?? []).map(unquote);
    const called = scope.functions.get(name);
    if (variable !== undefined) {
      const end = findLoopEnd(lines, at);
      for (const value of listItems(list)) {
        scope.variables.set(variable, value);
        expandBlock(lines.slice(at + 1, end), scope);
      }
      at = end;
    } else if (defined !== undefined) {
      const end = lines.findIndex((each, index) => index > at && each.text.startsWith('}'));
      // A function without arguments may be called indirectly, so its body is also listed here.
      if (end > 0 && lines.slice(at, end).some((each) => firstArgument.test(each.text))) {
        scope.functions.set(defined, lines.slice(at + 1, end));
        at = end;
      }
    } else if (called !== undefined) {
      for (const [index, value] of values.entries()) scope.variables.set(`${index + 1}`, value);
      // A function is undefined while it runs, which ends any recursion.
      scope.functions.delete(name);
      expandBlock(called, scope);
      scope.functions.set(name, called);
    } else {
      assign(text, scope);
      scope.expanded.push({ ...line, text });
    }
  }
}

function findLoopEnd(lines: readonly CodeLine[], start: number): number {
  let depth = 0;
  for (const [offset, { text }] of lines.slice(start).entries()) {
    if (loopStart.test(text)) depth++;
    if (loopEnd.test(text) && --depth === 0) return start + offset;
  }
  return start;
}

/** Lists the items of `1 2 3`, `{1..3}` or `$(seq 1 3)`. */
function listItems(list: string): readonly string[] {
  const range = braceRange.exec(list) ?? seqRange.exec(list);
  if (range === null) return (list.match(word) ?? []).map(unquote).slice(0, maxIterations);
  const [, first = '1', last] = range;
  const length = Math.min(Number(last) - Number(first) + 1, maxIterations);
  return Array.from({ length }, (_, at) => String(Number(first) + at));
}

function assign(text: string, { path, variables }: Scope): void {
  // The value of a variable that is built up step by step is not known.
  for (const [, appended = ''] of text.matchAll(appendedVariable)) variables.delete(appended);
  const [, name, location] = scriptDirectory.exec(text) ?? [];
  if (name !== undefined) {
    // The usual ways to find the directory of the script, or its parent.
    variables.set(name, join(dirname(path), location?.includes('/..') === true ? '..' : '.'));
  } else if (assignment.test(text)) {
    for (const each of text.replace(trailingComment, '').match(word) ?? []) {
      const [, key, value = ''] = nameAndValue.exec(unquote(each)) ?? [];
      if (key !== undefined && value.length <= maxValueLength) variables.set(key, value);
    }
  }
}

/** Replaces `$A`, `${A}`, `${A:-default}` and sums such as `$((8000 + i))`, outside single quotes. */
function substitute(text: string, variables: ReadonlyMap<string, string>): string {
  const replaceVariables = (part: string): string =>
    part
      .replaceAll(
        variableReference,
        (whole, bare?: string, braced?: string, fallback?: string) =>
          variables.get(bare ?? braced ?? '') ??
          (fallback === undefined || braced === 'PORT' ? whole : replaceVariables(fallback)),
      )
      .replaceAll(arithmetic, (whole, sum: string) => evaluate(sum, variables) ?? whole);
  return text.replaceAll(quotingSpan, (part) =>
    part.startsWith("'") ? part : replaceVariables(part),
  );
}

/** Evaluates a sum of products. Returns undefined for anything else. */
function evaluate(sum: string, variables: ReadonlyMap<string, string>): string | undefined {
  const toNumber = (factor: string): number => {
    const name = factor.replace('-', '').trim();
    return (factor.includes('-') ? -1 : 1) * Number(variables.get(name) ?? name);
  };
  const total = sum
    .split(termSeparator)
    .map((term) => term.split('*').reduce((product, factor) => product * toNumber(factor), 1))
    .reduce((one, other) => one + other);
  return Number.isInteger(total) ? String(total) : undefined;
}

function unquote(text: string): string {
  return text.replaceAll(quotedText, '$1$2');
}
