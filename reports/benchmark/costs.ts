// Why systems differ: what each one spends on an operation.
import type { BenchRound } from '../../core/run/bench.ts';
import { formatFactor } from '../comparison/format.ts';
import { digits, joinWithAnd } from '../format.ts';
import { shorten } from '../../core/visible-text.ts';
import type { Table } from '../table.ts';
import type { Comparison } from '../../core/run/comparison.ts';
import {
  type MeasuredCell,
  chooseLeadGroup,
  formatMeanTime,
  getRoundTripMs,
  selectKeyCells,
} from './cells.ts';
import { findMedianMs } from './latencies.ts';
import { buildSystemTable, metric, rateColumn } from './metrics-table.ts';
import { summarizeRounds } from './summary.ts';

interface Cost {
  readonly title: string;
  /** Its name in a sentence. */
  readonly noun: string;
  readonly pick: (round: BenchRound, measured: MeasuredCell) => number | null | undefined;
}

const roundTripCosts = ['read', 'write'].map((kind): Cost => ({
  title: `${kind} RTTs`,
  noun: `round trips per ${kind}`,
  // Each region counts equally, although near clients complete more operations.
  pick({ network }, measured) {
    const medians = summarizeRounds(network?.clientRegions ?? [], (at) => findMedianMs(at, kind));
    return medians && medians.mean / getRoundTripMs(measured);
  },
}));

const allCosts: readonly Cost[] = [
  ...roundTripCosts,
  { title: 'msgs', noun: 'messages', pick: ({ costs }) => costs?.messages },
  { title: 'fsyncs', noun: 'fsyncs', pick: ({ costs }) => costs?.fsyncs },
  // Over a distance, most of the CPU time is that of idle nodes.
  {
    title: 'CPU µs',
    noun: 'CPU time per operation',
    pick: (round) => (round.network ? null : round.serverCpuPerOperationUs),
  },
  {
    title: 'busiest %',
    noun: "busiest node's share",
    pick: ({ busiestNodeCpuShare: share }) => share && Math.round(100 * share),
  },
];

function measureCost({ pick }: Cost, measured: MeasuredCell): number {
  return summarizeRounds(measured.rounds, (round) => pick(round, measured))?.mean ?? Number.NaN;
}

export const costCaption = "Costs per operation, and the busiest node's share of the CPU time";

/** Builds the table of each system's throughput and costs. */
export function buildCostTable(rows: readonly MeasuredCell[]): Table<MeasuredCell> {
  const costs = allCosts.map((cost) =>
    metric(cost.title, (measured) => digits(measureCost(cost, measured))),
  );
  const p99 = metric('p99', ({ p99Ms }) => formatMeanTime(p99Ms));
  return buildSystemTable(rows, [rateColumn, p99, ...costs]);
}

/** Smaller ratios between costs are not worth a mention. */
const minCostRatio = 1.15;

/** Returns whether the intervals of the two systems against the baseline are apart, in that order. */
function isKnownToBeSlower(
  slow: MeasuredCell,
  fast: MeasuredCell,
  { things, rows, overall = [] }: Comparison,
): boolean {
  const findSpeed = ({ cell: { subject }, conditions }: MeasuredCell) => {
    if (subject === things[0]?.label) return { low: 0, high: 0 };
    const inCell = rows.filter(({ isPrimary, cellLabel }) => isPrimary && cellLabel === conditions);
    const { change, better } = [...overall, ...inCell].find(({ thing }) => thing === subject) ?? {};
    const [low, high] = [change?.low ?? -Infinity, change?.high ?? Infinity];
    return better === 'higher' ? { low, high } : { low: -high, high: -low };
  };
  return findSpeed(slow).high < findSpeed(fast).low;
}

/** Names the costs in which the slowest system of the main cell exceeds the fastest, if there are any. */
export function explainDifference(
  all: readonly MeasuredCell[],
  comparison: Comparison | null,
): string[] {
  if (comparison === null) return [];
  const [fastest, ...others] = selectKeyCells(chooseLeadGroup(all))
    .filter(({ limitedBy, p50Ms }) => limitedBy === null && p50Ms !== null)
    .sort((one, other) => (one.latencies?.meanMs ?? 0) - (other.latencies?.meanMs ?? 0));
  const slowest = others.at(-1);
  if (fastest === undefined || slowest === undefined) return [];
  if (!isKnownToBeSlower(slowest, fastest, comparison)) return [];
  const excess = allCosts.flatMap((cost) => {
    const ratio = measureCost(cost, slowest) / measureCost(cost, fastest);
    const isHigher = ratio >= minCostRatio && Number.isFinite(ratio);
    return isHigher ? `${formatFactor(ratio)}× the ${cost.noun}` : [];
  });
  if (excess.length === 0) return [];
  const [slow, fast] = [slowest, fastest].map(({ cell }) => shorten(cell.subject, 60));
  const where = shorten(slowest.conditions, 120);
  const errors =
    fastest.errorShare > slowest.errorShare
      ? `, but with ${digits(100 * fastest.errorShare)} % errors`
      : '';
  return [
    `At ${where}, ${slow} (slowest) has ${joinWithAnd(excess)} of ${fast} (fastest${errors}).`,
  ];
}
