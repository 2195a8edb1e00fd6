import { findQuantile, listValues, buildLatencyAxis } from './axes.ts';
import { type ChartDefinition, type Series, roundTime, roundValue } from './definition.ts';
import { columnAt, scheduleDelayMs } from './observations.ts';
import {
  type ChartData,
  describeFaultBands,
  getCountedServiceMs,
  hasLatency,
  isOkOrTimeout,
} from './chart-data.ts';
import {
  type Windows,
  getFinerWindows,
  formatWindowWidth,
  divideIntoWindows,
  sortByWindow,
} from './windows.ts';

const quantiles = [
  { mark: 'p50', fraction: 0.5 },
  { mark: 'p90', fraction: 0.9 },
  { mark: 'p99', fraction: 0.99 },
  { mark: 'max', fraction: 1 },
] as const;

/** Timers alone cause smaller delays, which would only clutter the chart. */
const minDrawnDelayMs = 50;

/** Builds the chart of latency quantiles over time. A window without a success or a timeout is a gap. */
export function buildQuantileChart(subject: ChartData): ChartDefinition {
  const windows = divideIntoWindows(subject.drawnS);
  const series = seriesOf(subject, windows);
  const hasDelay = series.length > quantiles.length;
  const openLoopLabel = `service time${hasDelay ? ' and delay' : ''} (ms)`;
  const width = formatWindowWidth(windows.widthS);
  return {
    name: 'latency-quantiles',
    title: 'Latency quantiles of successes and timeouts',
    subtitle: `${subject.line}; windows of ${width}`,
    description: `Median, 90th and 99th percentile and maximum of the latency of successes and timeouts in windows of ${width}, on a logarithmic scale. ${describeFaultBands(subject.bands)}`,
    xLabel: 'time at which the operation was sent (s)',
    xMax: subject.drawnS,
    idlePeriods: subject.idlePeriods,
    ...buildLatencyAxis(subject.isOpenLoop ? openLoopLabel : 'latency (ms)', listValues(series)),
    series,
    finer: getFinerWindows(subject.drawnS).map((each) => ({
      widthS: each.widthS,
      series: seriesOf(subject, each),
    })),
    faults: subject.shades,
  };
}

function seriesOf(subject: ChartData, windows: Windows): Series[] {
  const { seen, counted, toPosition } = subject;
  const sort = (includes: (at: number) => boolean): readonly Float64Array[] =>
    sortByWindow(
      counted,
      windows.count,
      (at) => (includes(at) ? windows.windowOf(toPosition(columnAt(seen.callNs, at) / 1e9)) : -1),
      (at) => getCountedServiceMs(subject, at),
    );
  const sorted = sort((at) => hasLatency(subject, at));
  // A sample would miss the maximum.
  const sortWithOutliers = (): readonly Float64Array[] =>
    seen.stride === 1 ? sorted : sort((at) => isOkOrTimeout(seen, at));
  const x = sorted.map((_, window) => roundTime(windows.middleS(window)));
  const series = quantiles.map(({ mark, fraction }): Series => ({
    label: mark,
    mark,
    drawn: 'line',
    x,
    y: (fraction === 1 ? sortWithOutliers() : sorted).map((values) =>
      findQuantile(values, fraction),
    ),
  }));
  const delays = findMaxDelays(subject, windows);
  if (delays.every((delay) => delay < minDrawnDelayMs)) return series;
  const y = Array.from(delays, (delay) => (delay < 1 ? null : roundValue(delay)));
  return [...series, { label: 'schedule delay (max)', mark: 'kind7', drawn: 'line', x, y }];
}

/** Returns the longest delay behind the schedule among the operations sent in each window. */
function findMaxDelays({ seen, counted, toPosition }: ChartData, windows: Windows): Float64Array {
  const delays = new Float64Array(windows.count);
  for (let at = 0; at < counted; at++) {
    const window = windows.windowOf(toPosition(columnAt(seen.callNs, at) / 1e9));
    if (window >= 0) delays[window] = Math.max(delays[window] ?? 0, scheduleDelayMs(seen, at));
  }
  return delays;
}
