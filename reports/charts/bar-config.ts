import type { Chart, ChartConfiguration, Plugin } from 'chart.js';
import { getLabelFont } from './chart-config.ts';
import type { ChartDefinition, Series } from './definition.ts';
import type { Theme } from './theme.ts';

/** Converts a base configuration to a bar chart, with a group per name and a bar per series. */
export function toBarChartConfig(
  definition: ChartDefinition,
  theme: Theme,
  base: ChartConfiguration<'scatter'>,
): ChartConfiguration<'scatter'> {
  const datasets = definition.series.map(({ label, x, y, mark, limited = [] }) => ({
    label,
    data: x.map((at) => ({ x: at, y: y[at] })),
    backgroundColor: x.map((at) => (limited[at] ? theme.background : theme.marks[mark].color)),
    borderColor: theme.marks[mark].color,
    borderWidth: 2,
    maxBarThickness: 64,
  }));
  const { x: axis, y } = base.options?.scales ?? {};
  const x = { ...axis, type: 'category', min: 0, max: undefined, grid: { display: false } };
  const bars = {
    type: 'bar',
    data: { labels: definition.names, datasets },
    plugins: [...(base.plugins ?? []), barLabelPlugin(definition, theme)],
    options: { ...base.options, scales: { x, y } },
  };
  return bars as unknown as ChartConfiguration<'scatter'>;
}

type Bar = Readonly<Record<'x' | 'base' | 'width', number>>;

/** A plugin that writes the value above each bar and the series name on it, where they fit. */
function barLabelPlugin(definition: ChartDefinition, theme: Theme): Plugin<'scatter'> {
  const size = theme.fontSize;
  const labelBar = ({ ctx, scales }: Chart, series: Series, index: number, bar: Bar): void => {
    const value = series.y[index];
    if (value === null || value === undefined) return;
    const top = scales.y?.getPixelForValue(series.high?.[index] ?? value) ?? 0;
    const room = bar.base - (scales.y?.getPixelForValue(series.low?.[index] ?? value) ?? 0);
    const text = value.toLocaleString('en-US', { maximumSignificantDigits: 3 });
    ctx.save();
    ctx.font = getLabelFont(theme);
    ctx.fillStyle = theme.text;
    ctx.textBaseline = 'middle';
    const { width } = ctx.measureText(text);
    if (width <= bar.width + 1) ctx.fillText(text, bar.x - width / 2, top - size * 0.6);
    if (bar.width >= size && room > ctx.measureText(series.label).width + size) {
      ctx.translate(bar.x, bar.base - size * 0.5);
      ctx.rotate(-Math.PI / 2);
      ctx.fillStyle = series.limited?.[index] ? theme.text : theme.background;
      ctx.fillText(series.label, 0, 0);
    }
    ctx.restore();
  };
  return {
    id: 'dtest-bars',
    afterDatasetsDraw(chart: Chart) {
      definition.series.forEach((series, at) => {
        if (!chart.isDatasetVisible(at)) return;
        const bars = chart.getDatasetMeta(at).data as unknown as readonly Bar[];
        bars.forEach((bar, index) => labelBar(chart, series, index, bar));
      });
    },
  };
}
