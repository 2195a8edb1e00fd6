// Finds the columns that say when an operation started and ended.
import { type TimeUnit, findEpochUnit, parseInstant, parseUnitSuffix } from '../times.ts';
import { type Column, type Exchange, collect, findBest, splitName } from './columns.ts';
import { type Choice, formatLiteral } from '../source-text.ts';
import type { Hints } from './hints.ts';

export interface Interval {
  readonly start: Column | undefined;
  readonly end: Column | undefined;
  readonly columns: readonly Column[];
  /** The properties of the result, or undefined if an event log has no times. */
  readonly choice: Choice | undefined;
}

interface Pair {
  readonly start: Column;
  readonly end: Column;
  readonly span: number;
}

export function findInterval(
  exchanges: readonly Exchange[],
  columns: readonly Column[],
  hints: Hints,
): Interval {
  const isEventLog = columns.some(({ isInCall }) => isInCall);
  const times = new Map(
    columns
      .map((column) => [column, exchanges.map((each) => parseInstant(column.get(each)))] as const)
      .filter(([, all]) => all.filter((time) => !Number.isNaN(time)).length > all.length / 2),
  );
  const timed = [...times.keys()];
  const pairs = timed
    .flatMap((start) => timed.map((end) => ({ start, end })))
    .filter(({ start, end }) => (isEventLog ? start.isInCall && !end.isInCall : start !== end))
    .map((pair) => ({
      ...pair,
      span: measureSpan(times.get(pair.start) ?? [], times.get(pair.end) ?? []),
    }))
    .filter(({ span }) => span > 0);
  const rate = ({ start, end }: Pair): number =>
    hints.rate(start, 'start') +
    hints.rate(end, 'end') +
    (isEventLog ? hints.rate(end, 'time') : 0);
  // Clocks advance faster than counters and ids, and all events usually have the same one.
  const maxRate = Math.max(...pairs.map(rate));
  const alike = pairs.filter(({ start, end }) => start.path === end.path);
  const isClock = (column: Column): boolean => {
    const values = collect(column, exchanges);
    return new Set(values).size > 0.9 * values.length;
  };
  const unlike = isEventLog
    ? pairs.filter(({ start, end }) => isClock(start) && isClock(end))
    : pairs;
  const unnamed = alike.length > 0 ? alike : unlike;
  const maxSpan = Math.max(...unnamed.map(({ span }) => span));
  const [pair, ...rivals] =
    maxRate > 0
      ? pairs.filter((each) => rate(each) === maxRate)
      : unnamed.filter(({ span }) => span > maxSpan / 2);
  if (pair === undefined) {
    if (isEventLog) return { start: undefined, end: undefined, columns: [], choice: undefined };
    return findDuration(exchanges, timed, hints);
  }
  const format = ({ start, end }: Pair): string => {
    const unit = findUnit(start);
    const isStated = unit !== undefined && unit === findUnit(end);
    const suffix = isStated ? `, timeUnit: '${unit}' as const` : '';
    // A word in place of the end means that the operation never returned.
    const words = [...new Set(collect(end, exchanges))].filter((each) =>
      Number.isNaN(parseInstant(each)),
    );
    const never =
      words.length === 0
        ? ''
        : `[${words.map(formatLiteral).join(', ')}].includes(${end.code}) ? null : `;
    if (!isEventLog) return `start: ${start.code}, end: ${never}${end.code}${suffix}`;
    const time = start.path === end.path ? end.code : `isCall ? ${start.code} : ${end.code}`;
    return `time: ${time}${suffix}`;
  };
  const isSame = (one: Column, other: Column): boolean =>
    exchanges.every((each) => one.get(each) === other.get(each));
  const others = rivals.filter(
    ({ start, end }) => !isSame(start, pair.start) || !isSame(end, pair.end),
  );
  const options = [pair, ...others].slice(0, 3).map((each) => `{ ${format(each)} }`);
  const question = `When did the operation start and end? Perhaps ${options.join(' or ')}`;
  const choice = others.length === 0 ? { code: format(pair) } : { question };
  return { start: pair.start, end: pair.end, columns: [pair.start, pair.end], choice };
}

