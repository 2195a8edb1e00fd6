import type { Chart as ChartOfChartJs } from 'chart.js';
import { buildChartConfig } from '../../charts/chart-kit.ts';
import type { ChartSet } from './page-data.ts';
import type { ChartDefinition, Series } from '../../charts/definition.ts';
import { timeAt } from '../../charts/idle-periods.ts';
import type { Theme } from '../../charts/theme.ts';
import { enableChartKeys, enableDragging, enableWheel, moveCharts } from './chart-zoom.ts';

/** Loaded before this script. */
declare const Chart: typeof ChartOfChartJs;

/** The time range that all time charts share. */
export interface ChartRange {
  /** Registers a listener for each range that the user selects. */
  onChoice(listener: (fromS: number, toS: number) => void): void;
}

interface MountedChart {
  readonly definition: ChartDefinition;
  readonly plot: HTMLElement;
  chart: ChartOfChartJs | null;
}

/** Draws all charts. Time charts share their axis, so zooming one zooms all. */
export function startCharts(chartSet: ChartSet): ChartRange {
  const darkness = matchMedia('(prefers-color-scheme: dark)');
  const printing = matchMedia('print');
  const zoom = Number.parseFloat(getComputedStyle(document.documentElement).fontSize) / 16;
  const all: MountedChart[] = chartSet.charts.flatMap((definition) => {
    const plot = document.querySelector<HTMLElement>(`[data-chart="${definition.name}"]`);
    return plot === null ? [] : [{ definition, plot, chart: null }];
  });
  const timed = all.filter(({ definition }) => (definition.xAxis ?? 'time') === 'time');
  const end = Math.max(0, ...timed.map(({ definition }) => definition.xMax));
  const idlePeriods = timed[0]?.definition.idlePeriods;
  const listeners: ((fromS: number, toS: number) => void)[] = [];
  let shownFrom = 0;
  let shownTo = end;
  const themeNow = (): Theme => {
    const theme = darkness.matches && !printing.matches ? chartSet.dark : chartSet.light;
    return { ...theme, fontSize: theme.fontSize * zoom };
  };
  const apply = (): void => {
    for (const each of timed) zoomChart(each, shownFrom, shownTo, themeNow());
    const isWhole = shownFrom <= 0 && shownTo >= end;
    const fromS = timeAt(shownFrom, idlePeriods);
    const toS = timeAt(shownTo, idlePeriods);
    const caption = `${fromS.toFixed(3)} s to ${toS.toFixed(3)} s`;
    for (const element of document.querySelectorAll('.chart-range'))
      element.textContent = isWhole ? 'whole run' : caption;
  };
  const show = (fromS: number, toS: number): void => {
    const spanS = Math.min(end, Math.max(end / 1e5, toS - fromS));
    const middleS = fromS === -Infinity || toS === Infinity ? end / 2 : (fromS + toS) / 2;
    shownFrom = Math.min(Math.max(0, middleS - spanS / 2), end - spanS);
    shownTo = shownFrom + spanS;
    apply();
    for (const listener of listeners)
      listener(timeAt(shownFrom, idlePeriods), timeAt(shownTo, idlePeriods));
  };
  const draw = (): void => {
    for (const each of all) drawChart(each, themeNow());
    if (shownFrom > 0 || shownTo < end) apply();
  };
  draw();
  darkness.addEventListener('change', draw);
  for (const each of timed) {
    const zooming = { getChart: () => each.chart, show };
    enableDragging(each.plot, zooming);
    enableWheel(each.plot, zooming);
    enableChartKeys(each.plot, zooming);
  }
  for (const button of document.querySelectorAll<HTMLElement>('button[data-zoom]')) {
    button.hidden = false;
    button.addEventListener('click', () =>
      moveCharts(button.dataset.zoom ?? '', { fromS: shownFrom, toS: shownTo }, show),
    );
  }
  return { onChoice: (listener) => void listeners.push(listener) };
}

function drawChart(each: MountedChart, theme: Theme): void {
  const canvas = each.plot.querySelector('canvas');
  if (canvas === null) return;
  each.chart?.destroy();
  each.plot.classList.add('drawn');
  each.chart = new Chart(canvas, buildChartConfig(each.definition, theme));
}

/** Zooms a chart to a time range, using the finest windows that suit it. */
function zoomChart(each: MountedChart, fromS: number, toS: number, theme: Theme): void {
  const { definition, chart, plot } = each;
  if (chart === null) return;
  const axis = chart.options.scales?.x;
  if (axis !== undefined) Object.assign(axis, { min: fromS, max: toS });
  const fraction = (toS - fromS) / definition.xMax;
  const finer = (definition.finer ?? []).filter(
    ({ series }) => (series[0]?.x.length ?? 0) * fraction <= 130,
  );
  const chosen = fraction >= 0.999 ? undefined : finer.at(-1);
  const series: readonly Series[] = chosen?.series ?? definition.series;
  if (definition.finer !== undefined) {
    const hidden = definition.series.map((_, at) => !chart.isDatasetVisible(at));
    const { datasets } = buildChartConfig({ ...definition, series }, theme).data;
    datasets.forEach((dataset, at) => (dataset.hidden = hidden[at] ?? false));
    chart.data.datasets = datasets;
    const highest = highestOf(series, fromS, toS);
    const height = chart.options.scales?.y;
    if (definition.yScale === 'linear' && height !== undefined)
      Object.assign(height, { max: chosen === undefined ? definition.yMax : highest * 1.08 });
  }
  const caption = plot.closest('figure')?.querySelector('.window-caption');
  if (caption !== null && caption !== undefined)
    caption.textContent =
      chosen === undefined
        ? ''
        : `Zoomed in: windows of ${(chosen.widthS * 1000).toLocaleString('en-US')} ms.`;
  chart.update('none');
}

function highestOf(series: readonly Series[], fromS: number, toS: number): number {
  let highest = 0;
  for (const { x, y } of series)
    y.forEach((value, at) => {
      const timeS = x[at] ?? 0;
      if (timeS >= fromS && timeS <= toS) highest = Math.max(highest, value ?? 0);
    });
  return highest === 0 ? 1 : highest;
}
