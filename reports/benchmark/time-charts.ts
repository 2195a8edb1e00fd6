import type { BenchRound, FaultCost } from '../../core/bench.ts';
import { type ChartDefinition, type Series, roundTime, roundValue } from '../charts/definition.ts';
import { type FaultBand, assignLanes } from '../charts/fault-bands.ts';
import { computeLogRange } from '../charts/latency-range.ts';
import { formatWindowWidth } from '../charts/windows.ts';
import { shorten } from '../markup/visible.ts';
import { type Group, type MeasuredCell, formatLoad, loadSize, medianLoad } from './cells.ts';
import type { MarkOf } from './marks.ts';

/**
 * Builds charts of throughput and p99 latency over one round of each benchmarked system, with
 * faults and the warm-up shaded.
 */
export function buildTimeCharts(group: Group, number: number, markOf: MarkOf): ChartDefinition[] {
  const load = medianLoad(group);
  const plotted = group.cells.flatMap((measured) => {
    const round = loadSize(measured.cell.load) === load ? medianRound(measured) : null;
    return round === null ? [] : [{ measured, round }];
  });
  const [first] = plotted;
  if (first === undefined) return [];
  const bands = bandsOf(plotted);
  const endS = Math.max(
    ...plotted.map(({ round }) => (round.windows.length * round.windowMs) / 1000),
  );
  const width = formatWindowWidth(first.round.windowMs / 1000);
  const at = formatLoad(first.measured.cell.load);
  const common = {
    subtitle: `${group.name}; at ${at}, median round by throughput; windows of ${width}`,
    xLabel: 'time in the round (s)',
    xMax: endS,
    faults: bands,
  };
  const rates = seriesOf(plotted, markOf, ({ ok }, widthS) => roundValue(ok / widthS));
  const waits = seriesOf(plotted, markOf, ({ p99Ms }) => (p99Ms > 0 ? roundValue(p99Ms) : null));
  const latencies = waits.flatMap(({ y }) => y.filter((each) => each !== null));
  const range = computeLogRange(Math.min(...latencies), Math.max(...latencies));
  const faults = describeRoundFaults(plotted);
  return [
    {
      name: `rate-over-time-${String(number)}`,
      title: 'Throughput over time',
      ...common,
      description: `Successful operations per second in windows of ${width}. ${faults}`,
      yLabel: 'successful operations per second',
      yUnit: 'ops/s',
      yScale: 'linear',
      yMin: 0,
      yMax: Math.max(1, ...rates.flatMap(({ y }) => y.map((each) => each ?? 0))) * 1.08,
      series: rates,
    },
    {
      name: `p99-over-time-${String(number)}`,
      title: 'p99 latency over time',
      ...common,
      description: `p99 latency of successful operations in windows of ${width}. ${faults}`,
      yLabel: 'p99 latency (ms)',
      yUnit: 'ms',
      yScale: 'logarithmic',
      yMin: range.minMs,
      yMax: range.maxMs,
      series: waits,
    },
  ];
}

interface PlottedRound {
  readonly measured: MeasuredCell;
  readonly round: BenchRound;
}

function seriesOf(
  plotted: readonly PlottedRound[],
  markOf: MarkOf,
  pick: (window: BenchRound['windows'][number], widthS: number) => number | null,
): Series[] {
  return plotted.map(({ measured: { cell }, round }) => ({
    label: shorten(cell.subject, 40),
    mark: markOf(cell.subject),
    drawn: 'line',
    x: round.windows.map(({ atMs }) => roundTime((atMs + round.windowMs / 2) / 1000)),
    y: round.windows.map((window) => pick(window, round.windowMs / 1000)),
  }));
}

/**
 * Returns the round with the median throughput. Averaging rounds would blur the effect of a fault.
 */
function medianRound({ rounds }: MeasuredCell): BenchRound | null {
  const sorted = rounds
    .filter(({ windows }) => windows.length > 1)
    .sort((a, b) => a.counts.ok / a.measuredMs - b.counts.ok / b.measuredMs);
  return sorted[Math.floor(sorted.length / 2)] ?? null;
}

type Band = Omit<FaultBand, 'lane'>;

/** Builds a band for each fault of each subject, and one for the warm-up. */
function bandsOf(plotted: readonly PlottedRound[]): FaultBand[] {
  const common = commonBand(plotted);
  const ofFaults =
    common !== null
      ? [common]
      : plotted.flatMap(({ measured: { cell }, round }) =>
          round.faults.map((fault): Band => {
            const kind = shorten(fault.kind, 24);
            const subject = shorten(cell.subject, 30);
            return {
              kind,
              beginS: fault.beginMs / 1000,
              activeS: fault.beginMs / 1000,
              labels: [`${subject}: ${shorten(fault.summary, 50)}`, `${subject}: ${kind}`, subject],
              healS: fault.endMs / 1000,
              endS: fault.endMs / 1000,
              failed: false,
            };
          }),
        );
  const warmUpMs = Math.max(0, ...plotted.map(({ round }) => round.warmUpMs));
  if (warmUpMs === 0) return assignLanes(ofFaults);
  const endS = warmUpMs / 1000;
  const warmUp: Band = {
    kind: 'warm-up',
    labels: ['warm-up, not counted', 'warm-up'],
    beginS: 0,
    activeS: 0,
    healS: endS,
    endS,
    failed: false,
  };
  return assignLanes([warmUp, ...ofFaults]);
}

/**
 * Returns one shared band if all faults were injected at the same time, so that the shading does
 * not stack.
 */
function commonBand(plotted: readonly PlottedRound[]): Band | null {
  const all = plotted.flatMap(({ round }) => round.faults);
  const [first] = all;
  if (first === undefined || plotted.some(({ round }) => round.faults.length !== 1)) return null;
  const windowMs = plotted[0]?.round.windowMs ?? 0;
  const isNear = (fault: FaultCost): boolean =>
    fault.kind === first.kind &&
    Math.abs(fault.beginMs - first.beginMs) <= windowMs &&
    Math.abs(fault.endMs - first.endMs) <= windowMs;
  if (!all.every(isNear)) return null;
  const kind = shorten(first.kind, 24);
  const beginS = Math.min(...all.map(({ beginMs }) => beginMs)) / 1000;
  const endS = Math.max(...all.map(({ endMs }) => endMs)) / 1000;
  const who = plotted.length === 1 ? '' : ', in each system';
  const labels = [`${kind}: ${shorten(first.summary, 50)}${who}`, `${kind}${who}`, kind];
  return { kind, labels, beginS, activeS: beginS, healS: endS, endS, failed: false };
}

function describeRoundFaults(plotted: readonly PlottedRound[]): string {
  const words = plotted.flatMap(({ measured: { cell }, round }) =>
    round.faults.map(
      ({ summary, beginMs, endMs }) =>
        `${shorten(cell.subject, 30)}: ${shorten(summary, 60)} from ${(beginMs / 1000).toFixed(1)} s to ${(endMs / 1000).toFixed(1)} s`,
    ),
  );
  return words.length === 0 ? 'No faults.' : `${words.join('; ')}.`;
}
