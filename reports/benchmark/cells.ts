import { formatWorld } from '../../core/cluster.ts';
import { countErrors } from '../../core/errors.ts';
import type { Bench, BenchCell, BenchRound, Load } from '../../core/bench.ts';
import { type MarkName, type Series, getLineMark } from '../charts/definition.ts';
import { count, plural, rate } from '../format.ts';
import { shorten } from '../markup/visible.ts';
import { describeMix } from './cell-labels.ts';
import { type Summary, summarizeValues } from './summary.ts';
import { type Latencies, mergeRoundLatencies } from './latencies.ts';

/** A cell with statistics over its rounds. */
export interface MeasuredCell {
  readonly cell: BenchCell;
  readonly rounds: readonly BenchRound[];
  /** The line style of its system, which is the same in all charts. */
  readonly mark: MarkName;
  /** Successful operations per second. */
  readonly throughput: Summary | null;
  readonly p50Ms: Summary | null;
  readonly p99Ms: Summary | null;
  /** CPU time of all nodes per operation, or `null` if no round measured it. */
  readonly serverCpuMs: Summary | null;
  /** Latencies of all rounds combined. */
  readonly latencies: Latencies | null;
  /**
   * Fraction of operations that were errors or were never sent. NaN if there were no operations.
   */
  readonly errorShare: number;
  /** The reason why the load generator was the bottleneck in some round, or `null`. */
  readonly limitedBy: string | null;
}

/** Cells that differ only in subject and load, and therefore share a chart. */
export interface Group {
  /** Description of the shared parameters. */
  readonly name: string;
  readonly cells: readonly MeasuredCell[];
}

const cache = new WeakMap<Bench, readonly MeasuredCell[]>();

/** Summarizes each cell, in the benchmark's order. Cached, because decoding histograms is slow. */
export function summarizeCells(bench: Bench): readonly MeasuredCell[] {
  const cached = cache.get(bench);
  if (cached !== undefined) return cached;
  const byCell = Map.groupBy(bench.rounds, ({ cell }) => cell);
  const subjects = [...new Set(bench.cells.map(({ subject }) => subject))];
  const measured = bench.cells.map((cell) => ({
    ...measure(cell, byCell.get(cell.id) ?? []),
    mark: getLineMark(subjects.indexOf(cell.subject)),
  }));
  cache.set(bench, measured);
  return measured;
}

function measure(cell: BenchCell, rounds: readonly BenchRound[]): Omit<MeasuredCell, 'mark'> {
  const each = rounds.map((round) => mergeRoundLatencies([round]));
  const over = (percentile: number): Summary | null =>
    summarizeValues(
      each.flatMap((latencies) => (latencies === null ? [] : [latencies.percentileMs(percentile)])),
    );
  let all = 0;
  let errors = 0;
  for (const round of rounds) {
    const { counts, unissued } = round;
    all += counts.ok + counts.fail + counts.info + unissued;
    errors += countErrors(round) + unissued;
  }
  const limited = rounds.find(({ generator }) => generator.limitedBy !== null);
  return {
    cell,
    rounds,
    p50Ms: over(50),
    p99Ms: over(99),
    latencies: mergeRoundLatencies(rounds),
    throughput: summarizeValues(
      rounds.map(({ counts, measuredMs }) => (1000 * counts.ok) / measuredMs),
    ),
    serverCpuMs: summarizeValues(
      rounds.flatMap(({ serverCpuPerOperationUs: us = null }) => (us === null ? [] : us / 1000)),
    ),
    errorShare: errors / all,
    limitedBy: limited?.generator.limitedBy ?? null,
  };
}

/** Groups cells by all parameters except subject and load, in the benchmark's order. */
export function groupCells(measured: readonly MeasuredCell[]): Group[] {
  const groups = Map.groupBy(measured, ({ cell }) => describeConditions(cell));
  return [...groups].map(([name, cells]) => ({ name, cells }));
}

function describeConditions(cell: BenchCell): string {
  const { world, nodes, load, mix, keys, valueBytes, fault } = cell;
  return [
    `${formatWorld(world)}, ${plural(nodes, 'node')}`,
    shorten(describeMix(mix), 24),
    `values of ${count(valueBytes)} B`,
    `${keys.distribution} over ${count(keys.count)} keys`,
    load.kind === 'open' ? `open loop, ${load.arrivals} arrivals` : 'closed loop',
    ...(fault === null ? [] : [`fault ${shorten(fault, 30)}`]),
  ].join(', ');
}

/** Formats a load for short labels: `64`, `5,000/s`. */
export function formatLoadShort(load: Load): string {
  return load.kind === 'closed' ? count(load.clients) : rate(load.rate);
}

/** Formats a load: `64 clients`, `5,000/s`. */
export function formatLoad(load: Load): string {
  return load.kind === 'closed' ? plural(load.clients, 'client') : rate(load.rate);
}

/** Returns the offered load: the clients of a closed loop, or the rate of an open loop. */
export function loadSize(load: Load): number {
  return load.kind === 'closed' ? load.clients : load.rate;
}

/** Lists the distinct names of the benchmarked systems. */
export function listSubjectNames(cells: readonly MeasuredCell[]): string[] {
  return [...new Set(cells.map(({ cell }) => cell.subject))];
}

/**
 * Returns the median of the measured loads, at which the system is likely busy but not saturated.
 */
export function medianLoad({ cells }: Group): number {
  const sizes = [...new Set(cells.map(({ cell }) => loadSize(cell.load)))].sort((a, b) => a - b);
  return sizes[Math.floor(sizes.length / 2)] ?? 0;
}

/** Groups cells by subject, each sorted by load. */
export function groupBySubject(cells: readonly MeasuredCell[]): MeasuredCell[][] {
  return [...Map.groupBy(cells, ({ cell }) => cell.subject).values()].map((own) =>
    own.sort((a, b) => loadSize(a.cell.load) - loadSize(b.cell.load)),
  );
}

/** Returns the label and the line style for a series of one subject's cells. */
export function identifySeries([first]: readonly MeasuredCell[]): Pick<Series, 'label' | 'mark'> {
  return { label: shorten(first?.cell.subject ?? '', 40), mark: first?.mark ?? 'kind0' };
}
