import type { Json } from '../core/json.ts';
import type { ThresholdResult } from '../core/run/run.ts';
import { clip } from '../core/visible-text.ts';
import { splitThreshold } from '../core/run/threshold-text.ts';

/**
 * Formats a number with thousands separators. The locale is fixed, so that reports do not depend on
 * the machine.
 */
export function count(value: number): string {
  // Loading the locale data takes longer than checking a small history.
  if (Number.isSafeInteger(value)) return String(value).replace(/\B(?=(?:\d{3})+$)/g, ',');
  return Number.isFinite(value) ? value.toLocaleString('en-US') : '–';
}

/**
 * Formats a duration with three significant digits in µs, ms or s. Returns a dash if it is not
 * finite.
 */
export function duration(valueMs: number): string {
  if (!Number.isFinite(valueMs)) return '–';
  if (valueMs > 0 && valueMs < 0.1) return `${digits(valueMs * 1000)} µs`;
  return valueMs < 1000 ? `${digits(valueMs)} ms` : `${digits(valueMs / 1000)} s`;
}

/** Formats a latency. One that falls among the timeouts is rounded down to two digits: `over 2 s`. */
export function formatLatency(valueMs: number, isLowerBound: boolean): string {
  if (!isLowerBound || !(valueMs > 0)) return duration(valueMs);
  const step = 10 ** (Math.floor(Math.log10(valueMs)) - 1);
  // A histogram keeps three digits, and may store 2 s as 1.9999 s.
  return `over ${duration(Math.floor((valueMs * 1.001) / step) * step)}`;
}

/** Formats a rate per second, or a dash if it is not finite. */
export function rate(perSecond: number): string {
  return Number.isFinite(perSecond) ? `${digits(perSecond)}/s` : '–';
}

/** Formats a threshold's measured value with enough digits to distinguish it from the limit. */
export function formatMeasured({ text, measured, isLowerBound }: ThresholdResult): string {
  if (!Number.isFinite(measured)) return '–';
  if (isLowerBound === true) return formatLatency(measured, true);
  const metric = splitThreshold(text)?.metric;
  const unit = metric === 'throughput' ? '/s' : metric === 'errors' ? ' %' : ' ms';
  return `${String(Number(measured.toPrecision(5)))}${unit}`;
}

/** Formats an approximate duration: `40 s`, `3 min`, `2 h 10 min`. */
export function formatRoughDuration(ms: number): string {
  if (ms < 90_000) return `${Math.ceil(ms / 1000)} s`;
  const minutes = Math.round(ms / 60_000);
  return minutes < 90 ? `${minutes} min` : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}

/** Formats an ISO timestamp to the minute: `2026-01-31 12:00`. */
export function formatStartTime(startedAt: string): string {
  return startedAt.slice(0, 16).replace('T', ' ');
}

/** Returns `missed`, with the reason if the measured value does not explain it. */
export function formatMissedThreshold({ why }: ThresholdResult): string {
  return why === undefined ? 'missed' : `missed: ${clip(why, 200)}`;
}

/** Formats a number with at least three significant digits and thousands separators. */
export function digits(value: number): string {
  if (!Number.isFinite(value)) return '–';
  if (Math.abs(value) >= 100) return count(Math.round(value));
  return String(Number(value.toPrecision(3)));
}

/** Formats a count with its noun: `1 fault`, `2 faults`. */
export function plural(number: number, noun: string): string {
  return `${count(number)} ${noun}${number === 1 ? '' : 's'}`;
}

/** Formats a value as one line of JSON, truncated to `limit` characters with a note. */
export function jsonText(value: Json | undefined, limit: number): string {
  if (value === undefined) return '–';
  return clip(JSON.stringify(value), limit);
}

/** Formats a string without quotes, and any other value as JSON. */
export function plainText(value: Json | undefined, limit: number): string {
  return typeof value === 'string' ? clip(value, limit) : jsonText(value, limit);
}

/** Formats the non-zero fields of an object: `errors 12, leader changes 2`. */
export function formatFields(
  values: Readonly<Record<string, Json | undefined>>,
  limit: number,
): string {
  const entries = Object.entries(values).filter(([, value]) => value !== undefined && value !== 0);
  const fields = entries.map(([name, value]) => {
    const spaced = name.replace(
      /([a-z])([A-Z])/gu,
      (_, a: string, b: string) => `${a} ${b.toLowerCase()}`,
    );
    return `${spaced} ${typeof value === 'number' ? digits(value) : plainText(value, limit)}`;
  });
  return clip(fields.join(', '), limit);
}

/** Joins items as in a sentence: `a, b and c`. */
export function joinWithAnd(items: readonly string[]): string {
  return new Intl.ListFormat('en-GB').format(items);
}

/** Formats a probability, to follow that word: `of 3.2 %`, or `below 0.1 %`. It rounds down, so that 4.99 % is not 5 %. */
export function formatChance(chance: number): string {
  return chance < 0.001 ? 'below 0.1 %' : `of ${(Math.floor(1000 * chance) / 10).toFixed(1)} %`;
}

/** Says how rare a bug is, as in `fewer than 10 % of runs show`. The share is rounded up to one or two digits. */
export function formatUndetected(share: number): string {
  const step = 10 ** Math.min(0, Math.floor(Math.log10(100 * share)));
  const percent = Number((Math.ceil((100 * share) / step) * step).toPrecision(3));
  return `fewer than ${percent} % of runs show`;
}
