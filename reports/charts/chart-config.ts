import type { Chart, ChartConfiguration, ChartDataset, LegendItem } from 'chart.js';
import type { ChartDefinition, Series } from './definition.ts';
import { listLaneNames, nonFaultKinds, uncountedKinds } from './fault-bands.ts';
import { type IdlePeriod, timeAt } from './idle-periods.ts';
import type { Mark, Theme } from './theme.ts';
import { timeTicks } from './time-ticks.ts';

/** Builds the base chart.js configuration for a definition and a theme. */
export function chartConfig(
  definition: ChartDefinition,
  theme: Theme,
): ChartConfiguration<'scatter'> {
  const size = theme.fontSize;
  const lanes = laneSpace(definition, theme);
  const isTimeSeries =
    definition.series[0]?.drawn === 'line' && (definition.xAxis ?? 'time') === 'time';
  const font = { family: theme.font, size };
  const heading = (text: string, scale: number, bottom: number) => ({
    display: theme.titled,
    text: text.split('\n'),
    align: 'start' as const,
    color: scale > 1 ? theme.text : theme.faint,
    font: { family: theme.font, size: size * scale, weight: 'normal' as const },
    padding: { top: 0, bottom },
  });
  return {
    type: 'scatter',
    data: { datasets: definition.series.map((each, at) => buildDataset(each, at, theme)) },
    options: {
      animation: false,
      responsive: theme.devicePixelRatio === null,
      maintainAspectRatio: false,
      parsing: false,
      ...(theme.devicePixelRatio === null ? {} : { devicePixelRatio: theme.devicePixelRatio }),
      layout: { padding: theme.titled ? size : { top: lanes, right: size } },
      font,
      color: theme.text,
      interaction: {
        mode: isTimeSeries ? 'index' : 'nearest',
        intersect: !isTimeSeries,
      },
      scales: {
        x: buildXAxis(definition, theme),
        y: {
          ...buildAxis(
            definition.yLabel,
            {
              min: definition.yMin,
              max: definition.yMax,
              logarithmic: definition.yScale === 'logarithmic',
            },
            theme,
          ),
          // Use a fixed axis width, so that the time axes of stacked charts line up.
          afterFit: (scale: { width: number }): void => {
            scale.width = Math.max(scale.width, size * 6.4);
          },
        },
      },
      plugins: {
        title: heading(definition.title, 1.4, size * 0.4),
        subtitle: heading(definition.subtitle, 0.95, lanes + size * 0.4),
        legend: buildLegend(definition, theme),
        tooltip: buildTooltip(definition, theme),
      },
    },
  };
}

/** Builds the x axis. On a percentile axis, each nine takes the same space. */
function buildXAxis(definition: ChartDefinition, theme: Theme) {
  const kind = definition.xAxis ?? 'time';
  const range = {
    min: definition.xMin ?? 0,
    max: definition.xMax,
    logarithmic: kind === 'logarithmic',
  };
  const axis = buildAxis(definition.xLabel, range, theme);
  if (kind === 'names') {
    const callback = (value: number | string) => definition.names?.[Number(value)];
    return { ...axis, ticks: { ...axis.ticks, stepSize: 1, maxRotation: 30, callback } };
  }
  const { idlePeriods = [] } = definition;
  if (kind === 'time' && idlePeriods.length > 0) return withIdlePeriods(axis, idlePeriods);
  if (kind !== 'nines') return axis;
  const percentiles: Readonly<Record<number, string>> = { 0: '0', 1: '90', 2: '99', 3: '99.9' };
  const named = (value: number): string => percentiles[value] ?? `99.${'9'.repeat(value - 2)}`;
  return {
    ...axis,
    ticks: {
      ...axis.ticks,
      stepSize: 1,
      callback: (value: number | string) => `${named(Number(value))} %`,
    },
  };
}

/** Labels a time axis that has compressed idle periods with the real times. */
function withIdlePeriods(axis: ReturnType<typeof buildAxis>, idlePeriods: readonly IdlePeriod[]) {
  return {
    ...axis,
    afterBuildTicks: (scale: { min: number; max: number; ticks: { value: number }[] }): void => {
      scale.ticks = timeTicks(scale, idlePeriods);
    },
    ticks: {
      ...axis.ticks,
      autoSkip: false,
      callback: (value: number | string) => axis.ticks.callback(timeAt(Number(value), idlePeriods)),
    },
  };
}

