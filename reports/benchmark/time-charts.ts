import type { BenchRound, FaultCost } from '../../core/run/bench.ts';
import { type ChartDefinition, type Series, roundTime, roundValue } from '../charts/definition.ts';
import { type FaultBand, type Band, assignLanes, createBand } from '../charts/fault-bands.ts';
import { buildChartsOverTime } from '../charts/overlays.ts';
import { formatWindowWidth } from '../charts/windows.ts';
import { shorten } from '../../core/visible-text.ts';
import {
  type Group,
  type MeasuredCell,
  formatLoad,
  selectKeyCells,
  identifySeries,
} from './cells.ts';

/**
 * Builds charts of throughput and p99 latency over one round of each benchmarked system, with
 * faults and the warm-up shaded.
 */
export function buildTimeCharts(group: Group): ChartDefinition[] {
  const plotted = selectKeyCells(group).flatMap((measured) => {
    const round = medianRound(measured);
    return round === null ? [] : [{ measured, round }];
  });
  const [first] = plotted;
  if (first === undefined) return [];
  const width = formatWindowWidth(first.round.windowMs / 1000);
  const at = formatLoad(first.measured.cell.load);
  const rates = seriesOf(plotted, ({ ok }, widthS) => roundValue(ok / widthS));
  const p99s = seriesOf(plotted, ({ p99Ms, p99WithTimeoutsMs: valueMs = p99Ms }) =>
    valueMs > 0 ? roundValue(valueMs) : null,
  );
  return buildChartsOverTime({
    rates: { name: `throughput-over-time${group.suffix}`, series: rates },
    p99s: { name: `p99-over-time${group.suffix}`, series: p99s },
    subtitle: `${group.name}; at ${at}, median round by throughput; windows of ${width}`,
    details: `in windows of ${width}. ${describeRoundFaults(plotted)}`,
    xLabel: 'time in the round (s)',
    xMax: Math.max(...plotted.map(({ round }) => (round.windows.length * round.windowMs) / 1000)),
    faults: bandsOf(plotted),
  });
}

interface PlottedRound {
  readonly measured: MeasuredCell;
  readonly round: BenchRound;
}

function seriesOf(
  plotted: readonly PlottedRound[],
  pick: (window: BenchRound['windows'][number], widthS: number) => number | null,
): Series[] {
  return plotted.map(({ measured, round }) => ({
    ...identifySeries([measured]),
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

/** Builds a band for each fault of each subject, and one for the warm-up. */
function bandsOf(plotted: readonly PlottedRound[]): FaultBand[] {
  const common = commonBand(plotted);
  const ofFaults = common === null ? plotted.flatMap(listFaultBands) : [common];
  const warmUpMs = Math.max(0, ...plotted.map(({ round }) => round.warmUpMs));
  const warmUp = createBand('warm-up', ['warm-up, not counted', 'warm-up'], 0, warmUpMs / 1000);
  return assignLanes(warmUpMs === 0 ? ofFaults : [warmUp, ...ofFaults]);
}

function listFaultBands({ measured, round }: PlottedRound): Band[] {
  const subject = shorten(measured.cell.subject, 30);
  return round.faults.map((fault) => {
    const kind = shorten(fault.kind, 24);
    const labels = [`${subject}: ${shorten(fault.summary, 50)}`, `${subject}: ${kind}`, subject];
    const band = createBand(kind, labels, fault.beginMs / 1000, fault.endMs / 1000);
    return { ...band, laneName: shorten(subject, 16) };
  });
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
  return createBand(kind, labels, beginS, endS);
}

function describeRoundFaults(plotted: readonly PlottedRound[]): string {
  const clauses = plotted.flatMap(({ measured: { cell }, round }) =>
    round.faults.map(
      ({ summary, beginMs, endMs }) =>
        `${shorten(cell.subject, 30)}: ${shorten(summary, 60)} from ${(beginMs / 1000).toFixed(1)} s to ${(endMs / 1000).toFixed(1)} s`,
    ),
  );
  return clauses.length === 0 ? 'No faults.' : `${clauses.join('; ')}.`;
}
