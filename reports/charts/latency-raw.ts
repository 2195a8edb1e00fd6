import { type YAxis, floorMs, roundLatency, buildLatencyAxis } from './axes.ts';
import { nonFaultKinds } from './fault-bands.ts';
import { count } from '../format.ts';
import { shorten } from '../../core/visible-text.ts';
import { type ChartDefinition, type Series, outcomeLabels, roundTime } from './definition.ts';
import { type Observations, columnAt, serviceTimeMs, outcomes } from './observations.ts';
import { downsample } from './sampling.ts';
import { type ChartData, describeFaultBands, describeOperationCount } from './chart-data.ts';

/** Must exceed the number of grid cells, so that every cell can keep a point. */
const maxPoints = 12_000;
const timeCells = 120;
const latencyCells = 24;
/** The plotted outcomes. An operation that never completed is plotted as `info`. */
const marks = ['ok', 'mismatch', 'fail', 'info'] as const;
const markOfOutcome = outcomes.map((outcome) =>
  marks.indexOf(outcome === 'open' ? 'info' : outcome),
);

/** Builds the scatter chart of each operation's service time against the time at which it was sent. */
export function buildLatencyChart(subject: ChartData): ChartDefinition {
  const { seen } = subject;
  const yLabel = subject.isOpenLoop ? 'service time (ms)' : 'latency (ms)';
  const axis = buildLatencyAxis(yLabel, findExtremes(seen));
  const chosen = downsample(buildPointCloud(subject, axis), maxPoints);
  const drawn =
    chosen.length === seen.total
      ? `all ${describeOperationCount(subject)} drawn`
      : `${count(chosen.length)} of ${count(seen.total)} operations drawn, dense areas downsampled (less near faults), outliers kept`;
  return {
    name: 'latency-raw',
    title: 'Latency of every operation',
    subtitle: `${subject.line}; ${drawn}`,
    description: `Latency of each operation over time on a logarithmic scale, by outcome. ${describeFaultBands(subject.bands)}`,
    xLabel: 'time at which the operation was sent (s)',
    xMax: subject.drawnS,
    idlePeriods: subject.idlePeriods,
    ...axis,
    series: marks
      .map((_, at) => seriesOf(subject, chosen, at))
      .filter(({ mark, x }) => mark !== 'mismatch' || x.length > 0),
    faults: subject.shades,
  };
}

function seriesOf({ seen, toPosition }: ChartData, chosen: Uint32Array, wanted: number): Series {
  const mark = marks[wanted] ?? 'info';
  const indexes = [...chosen]
    .filter((at) => markOf(seen, at) === wanted)
    .sort((a, b) => columnAt(seen.callNs, a) - columnAt(seen.callNs, b));
  return {
    label: outcomeLabels[mark],
    mark,
    drawn: 'points',
    x: indexes.map((at) => roundTime(toPosition(columnAt(seen.callNs, at) / 1e9))),
    y: indexes.map((at) => roundLatency(serviceTimeMs(seen, at))),
    names: seen.ops.map((name) => shorten(name, 40)),
    nameOf: indexes.map((at) => columnAt(seen.op, at)),
  };
}

function markOf(seen: Observations, at: number): number {
  return markOfOutcome[columnAt(seen.outcome, at)] ?? 0;
}

/** Returns the lowest and the highest latency, if there is any. */
function findExtremes(seen: Observations): number[] {
  let lowestMs = Infinity;
  let highestMs = 0;
  for (let at = 0; at < seen.length; at++) {
    const latency = Math.max(serviceTimeMs(seen, at), floorMs);
    lowestMs = Math.min(lowestMs, latency);
    highestMs = Math.max(highestMs, latency);
  }
  return lowestMs <= highestMs ? [lowestMs, highestMs] : [];
}

function buildPointCloud(subject: ChartData, { yMin: minMs, yMax: maxMs }: YAxis) {
  const { seen, shades, drawnS, toPosition } = subject;
  const faults = shades.filter(({ kind }) => !nonFaultKinds.includes(kind));
  const marginS = Math.max(0.5, drawnS * 0.02);
  const busyTimes = Array.from({ length: timeCells }, (_, cell) => {
    const fromS = (cell * drawnS) / timeCells - marginS;
    const toS = ((cell + 1) * drawnS) / timeCells + marginS;
    return faults.some((band) => band.beginS <= toS && band.endS >= fromS);
  });
  const cell = (fraction: number, cells: number): number =>
    Math.min(cells - 1, Math.max(0, Math.floor(fraction * cells)));
  const span = Math.log(maxMs / minMs);
  return {
    length: seen.length,
    cells: marks.length * latencyCells * timeCells,
    cellOf(at: number): number {
      const time = cell(toPosition(columnAt(seen.callNs, at) / 1e9) / drawnS, timeCells);
      const latency = Math.log(Math.max(serviceTimeMs(seen, at), floorMs) / minMs) / span;
      const row = cell(latency, latencyCells);
      return (markOf(seen, at) * latencyCells + row) * timeCells + time;
    },
    groups: marks.length * timeCells,
    groupOf: (at: number) =>
      Math.floor(at / (latencyCells * timeCells)) * timeCells + (at % timeCells),
    weightOf: (at: number) => serviceTimeMs(seen, at),
    isBusy: (at: number) => busyTimes[at % timeCells] ?? false,
  };
}
