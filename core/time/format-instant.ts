/**
 * Formats the time since the start of a history: `4.9200 s`. A time in the first millisecond is in
 * microseconds, because all times of a history of in-memory operations would otherwise look the same.
 */
export function formatInstant(timeNs: number, decimals = 4): string {
  return timeNs > 0 && timeNs < 1e6
    ? `${Math.round(timeNs) / 1e3} µs`
    : `${(timeNs / 1e9).toFixed(decimals)} s`;
}
