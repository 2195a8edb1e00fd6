import { countErrors } from '../../core/history/errors.ts';
import type { Bench, BenchCell, BenchRound, Load } from '../../core/run/bench.ts';
import { sameData } from '../../core/collections/same-data.ts';
import { type MarkName, type Series, getLineMark } from '../charts/definition.ts';
import { count, formatLatency, plural, rate } from '../format.ts';
import { shorten } from '../../core/visible-text.ts';
import { describeCell, describeDistance, describeMix, describeSubjectCell } from './cell-labels.ts';
import { type Summary, summarizeRounds } from './summary.ts';
import { type Latencies, mergeRoundLatencies } from './latencies.ts';

/** A cell with statistics over its rounds. */
export interface MeasuredCell {
  readonly cell: BenchCell;
  /** The cell in words, without and with its system. */
  readonly conditions: string;
  readonly label: string;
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
  /** The part of dtest that limited some round, with the reason, or `null`. */
  readonly limitedBy: string | null;
}

/** Cells that differ only in subject and load, and therefore share a chart. */
export interface Group {
  /** Description of the shared parameters. */
  readonly name: string;
  /** The end of its charts' file names: the parameters in which the groups differ, such as `_5-nodes_kill-leader`. */
  readonly suffix: string;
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
    conditions: describeCell(cell, bench.cells),
    label: describeSubjectCell(cell, bench.cells),
    mark: getLineMark(subjects.indexOf(cell.subject)),
  }));
  cache.set(bench, measured);
  return measured;
}

function measure(cell: BenchCell, rounds: readonly BenchRound[]) {
  const each = rounds.map((round) => mergeRoundLatencies([round]));
  let all = 0;
  let errors = 0;
  for (const round of rounds) {
    const { counts, unissued } = round;
    all += counts.ok + counts.fail + counts.info + unissued;
    errors += countErrors(round) + unissued;
  }
  return {
    cell,
    rounds,
    p50Ms: summarizePercentile(each, 50),
    p99Ms: summarizePercentile(each, 99),
    latencies: mergeRoundLatencies(rounds),
    throughput: summarizeRounds(rounds, (round) => (1000 * round.counts.ok) / round.measuredMs),
    serverCpuMs: summarizeRounds(rounds, ({ serverCpuPerOperationUs: us }) => us && us / 1000),
    errorShare: errors / all,
    limitedBy: findLimit(rounds),
  };
}

function summarizePercentile(
  rounds: readonly (Latencies | null)[],
  percentile: number,
): Summary | null {
  const summary = summarizeRounds(rounds, (latencies) => latencies?.percentileMs(percentile));
  const isLowerBound = rounds.some(
    (each) => each !== null && each.percentileMs(percentile) >= each.lowerBoundFromMs,
  );
  return summary && isLowerBound ? { ...summary, isLowerBound } : summary;
}

/** Formats the mean of a time over the rounds: `12 ms`, or `over 2 s`. */
export function formatMeanTime(summary: Summary | null): string {
  return formatLatency(summary?.mean ?? Number.NaN, summary?.isLowerBound === true);
}

/** Names the part of dtest that limited one of the rounds, with the reason. */
export function findLimit(rounds: readonly BenchRound[]): string | null {
  for (const { generator, network } of rounds) {
    if (generator.limitedBy !== null) return `the load generator (${generator.limitedBy})`;
    if (network?.limitedBy != null) return `the delay mechanism (${network.limitedBy})`;
  }
  return null;
}

/** Returns the mean of the round trips that a cell achieved, or 0 if it added no delay. */
export function getRoundTripMs({ rounds }: MeasuredCell): number {
  const links = rounds.flatMap(({ network }) => network?.roundTrips ?? []);
  return links.reduce((sum, { measuredMs }) => sum + measuredMs, 0) / Math.max(1, links.length);
}

