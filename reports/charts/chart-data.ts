import { getTimedOutMs } from '../../core/run/latency.ts';
import { removeEchoReads } from '../../core/history/echo-reads.ts';
import type { Periods, Plan, RunStats, TimeRange } from '../../core/run/run.ts';
import { spanRanges } from '../../core/time/time-ranges.ts';
import { count, duration, plural, rate } from '../format.ts';
import { shorten } from '../../core/visible-text.ts';
import type { ReportInput } from '../records.ts';
import { listPeriods } from '../run-tables.ts';
import type { OpEvent } from '../../core/history/event.ts';
import { type EvidenceRegion, findEvidenceRegions } from '../operations/evidence-regions.ts';
import {
  type FaultBand,
  type Band,
  buildFaultBands,
  assignLanes,
  mergeCrowdedBands,
  createBand,
} from './fault-bands.ts';
import { findIdlePeriods } from './find-idle-periods.ts';
import { type IdlePeriod, toAxisPosition } from './idle-periods.ts';
import { type Observations, observe, ok, serviceTimeMs } from './observations.ts';

/** The data that all charts of a run share. */
export interface ChartData {
  readonly seen: Observations;
  readonly bands: readonly FaultBand[];
  /** The fault bands, the phases and the idle periods, in axis coordinates. */
  readonly shades: readonly FaultBand[];
  /**
   * Number of leading operations that count toward the metrics. The final reads after healing are
   * checked and plotted, but are not load.
   */
  readonly counted: number;
  /** Whether operations had due times, so that a delay may precede their service time. */
  readonly isOpenLoop: boolean;
  /** The clients' timeout, or 0 if it is not known. */
  readonly timeoutMs: number;
  /** The end of the load. */
  readonly loadEndS: number;
  readonly endS: number;
  /** Periods that the time axis compresses. */
  readonly idlePeriods: readonly IdlePeriod[];
  /** Length of the time axis. */
  readonly drawnS: number;
  /** Converts a time to its position on the time axis. */
  readonly toPosition: (timeS: number) => number;
  /** A one-line description of the run, for subtitles. */
  readonly line: string;
}

const cache = new WeakMap<ReportInput, ChartData>();

/** Returns the chart data of a run's load. It is cached, so the history is read only once. */
export function getChartData(run: ReportInput): ChartData {
  const cached = cache.get(run);
  if (cached !== undefined) return cached;
  const subject = gather({ ...run, history: removeEchoReads(run.history, run.plan) });
  cache.set(run, subject);
  return subject;
}

/** Returns the same data with the echo reads, which may be the evidence of a failure. */
export function getAllOperations(run: ReportInput): ChartData {
  return run.plan?.echoClients === undefined ? getChartData(run) : gather(run);
}

/** Returns whether latency figures count an operation: it is in the sample, and succeeded or timed out. */
export function hasLatency({ seen }: ChartData, at: number): boolean {
  return seen.isSampled[at] === 1 && isOkOrTimeout(seen, at);
}

export function isOkOrTimeout(seen: Observations, at: number): boolean {
  return seen.outcome[at] === ok || seen.timedOut[at] === 1;
}

/** Returns an operation's service time, in which a request without a response counts as at least the timeout. */
export function getCountedServiceMs({ seen, timeoutMs }: ChartData, at: number): number {
  const waitedMs = serviceTimeMs(seen, at);
  return seen.timedOut[at] === 1 ? getTimedOutMs(waitedMs, timeoutMs) : waitedMs;
}

function gather(run: ReportInput): ChartData {
  const seen = observe(run.history, undefined, createEvidenceTest(run));
  const { plan } = run;
  const name = shorten(run.name, 60);
  const clauses = [
    ...(plan === undefined ? [name] : describePlan(name, plan)),
    ...(seen.stride > 1 ? [`sample of 1 in ${count(seen.stride)} operations`] : []),
  ];
  const bands = buildFaultBands(seen.faults, seen.lastNs);
  const { durationMs, loadMs = durationMs, periods } = run.results.stats;
  // The period without faults may be part of the recovery check.
  const quiet = periods?.withoutFaults?.ranges.find(({ fromMs }) => fromMs >= durationMs);
  const loadEndMs = quiet?.toMs ?? loadMs;
  const counted = countedIn(seen, loadEndMs * 1e6);
  const endS = seen.lastNs > 0 ? seen.lastNs / 1e9 : 0.001;
  const idlePeriods = findIdlePeriods(seen, bands, endS);
  const labels = ['recovery and final reads', 'final reads'];
  const after = [
    ...(quiet
      ? [mark('final reads', ['recovery'], { fromMs: durationMs, toMs: quiet.fromMs })]
      : []),
    ...(counted === seen.length
      ? []
      : [createBand('final reads', labels, (quiet?.toMs ?? durationMs) / 1000, endS)]),
  ];
  const marks = [
    ...mergeCrowdedBands(bands, endS),
    ...listPeriodBands(run.results.stats),
    ...after.map(moveToPhaseLane),
  ];
  return {
    seen,
    bands,
    shades: buildShades(marks, idlePeriods),
    counted,
    isOpenLoop: seen.dueNs.some((dueNs, at) => dueNs !== seen.callNs[at]),
    timeoutMs: plan?.timeoutMs ?? 0,
    loadEndS: counted === seen.length ? endS : loadEndMs / 1000,
    endS,
    idlePeriods,
    drawnS: toAxisPosition(endS, idlePeriods),
    toPosition: (timeS) => toAxisPosition(timeS, idlePeriods),
    line: clauses.join(', '),
  };
}

