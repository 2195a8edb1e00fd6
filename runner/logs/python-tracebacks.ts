// Reads the report of a Python exception. It is a chain of tracebacks, of which the last one is the
// exception that was not handled.

export interface Traceback {
  /** The index of the first line of the chain. */
  readonly start: number;
  /** The index of the line that names the last exception. */
  readonly messageAt: number;
  /** The index after the last line of the chain. */
  readonly end: number;
  /** The lines that name the last exception, the members of its group, and its causes. */
  readonly messages: readonly string[];
}

const heading = /^(?: {2}\+ Exception Group )?Traceback \(most recent call last\):$/;
const causeLink = 'The above exception was the direct cause of the following exception:';
const contextLink = 'During handling of the above exception, another exception occurred:';
/** An exception group draws a box around itself and each of its members. */
const groupMargin = /^ +[|+](?: |$)/;
const groupRule = /^ +\+-/;
const frame = /^ {2}File "(.*)", line \d+, in (.*)$/;
/** The link to the next traceback follows a message of at most this many lines. */
const maxMessageLines = 20;

/** Returns the chain whose last traceback begins at `lines[at]`. It reads `maxLines` in each direction. */
export function readTraceback(
  lines: readonly string[],
  at: number,
  maxLines: number,
): Traceback | undefined {
  if (!heading.test(lines[at] ?? '')) return undefined;
  const last = readPart(lines, at, at + maxLines);
  if (last === undefined || isContinued(lines, last.end)) return undefined;
  const messages = [...last.messages];
  let later = last;
  let isCause = true;
  for (;;) {
    const earlier = readEarlierPart(lines, later.start, Math.max(0, at - maxLines));
    if (earlier === undefined) return { ...last, start: later.start, messages };
    isCause &&= lines[later.start - 2] === causeLink || isRaisedByHandler(later, earlier);
    if (isCause) messages.push(...earlier.messages);
    later = earlier;
  }
}

/** One traceback of a chain. */
interface Part extends Traceback {
  /** The lines between its heading and its message. */
  readonly stack: readonly string[];
}

function readPart(lines: readonly string[], start: number, limit: number): Part | undefined {
  const rest = lines.slice(start + 1, limit);
  const isGroup = groupMargin.test(lines[start] ?? '');
  const boxEnd = rest.findIndex((line) => !groupMargin.test(line) && !groupRule.test(line));
  const body = isGroup
    ? rest.slice(0, boxEnd < 0 ? undefined : boxEnd).map((line) => line.replace(groupMargin, ''))
    : rest;
  const offset = body.findIndex((line) => /^\S/.test(line));
  if (offset < 0) return undefined;
  const own = body.slice(0, isGroup ? undefined : offset + 1);
  return {
    start,
    messageAt: start + 1 + offset,
    end: start + 1 + own.length,
    messages: own.filter((line) => /^\S/.test(line)),
    stack: own.slice(0, offset),
  };
}

export function isLink(line: string | undefined): boolean {
  return line === causeLink || line === contextLink;
}

function isContinued(lines: readonly string[], end: number): boolean {
  const following = lines.slice(end, end + maxMessageLines);
  return isLink(following.find((line) => isLink(line) || heading.test(line)));
}

function readEarlierPart(lines: readonly string[], at: number, limit: number): Part | undefined {
  if (!isLink(lines[at - 2])) return undefined;
  const offset = lines.slice(limit, at).findLastIndex((line) => heading.test(line));
  return offset < 0 ? undefined : readPart(lines, limit + offset, at);
}

/**
 * Whether an `except` block replaced the exception with a `raise` of its own. Any other exception in
 * that block is a new failure, such as a broken rollback, and the handled one is not its cause.
 */
function isRaisedByHandler({ stack }: Part, handled: Part): boolean {
  const nameFunction = (line = ''): string => line.replace(frame, '$1 $2');
  const at = stack.findLastIndex((line) => frame.test(line));
  return (
    nameFunction(stack[at]) === nameFunction(handled.stack[0]) &&
    /^\s+raise \S/.test(stack[at + 1] ?? '')
  );
}
