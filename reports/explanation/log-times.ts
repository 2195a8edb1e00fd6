import type { Records } from '../../diagnosis/scene.ts';

/** The virtual time with which dtest labels each line of a simulated program. */
const label = /^(-?\d+\.\d+) \| /u;

export function dropLabel(line: string): string {
  return line.replace(label, '');
}

/** Returns the time of a log line on the run's clock, or null if it has none. */
export function readLogTime(line: string, facts: Records['facts'], nearNs: number): number | null {
  if (typeof facts?.originAt === 'string')
    return parseTime(line, Date.parse(facts.originAt), nearNs);
  const [, seconds] = label.exec(line) ?? [];
  return facts?.originNs === undefined || seconds === undefined
    ? null
    : Math.round(1e9 * Number(seconds));
}

/** All time zones differ by a multiple of this. */
const zoneStepMs = 15 * 60_000;

/** A date that is further from the violation belongs to the data that a line quotes. */
const maxDistanceMs = 2 * 24 * 60 * 60_000;

/** `2027-01-09T21:47:01.261`, `21:47:01`, `1799531221261` or `1799531221.261` */
const time =
  /(?:(\d{4}[-/]\d\d[-/]\d\d)[T ])?\d\d:(\d\d):(\d\d(?:[.,]\d+)?)|\b(1\d{9}(?:\d{3}|\.\d+))\b/u;

/**
 * Reads a time of day or a Unix time from a line. The time zone is unknown, so of the possible times,
 * the result is the one that is nearest to the violation.
 */
function parseTime(line: string, originMs: number, nearNs: number): number | null {
  const [, date, minutes, seconds = '', unix = ''] = time.exec(line) ?? [];
  if (Number.isNaN(originMs) || seconds + unix === '') return null;
  const wallMs =
    minutes === undefined
      ? Number(unix) * (unix.includes('.') ? 1000 : 1)
      : 1000 * (60 * Number(minutes) + Number(seconds.replace(',', '.')));
  const nearMs = Number.isFinite(nearNs) ? nearNs / 1e6 : 0;
  const datedMs = minutes === undefined ? wallMs : Date.parse(date ?? '');
  if (Math.abs(datedMs - originMs - nearMs) > maxDistanceMs) return null;
  const steps = Math.round((wallMs - originMs - nearMs) / zoneStepMs);
  return Math.round(1e6 * (wallMs - originMs - steps * zoneStepMs));
}
