/** The part of an HdrHistogram that percentiles need. */
interface Histogram {
  readonly maxValue: number;
  getValueAtPercentile(percentile: number): number;
}

/**
 * Returns a percentile, capped at the maximum: the library rounds up to the end of a bucket, which
 * may exceed it.
 */
export function getPercentile(histogram: Histogram, percentile: number): number {
  return Math.min(histogram.maxValue, histogram.getValueAtPercentile(percentile));
}
