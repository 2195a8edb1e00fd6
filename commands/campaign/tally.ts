import {
  type Bucket,
  type FaultSummary,
  type Outcome,
  type OutcomeCounts,
  outcomes,
} from '../../core/run/campaign-summary.ts';
import { type CallKindTotal, addCallKind } from './storage-calls.ts';
import { type ResultLine, countEffectiveFaults, countOperations } from './result-line.ts';
import type { CoveredBlocks } from '../../core/simulation/code-coverage.ts';
import { listBlocks } from '../../worlds/simulator/go/block-set.ts';
import { ObligationTally } from './obligation-tally.ts';
import { RecoveryTally } from './recovery-tally.ts';

/** The statistics of one combination's runs. */
class CombinationTally {
  readonly counts = zeroCounts();
  wallMs = 0;
  /** The number of runs that report coverage. */
  surveyed = 0;
  /** How many runs reached each coverage point. */
  readonly coveragePoints = new Map<string, number>();
  /** By kind, the storage calls of a simulated program. */
  readonly storageCalls = new Map<string, CallKindTotal>();

  /** The throughput per thread. */
  get seedsPerSecond(): number {
    return this.wallMs === 0 ? 0 : (1000 * totalRuns(this.counts)) / this.wallMs;
  }
}

/** Aggregates statistics of many runs in constant memory. */
export class Tally {
  readonly counts = zeroCounts();
  readonly gaps = { 'unrepeated-failure': 0, hang: 0, 'harness-error': 0, 'incomplete-run': 0 };
  /** The causes of the doubts that decided runs. */
  readonly doubts = new Set<string>();
  readonly faults = new Map<string, MutableFault>();
  readonly operations = { ok: 0, fail: 0, info: 0, mismatch: 0 };
  readonly operationsPerRun: Histogram = [];
  readonly effectiveFaultsPerRun: Histogram = [];
  /** By program, the blocks that any run has executed. */
  readonly coveredBlocks = new Map<string, Set<number>>();
  readonly lockOrders = new Set<string>();
  /** For each goal of a program, whether it has held in any run. */
  readonly goals = new Map<string, boolean>();
  /** See `sparedFiles` in a run's digest. Only the first list is kept. */
  sparedFiles: readonly string[] | undefined;
  readonly recoveries = new RecoveryTally();
  readonly obligations = new ObligationTally();
  readonly #combinations: CombinationTally[] = [];
  virtualMs = 0;
  events = 0;

  /** `isConclusive` says whether the run could have shown any bug that is not known. */
  add(line: ResultLine, isConclusive: boolean): void {
    this.counts[line.outcome]++;
    if (line.gap !== undefined) this.gaps[line.gap]++;
    if (line.gap === 'incomplete-run') this.doubts.add(line.kind ?? '');
    const part = this.combination(line.combination);
    part.counts[line.outcome]++;
    part.wallMs += line.wallMs;
    if (line.reached !== undefined) part.surveyed++;
    for (const name of line.reached ?? []) {
      part.coveragePoints.set(name, (part.coveragePoints.get(name) ?? 0) + 1);
    }
    for (const kind of line.storageCalls ?? [])
      addCallKind(part.storageCalls, { ...kind, runs: 1 });
    for (const name of ['ok', 'fail', 'info', 'mismatch'] as const) {
      this.operations[name] += line[name] ?? 0;
    }
    if (line.covered !== undefined) addBlocks(this.coveredBlocks, line.covered);
    for (const places of line.covered?.lockOrders ?? []) this.lockOrders.add(places);
    for (const [goal, hasHeld] of Object.entries(line.goals ?? {}))
      if (this.goals.get(goal) !== true) this.goals.set(goal, hasHeld);
    this.sparedFiles ??= line.sparedFiles;
    this.recoveries.add(line);
    this.obligations.add(line, isConclusive);
    addFaults(this.faults, line);
    addToHistogram(this.operationsPerRun, countOperations(line));
    addToHistogram(this.effectiveFaultsPerRun, countEffectiveFaults(line));
    this.virtualMs += line.virtualMs;
    this.events += line.events;
  }

  /** Records that the second run of a counted seed has differed from the first. */
  addUnrepeatedRun(): void {
    this.gaps['unrepeated-failure']++;
  }

  done(): number {
    return totalRuns(this.counts);
  }

  combination(index: number): CombinationTally {
    return (this.#combinations[index] ??= new CombinationTally());
  }
}

/** Sums the run counts of all outcomes. */
export function totalRuns(counts: OutcomeCounts): number {
  return outcomes.reduce((sum, outcome) => sum + counts[outcome], 0);
}

function zeroCounts(): Record<Outcome, number> {
  return { valid: 0, invalid: 0, crashed: 0, unknown: 0 };
}

function addBlocks(into: Map<string, Set<number>>, { code, blocks }: CoveredBlocks): void {
  const all = into.get(code) ?? new Set();
  for (const block of listBlocks(blocks)) all.add(block);
  into.set(code, all);
}

type MutableFault = { -readonly [Field in keyof FaultSummary]: FaultSummary[Field] };

function addFaults(into: Map<string, MutableFault>, line: ResultLine): void {
  for (const [fault, { injected, effective }] of Object.entries(line.faults)) {
    const sum = into.get(fault) ?? { fault, injected: 0, effective: 0, runs: 0, runsAffected: 0 };
    sum.injected += injected;
    sum.effective += effective;
    if (injected > 0) sum.runs++;
    if (effective > 0) sum.runsAffected++;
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
export function listBuckets(histogram: Histogram): readonly Bucket[] {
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
