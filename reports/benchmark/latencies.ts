import {
  type Histogram,
  type JsHistogram,
  build,
  decodeFromCompressedBase64,
} from 'hdr-histogram-js';
import type { BenchRound } from '../../core/run/bench.ts';
import { getPercentile } from '../../core/math/percentile.ts';

/** Latencies of the operations that succeeded or timed out. All figures are 0 if there are none. */
export interface Latencies {
  readonly count: number;
  readonly meanMs: number;
  readonly maxMs: number;
  /** The shortest timeout, or Infinity if there is none. A percentile from here on is only a lower bound. */
  readonly lowerBoundFromMs: number;
  /** Returns the latency at a percentile from 0 to 100. */
  percentileMs(percentile: number): number;
}

/** An hour, in microseconds. */
const highestUs = 3600e6;

/** The part of a round, or of one of its regions, that has its latencies. */
export type RoundLatencies = Pick<
  BenchRound,
  'latencies' | 'lateLatencies' | 'timeouts' | 'earlyTimeouts'
>;

export interface DecodeOptions {
  /** The kind of operation. Default: all kinds. */
  readonly kind?: string;
}

/** Decodes and merges the histograms of rounds. Throws if one is malformed. */
export function decodeLatencies(
  rounds: readonly RoundLatencies[],
  { kind }: DecodeOptions = {},
): Latencies {
  const decode = (byKind: RoundLatencies['timeouts'] = {}): Histogram[] =>
    Object.entries(byKind).flatMap(([name, text]) =>
      kind === undefined || name === kind ? decodeHistogram(text) : [],
    );
  // Each histogram covers only its own maximum; the merged one must cover them all.
  const all = createHistogram();
  const early: Histogram[] = [];
  let shortestTimeoutUs = Infinity;
  for (const round of rounds) {
    const successes = decode(round.latencies);
    const timeouts = decode(round.timeouts);
    for (const each of [...successes, ...decode(round.lateLatencies), ...timeouts]) all.add(each);
    early.push(...decode(round.earlyTimeouts));
    for (const each of timeouts)
      shortestTimeoutUs = Math.min(shortestTimeoutUs, each.getValueAtPercentile(0));
  }
  // An early timeout counts only for the figures that it raises.
  const variants = early.length === 0 ? [all] : [all, mergeHistograms([all, ...early])];
  const takeLargestMs = (getUs: (histogram: Histogram) => number): number =>
    Math.max(...variants.map(getUs)) / 1000;
  return {
    count: all.totalCount,
    meanMs: takeLargestMs((each) => computeMean(each as JsHistogram)),
    maxMs: takeLargestMs(({ maxValue }) => maxValue),
    lowerBoundFromMs: shortestTimeoutUs / 1000,
    percentileMs: (percentile) => takeLargestMs((each) => getPercentile(each, percentile)),
  };
}

function mergeHistograms(histograms: readonly Histogram[]): Histogram {
  const merged = createHistogram();
  for (const each of histograms) merged.add(each);
  return merged;
}

function createHistogram(): Histogram {
  return build({ highestTrackableValue: highestUs, numberOfSignificantValueDigits: 3 });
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

/** Merges the latencies of rounds. Returns `null` if no operation succeeded or timed out. */
export function mergeRoundLatencies(
  rounds: readonly RoundLatencies[],
  options?: DecodeOptions,
): Latencies | null {
  const all = decodeLatencies(rounds, options);
  return all.count === 0 ? null : all;
}

/** Returns the median latency of one kind of operation, if it has any. */
export function findMedianMs(round: RoundLatencies, kind: string): number | undefined {
  return mergeRoundLatencies([round], { kind })?.percentileMs(50);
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
