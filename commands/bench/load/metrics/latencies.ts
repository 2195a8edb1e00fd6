import { build, encodeIntoCompressedBase64 } from 'hdr-histogram-js';
import { getPercentile } from '../../../../core/math/percentile.ts';

/** Records latencies, with three significant digits from a microsecond up. */
export interface Latencies {
  add(latencyNs: number): void;
  percentileMs(percentile: number): number;
  readonly maxMs: number;
  readonly count: number;
  /** HDR V2, compressed, in base64; microseconds. */
  encoded(): string;
}

/**
 * Creates an empty histogram. Only this file of the load generator uses the HDR histogram library.
 */
export function createLatencies(): Latencies {
  const histogram = build({
    bitBucketSize: 64,
    autoResize: true,
    lowestDiscernibleValue: 1,
    highestTrackableValue: 2,
    numberOfSignificantValueDigits: 3,
  });
  return {
    // Latencies below one microsecond are recorded as one microsecond.
    add: (latencyNs) => histogram.recordValue(Math.max(1, Math.round(latencyNs / 1000))),
    percentileMs: (percentile) => getPercentile(histogram, percentile) / 1000,
    get maxMs() {
      return histogram.maxValue / 1000;
    },
    get count() {
      return histogram.totalCount;
    },
    encoded: () => encodeIntoCompressedBase64(histogram),
  };
}
