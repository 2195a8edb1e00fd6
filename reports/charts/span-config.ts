import type { Chart, ChartConfiguration, Plugin } from 'chart.js';
import { getLabelFont } from './chart-config.ts';
import type { ChartDefinition } from './definition.ts';
import { timeAt } from './idle-periods.ts';
import type { Theme } from './theme.ts';

/**
 * Converts a base configuration to a span chart, with a row per name and horizontal bars over time.
 */
export function toSpanChartConfig(
  definition: ChartDefinition,
  theme: Theme,
  base: ChartConfiguration<'scatter'>,
): ChartConfiguration<'scatter'> {
  const font = { family: theme.font, size: theme.fontSize };
  const rows = definition.names ?? [];
  const datasets = definition.series.map((series) => ({
    label: series.label,
    data: series.x.map((x, at) => ({
      x: [x, series.xEnd?.[at] ?? x],
      y: rows[series.y[at] ?? 0] ?? '',
    })),
    backgroundColor: theme.marks[series.mark].color,
    borderColor: theme.background,
    borderWidth: { left: 1, right: 0, top: 0, bottom: 0 },
    borderSkipped: false,
    grouped: false,
    barPercentage: 0.72,
    categoryPercentage: 1,
  }));
  const spans = {
    ...base,
    type: 'bar',
    data: { labels: rows, datasets },
    plugins: [...(base.plugins ?? []), spanLabelPlugin(definition, theme)],
    options: {
      ...base.options,
      indexAxis: 'y',
      parsing: undefined,
      interaction: { mode: 'nearest', intersect: true, axis: 'xy' },
      scales: {
        x: base.options?.scales?.x,
        y: {
          type: 'category',
          offset: true,
          border: { color: theme.gridMajor },
          grid: { display: false },
          ticks: { color: theme.faint, font, autoSkip: false },
          afterFit: (scale: { width: number }): void => {
            scale.width = Math.max(scale.width, theme.fontSize * 6.4);
          },
        },
      },
      plugins: {
        ...base.options?.plugins,
        tooltip: { ...base.options?.plugins?.tooltip, callbacks: spanTooltip(definition) },
      },
    },
  };
  return spans as unknown as ChartConfiguration<'scatter'>;
}

function spanTooltip(definition: ChartDefinition) {
  interface Item {
    readonly datasetIndex: number;
    readonly dataIndex: number;
    readonly label: string;
  }
  return {
    title: (items: readonly Item[]) => items[0]?.label ?? '',
    label: ({ datasetIndex, dataIndex }: Item) => {
      const series = definition.series[datasetIndex];
      const x = series?.x[dataIndex] ?? 0;
      const from = timeAt(x, definition.idlePeriods);
      const to = timeAt(series?.xEnd?.[dataIndex] ?? x, definition.idlePeriods);
      const name = series?.names?.[series.nameOf?.[dataIndex] ?? -1] ?? '';
      return `${name} ${series?.label ?? ''}, ${from.toFixed(2)} s to ${to.toFixed(2)} s`.trim();
    },
  };
}

interface SpanBar {
  readonly x: number;
  readonly base: number;
  readonly y: number;
  readonly height: number;
}

/** A plugin that adds labels and hatching, so that spans do not differ by color alone. */
function spanLabelPlugin(definition: ChartDefinition, theme: Theme): Plugin<'scatter'> {
  return {
    id: 'dtest-spans',
    afterDatasetsDraw(chart) {
      const ctx = chart.ctx;
      ctx.save();
      ctx.font = `bold ${getLabelFont(theme, 0.9)}`;
      ctx.textBaseline = 'middle';
      definition.series.forEach((series, at) => {
        if (!chart.isDatasetVisible(at)) return;
        const bars = chart.getDatasetMeta(at).data as unknown as readonly SpanBar[];
        bars.forEach((bar, index) => {
          const name = series.names?.[series.nameOf?.[index] ?? -1] ?? '';
          labelSpan(ctx, spanWithin(bar, chart), { name, mark: series.mark, theme });
        });
      });
      ctx.restore();
    },
  };
}

/** Clips a span to the plot area. */
function spanWithin({ x, base, y, height }: SpanBar, chart: Chart): SpanBar {
  const { left, right } = chart.chartArea;
  return { x: Math.min(right, x), base: Math.max(left, base), y, height };
}

function labelSpan(
  ctx: CanvasRenderingContext2D,
  bar: SpanBar,
  { name, mark, theme }: { readonly name: string; readonly mark: string; readonly theme: Theme },
): void {
  const steps: Readonly<Record<string, number>> = { candidate: 5, silent: 9, other: 12 };
  const width = bar.x - bar.base;
  if (width < 2) return;
  ctx.save();
  ctx.beginPath();
  ctx.rect(bar.base, bar.y - bar.height / 2, width, bar.height);
  ctx.clip();
  const step = steps[mark];
  if (step !== undefined) hatchSpan(ctx, bar, { step, color: theme.background });
  if (name !== '' && ctx.measureText(name).width <= width - 4) {
    if (step !== undefined) {
      ctx.fillStyle = theme.background;
      ctx.fillRect(
        bar.base + 1,
        bar.y - theme.fontSize * 0.7,
        ctx.measureText(name).width + 6,
        theme.fontSize * 1.4,
      );
    }
    ctx.fillStyle = mark === 'leader' ? theme.background : theme.text;
    ctx.fillText(name, bar.base + 4, bar.y + 1);
  }
  ctx.restore();
}

function hatchSpan(
  ctx: CanvasRenderingContext2D,
  { x, base, y, height }: SpanBar,
  { step, color }: { readonly step: number; readonly color: string },
): void {
  ctx.strokeStyle = color;
  ctx.lineWidth = 1.5;
  ctx.beginPath();
  for (let at = base - height; at < x; at += step) {
    ctx.moveTo(at, y + height / 2);
    ctx.lineTo(at + height, y - height / 2);
  }
  ctx.stroke();
}