function laneSpace(definition: ChartDefinition, theme: Theme): number {
  const lanes = listLaneNames(definition.faults).length;
  return lanes * getLaneHeight(lanes, theme) + theme.fontSize * 0.6;
}

/** Many lanes are narrower, to leave room for the plot. */
export function getLaneHeight(lanes: number, { fontSize }: Theme): number {
  return fontSize * (lanes > 7 ? 1 : 1.35);
}

function buildDataset(series: Series, at: number, theme: Theme): ChartDataset<'scatter'> {
  const mark: Mark = theme.marks[series.mark];
  const pointCount = series.drawn === 'line' ? series.x.length * 12 : series.x.length;
  const radius = (theme.fontSize / 13) * (pointCount > 4000 ? 1.5 : pointCount > 800 ? 2 : 3);
  const size = radius * (mark.shape === 'circle' && series.low === undefined ? 1 : 1.5);
  const fill = series.drawn === 'line' || pointCount < 800 ? mark.color : `${mark.color}99`;
  return {
    label: series.label,
    hidden: series.isOptional === true,
    data: series.x.map((x, index) => ({ x, y: series.y[index] ?? Number.NaN })),
    showLine: series.drawn === 'line',
    spanGaps: series.low !== undefined,
    borderColor: mark.color,
    backgroundColor: fill,
    borderWidth: series.drawn === 'line' ? mark.width : mark.shape === 'circle' ? 0 : mark.width,
    borderDash: [...mark.dash],
    pointStyle: mark.shape === 'dash' ? 'line' : mark.shape,
    // Use constants where possible: otherwise Chart.js resolves all options for each point.
    pointBackgroundColor: series.limited?.map((each) => (each ? theme.background : fill)) ?? fill,
    pointBorderWidth: mark.shape === 'circle' && series.limited === undefined ? 0 : mark.width,
    pointRadius: series.drawn === 'line' ? series.y.map((y) => (y === 0 ? 0 : size)) : size,
    pointHoverRadius: size + 3,
    pointHitRadius: 4,
    order: -at,
  };
}

interface AxisRange {
  readonly min: number;
  readonly max: number;
  readonly logarithmic: boolean;
}

function buildAxis(label: string, { min, max, logarithmic }: AxisRange, theme: Theme) {
  const font = { family: theme.font, size: theme.fontSize * 0.95 };
  const isPower = (value: number): boolean =>
    Math.abs(Math.log10(value) - Math.round(Math.log10(value))) < 1e-9;
  const decades = logarithmic ? Math.log10(max / min) : 0;
  const isNamed = (value: number): boolean => {
    const leading = value / 10 ** Math.floor(Math.log10(value) + 1e-9);
    const isNear = (digit: number): boolean => Math.abs(leading - digit) < 1e-6;
    return isPower(value) || (decades <= 2.5 && (isNear(2) || isNear(5)));
  };
  return {
    type: logarithmic ? ('logarithmic' as const) : ('linear' as const),
    min,
    max,
    title: { display: true, text: label, color: theme.faint, font },
    border: { color: theme.gridMajor },
    grid: {
      color: (context: { tick?: { value: number } }) =>
        logarithmic && !isPower(context.tick?.value ?? 1) ? theme.grid : theme.gridMajor,
      lineWidth: 1,
      drawTicks: false,
    },
    ticks: {
      color: theme.faint,
      font,
      padding: 6,
      maxRotation: 0,
      autoSkip: !logarithmic,
      includeBounds: false,
      callback: (value: number | string) => {
        const number = Number(value);
        if (logarithmic && !isNamed(number)) return '';
        return Number(number.toPrecision(6)).toLocaleString('en-US', { maximumFractionDigits: 6 });
      },
    },
  };
}

/** Returns the CSS font for the labels that plugins draw. */
export function getLabelFont({ font, fontSize }: Theme, scale = 0.85): string {
  return `${fontSize * scale}px ${font.includes(',') ? font : `"${font}"`}`;
}

