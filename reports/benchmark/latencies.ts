import {
  type Histogram,
  type JsHistogram,
  build,
  decodeFromCompressedBase64,
} from 'hdr-histogram-js';
import type { BenchRound } from '../../core/run/bench.ts';
import { getPercentile } from '../../core/math/percentile.ts';

/** Latencies of successful operations. All figures are 0 if there are none. */
export interface Latencies {
  readonly count: number;
  readonly meanMs: number;
  readonly maxMs: number;
  /** Returns the latency at a percentile from 0 to 100. */
  percentileMs(percentile: number): number;
}

/** An hour, in microseconds. */
const highestUs = 3600e6;

/** Decodes and merges histograms of a saved benchmark. Throws if one is malformed. */
export function decodeLatencies(encoded: readonly string[]): Latencies {
  // Each histogram covers only its own maximum; the merged one must cover them all.
  const all = build({ highestTrackableValue: highestUs, numberOfSignificantValueDigits: 3 });
  for (const text of encoded) all.add(decodeHistogram(text));
  return {
    count: all.totalCount,
    meanMs: computeMean(all as JsHistogram) / 1000,
    maxMs: all.maxValue / 1000,
    percentileMs: (percentile) => getPercentile(all, percentile) / 1000,
  };
}

/** Equals `histogram.mean`, whose iterator spends most of a comparison's time on empty buckets. */
function computeMean(histogram: JsHistogram): number {
  let sum = 0;
  for (let index = 0; index < histogram.countsArrayLength; index++) {
    const count = histogram.getCountAtIndex(index);
    if (count > 0) sum += count * histogram.medianEquivalentValue(histogram.valueFromIndex(index));
  }
  return histogram.totalCount === 0 ? 0 : sum / histogram.totalCount;
}

/** Merges the latencies of rounds. Returns `null` if no operation succeeded. */
export function mergeRoundLatencies(rounds: readonly BenchRound[]): Latencies | null {
  const all = decodeLatencies(rounds.flatMap(({ latencies }) => Object.values(latencies)));
  return all.count === 0 ? null : all;
}

/** Returns the median latency of one kind of operation, if any succeeded. */
export function findMedianMs(
  { latencies }: Pick<BenchRound, 'latencies'>,
  kind: string,
): number | undefined {
  const encoded = latencies[kind];
  const histogram = encoded === undefined ? undefined : decodeHistogram(encoded);
  return histogram?.totalCount ? getPercentile(histogram, 50) / 1000 : undefined;
}

function decodeHistogram(text: string): Histogram {
  try {
    return decodeFromCompressedBase64(text, 64);
  } catch (cause) {
    throw new Error(
      `expected a histogram (HDR V2, compressed, base64), got "${text.slice(0, 24)}…"; was the file written by dtest bench?`,
      { cause },
    );
  }
}
