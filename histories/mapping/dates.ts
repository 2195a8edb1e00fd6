import type { Json } from '../../core/json.ts';

/** What comes first in a date such as `04/05/2026`. */
export type DateOrder = 'day' | 'month';

const yearFirst = /^(?<year>\d{4})[-/.](?<month>\d\d?)[-/.](?<day>\d\d?)[T ]+(?<rest>.*)$/i;
const dotted = /^(?<day>\d\d?)\.(?<month>\d\d?)\.(?<year>\d{4}),? +(?<rest>.*)$/;
const yearLast = {
  day: /^(?<day>\d\d?)[-/](?<month>\d\d?)[-/](?<year>\d{4}),? +(?<rest>.*)$/,
  month: /^(?<month>\d\d?)[-/](?<day>\d\d?)[-/](?<year>\d{4}),? +(?<rest>.*)$/,
};
const withMonthName =
  /^(?<date>\d\d?[ -][a-z]{3,9}[ -]\d{4}|[a-z]{3,9} \d\d?, \d{4}),? +(?<rest>.*)$/i;
const timeOfDay =
  /^(\d\d?):(\d\d):(\d\d)(?:[.,:](\d+))? ?([AP]M)? ?(Z|UTC|[+-]\d\d(?::?\d\d)?)?(?: [A-Z]{3,4})?$/i;

const pad = (part: string): string => part.padStart(2, '0');

export function isTimeOfDay(text: string): boolean {
  return timeOfDay.test(text);
}

/** Nanoseconds since 1970, or null. A time without a date is on the first day. `01/02/2026` needs an order. */
export function parseDate(text: string, order?: DateOrder): bigint | null {
  const [day, time] = splitDate(text, order);
  const [, hour, minute, second, fraction = '', half, zone = 'Z'] = timeOfDay.exec(time) ?? [];
  if (hour === undefined) return null;
  const hours = half === undefined ? hour : `${(Number(hour) % 12) + (/p/i.test(half) ? 12 : 0)}`;
  const offset = /^[+-]/.test(zone) ? zone.replace(':', '').padEnd(5, '0') : 'Z';
  const ms = Date.parse(`${day}T${pad(hours)}:${minute}:${second}${offset}`);
  if (Number.isNaN(ms)) return null;
  return BigInt(ms) * 1_000_000n + BigInt(fraction.slice(0, 9).padEnd(9, '0'));
}

function splitDate(
  text: string,
  order: DateOrder | undefined,
): readonly [day: string, time: string] {
  const match = yearFirst.exec(text) ?? dotted.exec(text) ?? (order && yearLast[order].exec(text));
  const { year, month = '', day = '', rest = '' } = match?.groups ?? {};
  if (year !== undefined) return [`${year}-${pad(month)}-${pad(day)}`, rest];
  const { date, rest: time = '' } = withMonthName.exec(text)?.groups ?? {};
  const ms = date === undefined ? NaN : Date.parse(`${date} UTC`);
  return Number.isNaN(ms) ? ['1970-01-01', text] : [new Date(ms).toISOString().slice(0, 10), time];
}

/**
 * Chooses the order in which all dates exist and lie closest together. On a single day, either order
 * gives the same history. Returns undefined if the dates do not decide it.
 */
export function inferDateOrder(times: readonly Json[]): DateOrder | undefined {
  const dates = times.filter(
    (time) => typeof time === 'string' && yearLast.day.test(time),
  ) as string[];
  if (dates.length === 0) return undefined;
  const [byDay = NaN, byMonth = NaN] = (['day', 'month'] as const).map((order) => {
    const days = dates.map((date) => Date.parse(splitDate(date, order)[0]));
    const span = Math.max(...days) - Math.min(...days);
    return Number.isNaN(span) ? Infinity : span;
  });
  if (byDay === byMonth) return byDay === 0 ? 'day' : undefined;
  return byDay < byMonth ? 'day' : 'month';
}
