// Everything that reads the time, the time zone or the locale. A node lives in UTC and speaks en-US.
import type { Platform } from '../../platform.ts';
import { refuseOtherMembers } from '../../program/refusals.ts';
import type { Host } from '../host.ts';
import { defineLazily } from './borrow.ts';

type Method = (this: unknown, ...args: unknown[]) => unknown;
type Methods = Record<string, Method>;

const locale = 'en-US';

export function installClocks({ wallMs, nowMs }: Host, refuse: Platform['refuse']): void {
  const startMs = nowMs();
  const performance = { timeOrigin: wallMs(), now: () => nowMs() - startMs };
  const ignored = { mark: () => undefined, measure: () => undefined };
  Object.assign(globalThis, {
    Date: simulateDate(wallMs),
    performance: refuseOtherMembers({ ...performance, ...ignored }, 'performance', refuse),
  });
  useUtc();
  useLocale(Date.prototype, ['toLocaleString', 'toLocaleDateString', 'toLocaleTimeString']);
  useLocale(Number.prototype, ['toLocaleString']);
  useLocale(String.prototype, ['localeCompare'], 1);
  const original: object = Intl;
  defineLazily({ Intl: () => simulateIntl(original as Methods, wallMs) });
  // Node.js can be built without Temporal.
  if (typeof Temporal === 'object') Object.assign(Temporal.Now, simulateTemporalNow(wallMs));
}

function simulateTemporalNow(wallMs: () => number): typeof Temporal.Now {
  const instant = (): Temporal.Instant => Temporal.Instant.fromEpochMilliseconds(wallMs());
  const zoned = (zone: Temporal.TimeZoneLike = 'UTC'): Temporal.ZonedDateTime =>
    instant().toZonedDateTimeISO(zone);
  return {
    instant,
    timeZoneId: () => 'UTC',
    zonedDateTimeISO: zoned,
    plainDateTimeISO: (zone) => zoned(zone).toPlainDateTime(),
    plainDateISO: (zone) => zoned(zone).toPlainDate(),
    plainTimeISO: (zone) => zoned(zone).toPlainTime(),
  };
}

function simulateDate(wallMs: () => number): DateConstructor {
  const toArguments = (given: readonly unknown[]): readonly unknown[] => {
    if (given.length === 1) return given;
    return [given.length === 0 ? wallMs() : Date.UTC(...(given as [number, number]))];
  };
  const Simulated = new Proxy(Date, {
    construct: (target, given, subclass) =>
      Reflect.construct(target, toArguments(given), subclass) as object,
    apply: () => new Date().toString(),
  });
  Date.now = () => wallMs();
  Date.prototype.constructor = Simulated;
  return Simulated;
}

const dateFields = ['FullYear', 'Month', 'Date', 'Hours', 'Minutes', 'Seconds', 'Milliseconds'];

function useUtc(): void {
  const methods = Date.prototype as unknown as Methods;
  for (const field of dateFields) {
    methods[`get${field}`] = methods[`getUTC${field}`] as Method;
    methods[`set${field}`] = methods[`setUTC${field}`] as Method;
  }
  /** Rearranges the words of `Fri, 15 Jan 2027 08:00:00 GMT`. */
  const reformat = (build: (date: string, time: string) => string) =>
    function (this: Date): string {
      const [day = '', date, month, year, time] = this.toUTCString().split(/,? /u);
      if (time === undefined) return 'Invalid Date';
      const zone = 'GMT+0000 (Coordinated Universal Time)';
      return build([day, month, date, year].join(' '), `${time} ${zone}`);
    };
  Object.assign(methods, {
    getDay: methods.getUTCDay,
    getTimezoneOffset: () => 0,
    toString: reformat((date, time) => `${date} ${time}`),
    toDateString: reformat((date) => date),
    toTimeString: reformat((_, time) => time),
  });
}

/** Fills in the locale and the time zone, which are at this position and the next. */
function withDefaults(given: readonly unknown[], position: number): unknown[] {
  const [locales = locale, options] = given.slice(position);
  return [...given.slice(0, position), locales, { timeZone: 'UTC', ...(options as object) }];
}

function useLocale(prototype: object, names: readonly string[], position = 0): void {
  const methods = prototype as Methods;
  for (const name of names) {
    const original = methods[name] as Method;
    methods[name] = function (...given) {
      return original.apply(this, withDefaults(given, position));
    };
  }
}

function simulateIntl(intl: Methods, wallMs: () => number): object {
  const prototype = (intl.DateTimeFormat as Method).prototype as Methods;
  // oxlint-disable-next-line typescript/unbound-method -- It is called with its receiver.
  const getFormat = Object.getOwnPropertyDescriptor(prototype, 'format')?.get as () => Method;
  const formatToParts = prototype.formatToParts as Method;
  Object.defineProperty(prototype, 'format', {
    get(this: unknown) {
      return (date: unknown = wallMs()) => getFormat.call(this)(date);
    },
  });
  prototype.formatToParts = function (date = wallMs()) {
    return formatToParts.call(this, date);
  };
  for (const name of Object.getOwnPropertyNames(intl)) {
    const service = intl[name] as Method;
    if (!('supportedLocalesOf' in service)) continue;
    const construct = (target: Method, given: unknown[]): object =>
      Reflect.construct(target, withDefaults(given, 0)) as object;
    intl[name] = new Proxy(service, {
      construct,
      apply: (target, _, given) => construct(target, given),
    });
  }
  return intl;
}