/** Returns the color of each kind of band, which is the same in all charts of a run. */
export function listBandColors(definition: ChartDefinition, theme: Theme): Map<string, string> {
  let unnamed = 0;
  const choose = (kind: string): string | undefined => {
    if (Object.hasOwn(theme.faults, kind)) return theme.faults[kind];
    if (nonFaultKinds.includes(kind)) return undefined;
    return theme.otherFaults[unnamed++ % theme.otherFaults.length];
  };
  const kinds = new Set(definition.faults.map(({ kind }) => kind));
  return new Map([...kinds].map((kind) => [kind, choose(kind) ?? theme.faint]));
}

function buildLegend(definition: ChartDefinition, theme: Theme) {
  const laneNames = listLaneNames(definition.faults);
  const keys = [...listBandColors(definition, theme)]
    .filter(([kind]) => !laneNames.includes(kind) && !nonFaultKinds.includes(kind))
    .slice(0, 12);
  if (definition.faults.some(({ kind }) => uncountedKinds.includes(kind))) {
    keys.push(['not counted', theme.faint]);
  }
  const entriesOf = (chart: Chart): LegendItem[] =>
    definition.series.map((series, at) => {
      const mark: Mark = theme.marks[series.mark];
      return {
        text: series.label,
        fontColor: theme.text,
        fillStyle: mark.color,
        strokeStyle: mark.color,
        lineWidth: mark.shape === 'circle' || mark.shape === 'rect' ? 0 : 2,
        pointStyle: mark.shape === 'dash' ? ('line' as const) : mark.shape,
        hidden: !chart.isDatasetVisible(at),
        datasetIndex: at,
      };
    });
  const faultEntries = (): LegendItem[] =>
    keys.map(([text, color]) => ({
      text,
      fontColor: theme.text,
      fillStyle: `${color}55`,
      strokeStyle: color,
      lineWidth: 1,
      pointStyle: 'rect' as const,
    }));
  return {
    position: 'bottom' as const,
    align: 'start' as const,
    labels: {
      usePointStyle: true,
      boxWidth: theme.fontSize * 0.7,
      boxHeight: theme.fontSize * 0.7,
      padding: theme.fontSize,
      font: { family: theme.font, size: theme.fontSize },
      generateLabels: (chart: Chart) => [...entriesOf(chart), ...faultEntries()],
    },
    onClick: (_event: unknown, item: LegendItem, legend: { chart: Chart }) => {
      const at = item.datasetIndex;
      if (at !== undefined)
        legend.chart.setDatasetVisibility(at, !legend.chart.isDatasetVisible(at));
      legend.chart.update();
    },
  };
}

function buildTooltip(definition: ChartDefinition, theme: Theme) {
  interface Item {
    readonly datasetIndex: number;
    readonly dataIndex: number;
    readonly parsed: { readonly x: number | null; readonly y: number | null };
  }
  const font = { family: theme.font, size: theme.fontSize };
  return {
    bodyFont: font,
    titleFont: font,
    backgroundColor: theme.text,
    titleColor: theme.background,
    bodyColor: theme.background,
    usePointStyle: true,
    callbacks: {
      title: (items: readonly Item[]) => {
        const at = items[0]?.parsed.x ?? 0;
        if ((definition.xAxis ?? 'time') !== 'time') return [];
        const under = definition.faults.filter((band) => band.beginS <= at && at <= band.endS);
        return [
          `at ${timeAt(at, definition.idlePeriods).toFixed(3)} s`,
          ...under.slice(0, 3).map((band) => band.labels[0] ?? ''),
        ];
      },
      label: (item: Item) => {
        const series = definition.series[item.datasetIndex];
        const name = series?.names?.[series.nameOf?.[item.dataIndex] ?? -1];
        const value = (item.parsed.y ?? 0).toLocaleString('en-US', { maximumSignificantDigits: 4 });
        return `${name === undefined ? '' : `${name.slice(0, 80)}, `}${series?.label ?? ''}: ${value} ${definition.yUnit}`;
      },
    },
  };
}
