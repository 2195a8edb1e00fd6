import {
  type Bucket,
  type CampaignSummary,
  type FaultSummary,
  type Outcome,
  type OutcomeCounts,
  outcomes,
} from '../reports/campaign/campaign-summary.ts';
import type { Gap } from './digest.ts';
import { type ResultLine, countEffectiveFaults, countOperations } from './result-line.ts';

/** Aggregates statistics of many runs in constant memory. */
export interface Tally {
  add(line: ResultLine): void;
  done(): number;
  counts(): OutcomeCounts;
  gaps(): Readonly<Record<Gap, number>>;
  /** Returns a combination's outcome counts and its throughput in seeds per second per thread. */
  combination(index: number): { readonly counts: OutcomeCounts; readonly seedsPerSecond: number };
  faults(): readonly FaultSummary[];
  operations(): CampaignSummary['operations'];
  operationsPerRun(): readonly Bucket[];
  bitesPerRun(): readonly Bucket[];
  /**
   * Returns the number of a combination's runs that report coverage, and how many reached each
   * coverage point.
   */
  reached(combination: number): CombinationCoverage;
  virtualMs(): number;
  events(): number;
}

export interface CombinationCoverage {
  readonly surveyed: number;
  readonly coveragePoints: ReadonlyMap<string, number>;
}

type Counter = Record<Outcome, number>;

/** Creates an accumulator of statistics over a campaign's runs. */
export function createTally(combinations: number): Tally {
  const counts = zeroCounts();
  const gaps = { 'unrepeated-failure': 0, hang: 0, 'harness-error': 0, 'incomplete-run': 0 };
  const parts = Array.from({ length: combinations }, () => ({
    counts: zeroCounts(),
    wallMs: 0,
    surveyed: 0,
    coveragePoints: new Map<string, number>(),
  }));
  const faults = new Map<string, MutableFault>();
  const operations = { ok: 0, fail: 0, info: 0, mismatch: 0 };
  const perRun: Histogram = [];
  const effectiveFaults: Histogram = [];
  const total = { virtualMs: 0, events: 0 };
  return {
    add(line) {
      counts[line.outcome]++;
      if (line.gap !== undefined) gaps[line.gap]++;
      const part = parts[line.combination];
      if (part !== undefined) {
        part.counts[line.outcome]++;
        part.wallMs += line.wallMs;
        if (line.reached !== undefined) part.surveyed++;
        for (const name of line.reached ?? []) {
          part.coveragePoints.set(name, (part.coveragePoints.get(name) ?? 0) + 1);
        }
      }
      for (const name of ['ok', 'fail', 'info', 'mismatch'] as const) {
        operations[name] += line[name] ?? 0;
      }
      addFaults(faults, line);
      addToHistogram(perRun, countOperations(line));
      addToHistogram(effectiveFaults, countEffectiveFaults(line));
      total.virtualMs += line.virtualMs;
      total.events += line.events;
    },
    done: () => totalRuns(counts),
    counts: () => ({ ...counts }),
    gaps: () => ({ ...gaps }),
    combination(index) {
      const { counts: own, wallMs } = parts[index] ?? { counts: zeroCounts(), wallMs: 0 };
      return {
        counts: { ...own },
        seedsPerSecond: wallMs === 0 ? 0 : (1000 * totalRuns(own)) / wallMs,
      };
    },
    faults: () => [...faults.values()].map((each) => ({ ...each })),
    operations: () => ({ ...operations }),
    operationsPerRun: () => listBuckets(perRun),
    bitesPerRun: () => listBuckets(effectiveFaults),
    reached: (index) => parts[index] ?? { surveyed: 0, coveragePoints: new Map() },
    virtualMs: () => total.virtualMs,
    events: () => total.events,
  };
}

/** Sums the run counts of all outcomes. */
export function totalRuns(counts: OutcomeCounts): number {
  return outcomes.reduce((sum, outcome) => sum + counts[outcome], 0);
}

function zeroCounts(): Counter {
  return { valid: 0, invalid: 0, crashed: 0, unknown: 0 };
}

type MutableFault = { -readonly [Field in keyof FaultSummary]: FaultSummary[Field] };

function addFaults(into: Map<string, MutableFault>, line: ResultLine): void {
  for (const [fault, { injected, bit }] of Object.entries(line.faults)) {
    const sum = into.get(fault) ?? { fault, injected: 0, bit: 0, runs: 0, runsBitten: 0 };
    sum.injected += injected;
    sum.bit += bit;
    if (injected > 0) sum.runs++;
    if (bit > 0) sum.runsBitten++;
    into.set(fault, sum);
  }
}

/** The number of runs in each bucket. Buckets start at 0, 1, 2, 5, 10, 20, 50 and so on. */
type Histogram = number[];

function addToHistogram(histogram: Histogram, value: number): void {
  let at = 0;
  while (bucketStart(at + 1) <= value) at++;
  while (histogram.length <= at) histogram.push(0);
  histogram[at] = (histogram[at] ?? 0) + 1;
}

/** Returns the buckets from the first non-empty one to the last. */
function listBuckets(histogram: Histogram): readonly Bucket[] {
  return histogram
    .map((runs, at) => ({ from: bucketStart(at), to: bucketStart(at + 1) - 1, runs }))
    .slice(histogram.findIndex((runs) => runs > 0));
}

const steps = [1, 2, 5] as const;

function bucketStart(bucket: number): number {
  if (bucket === 0) return 0;
  const at = bucket - 1;
  return (steps[at % steps.length] ?? 1) * 10 ** Math.floor(at / steps.length);
}
