import { UsageError } from '../../core/failure.ts';

const unitsMs: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000 };

/** Parses a duration such as `30s`, `500ms`, `2m` or `1h` into milliseconds. Zero is rejected. */
export function parseDuration(text: string, what: string): number {
  const match = /^(\d+(?:\.\d+)?)(ms|s|m|h)$/.exec(text.trim());
  const unitMs = unitsMs[match?.[2] ?? ''];
  if (match === null || unitMs === undefined || Number(match[1]) === 0) {
    throw new UsageError(`expected a duration for ${what} such as 30s, 500ms or 2m, got "${text}"`);
  }
  return Number(match[1]) * unitMs;
}

/** Formats milliseconds in the largest unit that gives an integer, such as `30s`. */
export function formatDuration(ms: number): string {
  if (ms % 60_000 === 0 && ms >= 60_000) return `${String(ms / 60_000)}m`;
  if (ms % 1000 === 0 && ms >= 1000) return `${String(ms / 1000)}s`;
  return `${String(ms)}ms`;
}