/** The unit must be a separate word: `status` is not in microseconds. */
function findUnit({ path }: Column): TimeUnit | undefined {
  const last = splitName(path).at(-1) ?? '';
  const isWhole = last.length <= 2 || parseUnitSuffix(last.slice(1)) === undefined;
  return isWhole ? parseUnitSuffix(`_${last}`) : undefined;
}

/** The time that the operations cover, or 0 if these cannot be their starts and ends. */
function measureSpan(starts: readonly number[], ends: readonly number[]): number {
  // An operation that never returned may have no end, or a zero or negative one.
  const ended = starts
    .map((start, at) => ({ start, end: ends[at] ?? NaN }))
    .filter(({ start, end }) => !Number.isNaN(start) && end > 0 && end < 2 ** 62);
  const durations = ended.map(({ start, end }) => end - start).sort((one, other) => one - other);
  const median = durations[durations.length >> 1] ?? -1;
  if (ended.length <= starts.length / 2 || (durations[0] ?? -1) < 0 || durations.at(-1) === 0)
    return 0;
  const measure = (times: readonly number[]): number => Math.max(...times) - Math.min(...times);
  const distinct = new Set(ended.map(({ start }) => start)).size;
  const span = measure(ended.map(({ start }) => start));
  const endSpan = measure(ended.map(({ end }) => end));
  return median <= span && endSpan >= span / 2 && distinct > ended.length / 5 ? span : 0;
}

/** With one time and a duration, the units and the meaning of that time decide which operations overlap. */
function findDuration(
  exchanges: readonly Exchange[],
  timed: readonly Column[],
  hints: Hints,
): Interval {
  const measure = (column: Column): number =>
    Math.max(...collect(column, exchanges).map((time) => parseInstant(time) || 0));
  const named = (['start', 'end'] as const).find((role) => hints.find(timed, role) !== undefined);
  // Reads repeat keys and values, whereas few operations have the same time.
  const isDistinct = (column: Column): boolean =>
    new Set(collect(column, exchanges)).size > 0.7 * exchanges.length;
  const time = hints.find(timed, named ?? 'time') ?? findBest(timed.filter(isDistinct), measure);
  const rest = timed.filter((column) => column !== time);
  const namedDuration =
    hints.find(rest, 'duration') ?? rest.find((column) => findUnit(column) !== undefined);
  const duration =
    namedDuration ?? findBest(rest, (column) => new Set(collect(column, exchanges)).size);
  const sequential =
    '{ start: line, end: line + 0.5 } if each operation ended before the next began';
  if (time === undefined || duration === undefined) {
    const unordered =
      "If only each client's order is known, also add process: … and use --checker sequential";
    const question = `When did the operation start and end? Write { start: …, end: … }, or ${sequential}. ${unordered}`;
    return { start: undefined, end: undefined, columns: [], choice: { question } };
  }
  const [first = null] = collect(time, exchanges);
  const { timeUnit: givenUnit, durationUnit: givenDurationUnit } = hints.layout?.mapping ?? {};
  const isDate = Number.isNaN(Number(first));
  const timeUnit = givenUnit ?? findUnit(time) ?? (isDate ? 'ns' : findEpochUnit(Number(first)));
  const durationUnit = givenDurationUnit ?? findUnit(duration) ?? givenUnit;
  const code =
    `${named ?? 'start'}: ${time.code}, duration: ${duration.code}, ` +
    `timeUnit: '${timeUnit ?? durationUnit ?? 'ms'}' as const, durationUnit: '${durationUnit ?? timeUnit ?? 'ms'}' as const`;
  const isSure = [named, namedDuration, timeUnit, durationUnit].every((each) => each !== undefined);
  const question = `Is ${time.code} the start or the end, and what are the units (s, ms, us or ns)? Perhaps { ${code} }, or ${sequential}`;
  const columns = [time, duration];
  return { start: time, end: undefined, columns, choice: isSure ? { code } : { question } };
}