/** Chooses the group that a report starts with: the first one at the longest distance. */
export function chooseLeadGroup(measured: readonly MeasuredCell[]): Group {
  const [farthest] = measured.toSorted((one, other) => getRoundTripMs(other) - getRoundTripMs(one));
  const distant = measured.filter(({ cell }) => sameData(cell.geography, farthest?.cell.geography));
  return groupCells(distant)[0] ?? { name: '', suffix: '', cells: [] };
}

/** A parameter that may vary within a group, in addition to subject and load. */
export type Dimension = 'geography' | 'nodes' | 'valueBytes' | 'mix' | 'fault' | 'clients';

/** Groups cells by all parameters except subject and load, in the benchmark's order. */
export function groupCells(measured: readonly MeasuredCell[], varied?: Dimension): Group[] {
  const openLoads = measured.map(({ cell }) => cell.load).filter(({ kind }) => kind === 'open');
  const variesClients = new Set(openLoads.map(({ clients }) => clients)).size > 1;
  const listOwn = (cell: BenchCell): Parameter[] =>
    listParameters(cell, variesClients).filter(({ dimension }) => dimension !== varied);
  const groups = Map.groupBy(measured, ({ cell }) =>
    listOwn(cell)
      .flatMap(({ text }) => text ?? [])
      .join(', '),
  );
  const words = [...groups.values()].map(([first]) =>
    first === undefined ? [] : listOwn(first.cell).map(({ word }) => toFileName(word)),
  );
  const suffixes = words.map((own) =>
    own
      .flatMap((word, at) => (words.every((other) => other[at] === word) ? [] : `_${word}`))
      .join(''),
  );
  return [...groups].map(([name, cells], at) => {
    const suffix = suffixes[at] ?? '';
    return {
      name,
      suffix: suffixes.indexOf(suffix) === at ? suffix : `${suffix}_${at + 1}`,
      cells,
    };
  });
}

interface Parameter {
  /** Null if no chart varies it. */
  readonly dimension: Dimension | null;
  /** In a subtitle. Null if it goes without saying. */
  readonly text: string | null;
  /** In a file name. */
  readonly word: string;
}

function listParameters(cell: BenchCell, variesClients: boolean): Parameter[] {
  const { world, nodes, load, mix, keys, valueBytes, fault, geography } = cell;
  const named = (dimension: Dimension | null, text: string): Parameter => ({
    dimension,
    text,
    word: text,
  });
  const distance = shorten(describeDistance(cell), 200);
  const clients = plural(load.clients, 'client');
  const hasOwnClients = variesClients && load.kind === 'open';
  return [
    named(null, world),
    named('nodes', plural(nodes, 'node')),
    { dimension: 'geography', text: geography ? distance : null, word: distance },
    named('mix', shorten(describeMix(mix), 24)),
    {
      dimension: 'valueBytes',
      text: `values of ${count(valueBytes)} B`,
      word: `${valueBytes} bytes`,
    },
    named(null, `${keys.distribution} over ${count(keys.count)} keys`),
    named(null, load.kind === 'open' ? `open loop, ${load.arrivals} arrivals` : 'closed loop'),
    {
      dimension: 'clients',
      text: hasOwnClients ? clients : null,
      word: hasOwnClients ? clients : '',
    },
    { dimension: 'fault', text: fault && `fault ${shorten(fault, 30)}`, word: fault ?? 'no fault' },
  ];
}

/** All words of a name together must stay below the 255 bytes that file systems allow. */
const maxWordLength = 30;

function toFileName(text: string): string {
  const words =
    text
      .toLowerCase()
      .replaceAll('%', 'percent')
      .match(/[a-z\d]+(?:\.\d+)?/gu) ?? [];
  return words.join('-').slice(0, maxWordLength);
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

/** Selects each system's cell at the median load, at which it is likely busy but not saturated. */
export function selectKeyCells({ cells }: Group): MeasuredCell[] {
  const sizes = [...new Set(cells.map(({ cell }) => loadSize(cell.load)))].sort((a, b) => a - b);
  return cells.filter(({ cell }) => loadSize(cell.load) === sizes[Math.floor(sizes.length / 2)]);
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
