import {
  type Histogram,
  build,
  decodeFromCompressedBase64,
  encodeIntoCompressedBase64,
} from 'hdr-histogram-js';
import { getPercentile } from '../../../core/percentile.ts';

/** A histogram of latencies, with three significant digits from a microsecond up. */
export interface Latencies {
  add(latencyNs: number): void;
  percentileMs(percentile: number): number;
  readonly meanMs: number;
  readonly maxMs: number;
  readonly count: number;
  /** HDR V2, compressed, in base64; microseconds. */
  encoded(): string;
}

/**
 * Creates an empty histogram. Only this file of the load generator uses the HDR histogram library.
 */
export function createLatencies(): Latencies {
  return wrapHistogram(emptyHistogram());
}

/** Decodes a latency histogram from the compressed base64 text that `Latencies.encoded` returns. */
export function decodeLatencies(encoded: string): Latencies {
  return wrapHistogram(decodeFromCompressedBase64(encoded, 64));
}

/** Merges histograms into a new one. */
export function mergeLatencies(all: readonly Latencies[]): Latencies {
  const sum = emptyHistogram();
  for (const each of all) sum.add(decodeFromCompressedBase64(each.encoded(), 64));
  return wrapHistogram(sum);
}

function emptyHistogram(): Histogram {
  return build({
    bitBucketSize: 64,
    autoResize: true,
    lowestDiscernibleValue: 1,
    highestTrackableValue: 2,
    numberOfSignificantValueDigits: 3,
  });
}

function wrapHistogram(histogram: Histogram): Latencies {
  return {
    // Latencies below one microsecond are recorded as one microsecond.
    add: (latencyNs) => histogram.recordValue(Math.max(1, Math.round(latencyNs / 1000))),
    percentileMs: (percentile) => getPercentile(histogram, percentile) / 1000,
    get meanMs() {
      return histogram.mean / 1000;
    },
    get maxMs() {
      return histogram.maxValue / 1000;
    },
    get count() {
      return histogram.totalCount;
    },
    encoded: () => encodeIntoCompressedBase64(histogram),
  };
}