/** The timeline of a page shows what happened this long before and after a violation. */
const evidenceMarginNs = 50e6;

/** Returns a test for the operations that a sample must keep: those on a violated key, and those around a violation. */
function createEvidenceTest(run: ReportInput): (invoke: OpEvent, endNs: number) => boolean {
  let regions: readonly EvidenceRegion[] | undefined;
  return ({ key, timeNs }, endNs) =>
    (regions ??= findEvidenceRegions(run)).some(
      (region) =>
        (timeNs <= region.toNs && endNs >= region.fromNs && region.key === String(key)) ||
        Math.abs(timeNs - region.focusToNs) <= evidenceMarginNs ||
        region.blamed.some(({ callNs }) => callNs === timeNs),
    );
}

/** Marks where the figures of a run come from, and the time that is in none of them. */
function listPeriodBands(stats: RunStats): Band[] {
  if (stats.periods === undefined) return [];
  const { warmUpMs, underFaults } = stats.periods;
  const gap = underFaults?.longestGap;
  const phases = listPeriods(stats).map(({ name, throughput, ranges = [] }) =>
    mark('period', [`${name}: ${rate(throughput)}`, name, rate(throughput)], spanRanges(ranges)),
  );
  if (warmUpMs > 0) phases.push(mark('warm-up', ['warm-up'], { fromMs: 0, toMs: warmUpMs }));
  return [
    ...listHoldBands(stats.periods),
    ...(gap === undefined ? [] : [mark('longest gap', describeGap(gap.durationMs), gap)]),
    ...phases.map(moveToPhaseLane),
  ];
}

export function listHoldBands(periods: Periods | undefined): Band[] {
  return (periods?.holds ?? []).map((hold) => mark('clients held', ['clients held'], hold));
}

function mark(kind: string, labels: readonly string[], { fromMs, toMs }: TimeRange): Band {
  return createBand(kind, labels, fromMs / 1000, toMs / 1000);
}

function describeGap(durationMs: number): string[] {
  const length = duration(durationMs);
  return [`no progress for ${length}`, length];
}

function moveToPhaseLane(band: Band): Band {
  return { ...band, laneName: 'phase' };
}

function describePlan(name: string, plan: Plan): readonly string[] {
  return [
    `${name}: ${shorten(plan.workload, 40)} on ${shorten(plan.system, 40)}`,
    plan.world,
    plural(plan.nodes, 'node'),
    plural(plan.concurrency, 'client'),
    ...(plan.rate > 0 ? [`${count(plan.rate)} ops/s open loop`] : []),
  ];
}

/**
 * Counts the operations of the load, which come first because operations are in order of
 * invocation.
 */
function countedIn({ callNs, length }: Observations, loadEndNs: number): number {
  const first = callNs.findIndex((each) => each > loadEndNs);
  return first === -1 ? length : first;
}

function buildShades(bands: readonly Band[], idlePeriods: readonly IdlePeriod[]): FaultBand[] {
  const place = (timeS: number): number => toAxisPosition(timeS, idlePeriods);
  const moved = [...bands, ...idlePeriods.map(idleBand)].map((band) => ({
    ...band,
    beginS: place(band.beginS),
    activeS: band.activeS === null ? null : place(band.activeS),
    healS: place(band.healS),
    endS: place(band.endS),
  }));
  return assignLanes(moved);
}

function idleBand({ fromS, toS }: IdlePeriod): Band {
  const lasted = duration((toS - fromS) * 1000);
  const labels = [`no operation for ${lasted}, compressed`, `no operation for ${lasted}`, lasted];
  return createBand('idle', labels, fromS, toS);
}

/** Formats the operation counts: `14,623 operations and 110 final reads`. */
export function describeOperationCount({ seen, counted }: ChartData): string {
  const last = seen.length === seen.total ? seen.length - counted : 0;
  const load = plural(seen.total - last, 'operation');
  return last === 0 ? load : `${load} and ${plural(last, 'final read')}`;
}

/** Formats the faults for a chart description: `Faults: partition 3 times, kill 1 time.` */
export function describeFaultBands(bands: readonly FaultBand[]): string {
  if (bands.length === 0) return 'No faults.';
  const byKind = Map.groupBy(bands, ({ kind }) => kind);
  const counts = [...byKind].map(([kind, own]) => `${kind} ${plural(own.length, 'time')}`);
  return `Faults: ${counts.join(', ')}.`;
}
