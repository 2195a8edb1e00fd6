// Reads the header that a logger puts before its message: the time and the level.
// cspell:ignore erro logfmt levelname glog DIWEF

/** The names of levels, with the abbreviations of common loggers. */
const lowerLevels =
  'trace|trc|debug|dbg|detail|info|information|inf|log|notice|note|system|warn|warning|wrn';
const fatalLevels = 'emergency|fatal|ftl|panic';
const errorLevels = `error|erro|err|severe|critical|crit|alert|${fatalLevels}`;

const name = `(?:${lowerLevels}|${errorLevels})`;

/** A name counts as a level only if it is set apart from prose, so "failed to load info" has none. */
const levelPattern = new RegExp(
  [
    // A field of JSON or logfmt. MongoDB's is "s", with one letter, and that of pino is a number.
    String.raw`(?:\b(?:level|levelname|lvl|severity)|"s)"?[:=] ?"?(\w+)`,
    String.raw`[[<\t] ?(${name}) *[\]>\t]`,
    `^(${name}):`,
    // The header of glog begins with the level's letter and the date.
    String.raw`^([DIWEF])\d{4} `,
    // Redis and Valkey mark each level below a warning with a sign.
    String.raw`^\d+:[A-Z] .{24} ([.*-]) `,
  ].join('|'),
  'i',
);
const capitalLevel = new RegExp(String.raw`\b(${name.toUpperCase()})\b`);
const levelsFrom = {
  error: new RegExp(`^(?:${errorLevels}|e|f|[56]0)$`, 'i'),
  fatal: new RegExp(`^(?:${fatalLevels}|f|60)$`, 'i'),
};

/** Returns whether a line's level is `minLevel` or worse, or undefined if it states no level. */
export function hasErrorLevel(
  line: string,
  minLevel: 'error' | 'fatal' = 'error',
): boolean | undefined {
  // A message may quote another level, so the first one counts.
  const [first] = [levelPattern.exec(line), capitalLevel.exec(line)]
    .filter((match) => match !== null)
    .sort((one, other) => one.index - other.index);
  if (first === undefined) return undefined;
  // A component may add a level of its own, as in `[ERROR] [FATAL]`.
  const [, next = ''] = /^ ?\[(\w+)\]/.exec(line.slice(first.index + first[0].length)) ?? [];
  const level = first.slice(1).find(Boolean) ?? '';
  return (
    levelsFrom[minLevel].test(level) ||
    (levelsFrom.error.test(level) && levelsFrom.fatal.test(next))
  );
}

const timeOfDay = /\d\d:\d\d:\d\d\S*(?: [A-Z]{1,4}T\b| UTC\b| [AP]M\b)?/;
/** A header ends this early. A later time belongs to the message. */
const maxHeaderLength = 60;
const nameOfDate =
  /^\W*(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec|Mon|Tue|Wed|Thu|Fri|Sat|Sun)\W*$/;

/** Removes the date, the time and the process ID with which a line begins. */
export function dropTimestamp(line: string): string {
  const time = timeOfDay.exec(line);
  if (time === null || time.index > maxHeaderLength) return line;
  const end = time.index + time[0].length;
  const words = line
    .slice(0, end - time[0].length + 1)
    .split(/\s+/)
    .filter((word) => !/\d/.test(word) && !nameOfDate.test(word));
  const message = line.slice(end).replace(/^(?:\s+[^\p{L}\s]+(?=\s))*\s*/u, '');
  return [...words, message].join(' ').trim();
}
