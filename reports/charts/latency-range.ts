/** Smaller latencies are drawn at one microsecond, because a logarithmic scale has no zero. */
export const floorMs = 0.001;

export interface LatencyRange {
  readonly minMs: number;
  readonly maxMs: number;
}

/**
 * Returns a logarithmic axis range that contains the values, rounded outward to thirds of a decade.
 */
export function computeLogRange(lowestMs: number, highestMs: number): LatencyRange {
  if (!(lowestMs <= highestMs)) return { minMs: 0.1, maxMs: 1000 };
  const low = Math.floor(Math.log10(Math.max(lowestMs, floorMs) * 0.95) * 3) / 3;
  const high = Math.ceil(Math.log10(Math.max(highestMs, floorMs) * 1.05) * 3) / 3;
  return { minMs: 10 ** low, maxMs: 10 ** Math.max(high, low + 1) };
}
