import type { Chart, ChartConfiguration, Plugin } from 'chart.js';
import type { ChartDefinition } from './definition.ts';
import type { Theme } from './theme.ts';

/** Converts a base configuration to a bar chart, with a group per name and a bar per series. */
export function toBarChartConfig(
  definition: ChartDefinition,
  theme: Theme,
  base: ChartConfiguration<'scatter'>,
): ChartConfiguration<'scatter'> {
  const font = { family: theme.font, size: theme.fontSize };
  const names = definition.names ?? [];
  const { x } = base.options?.scales ?? {};
  const bars = {
    ...base,
    type: 'bar',
    data: {
      labels: names,
      datasets: definition.series.map((series) => ({
        label: series.label,
        data: series.y,
        backgroundColor: theme.marks[series.mark].color,
        maxBarThickness: 64,
      })),
    },
    plugins: [...(base.plugins ?? []), barLabelPlugin(definition, theme)],
    options: {
      ...base.options,
      parsing: undefined,
      interaction: { mode: 'nearest', intersect: true },
      scales: {
        x: {
          type: 'category',
          title: (x as { readonly title?: object } | undefined)?.title,
          border: { color: theme.gridMajor },
          grid: { display: false },
          ticks: { color: theme.faint, font, maxRotation: 30 },
        },
        y: base.options?.scales?.y,
      },
      plugins: {
        ...base.options?.plugins,
        tooltip: {
          ...base.options?.plugins?.tooltip,
          callbacks: {
            label: (item: { readonly datasetIndex: number; readonly dataIndex: number }) => {
              const series = definition.series[item.datasetIndex];
              const value = series?.y[item.dataIndex]?.toLocaleString('en-US') ?? '–';
              return `${series?.label ?? ''}: ${value} ${definition.yUnit}`;
            },
          },
        },
      },
    },
  };
  return bars as unknown as ChartConfiguration<'scatter'>;
}

interface Bar {
  readonly x: number;
  readonly y: number;
  readonly base: number;
}

/** A plugin that writes the value above each bar and the series name on it. */
function barLabelPlugin(definition: ChartDefinition, theme: Theme): Plugin<'scatter'> {
  // Writes the name inside the bar if it fits, otherwise above the value.
  const nameBar = (ctx: CanvasRenderingContext2D, label: string, { x, y, base }: Bar): void => {
    const size = theme.fontSize;
    const isInside = base - y > ctx.measureText(label).width + size;
    ctx.save();
    ctx.translate(x, isInside ? base - size * 0.5 : y - size * 1.6);
    ctx.rotate(-Math.PI / 2);
    ctx.textAlign = 'left';
    ctx.textBaseline = 'middle';
    ctx.fillStyle = isInside ? theme.background : theme.text;
    ctx.fillText(label, 0, 0);
    ctx.restore();
  };
  return {
    id: 'dtest-bars',
    afterDatasetsDraw(chart: Chart) {
      const ctx = chart.ctx;
      ctx.save();
      ctx.font = `${String(theme.fontSize * 0.85)}px ${theme.font.includes(',') ? theme.font : `"${theme.font}"`}`;
      ctx.textAlign = 'center';
      ctx.fillStyle = theme.text;
      definition.series.forEach((series, at) => {
        if (!chart.isDatasetVisible(at)) return;
        const bars = chart.getDatasetMeta(at).data as unknown as readonly Bar[];
        bars.forEach(({ x, y, base }, index) => {
          const value = series.y[index];
          if (value === null || value === undefined) return;
          const digits = { maximumSignificantDigits: 3 };
          nameBar(ctx, series.label.slice(0, 16), { x, y, base });
          ctx.fillText(value.toLocaleString('en-US', digits), x, y - theme.fontSize * 0.4);
        });
      });
      ctx.restore();
    },
  };
}
