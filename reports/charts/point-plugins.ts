import type { Chart, Plugin } from 'chart.js';
import { getLabelFont } from './chart-config.ts';
import type { ChartDefinition } from './definition.ts';
import type { Theme } from './theme.ts';

/** A plugin that draws each point's error bar. */
export function createErrorBarPlugin(definition: ChartDefinition, theme: Theme): Plugin<'scatter'> {
  const foot = theme.fontSize * 0.3;
  return {
    id: 'dtest-whiskers',
    // Error bars lie over bars, but under points, which may be hollow.
    [definition.series[0]?.drawn === 'bars' ? 'afterDatasetsDraw' : 'beforeDatasetsDraw'](
      chart: Chart,
    ) {
      const ctx = chart.ctx;
      ctx.save();
      ctx.lineWidth = 1.25;
      definition.series.forEach((series, at) => {
        if (series.low === undefined || !chart.isDatasetVisible(at)) return;
        ctx.strokeStyle = series.drawn === 'bars' ? theme.text : theme.marks[series.mark].color;
        chart.getDatasetMeta(at).data.forEach(({ x }, index) => {
          const low = series.low?.[index];
          const high = series.high?.[index];
          if (typeof low !== 'number' || typeof high !== 'number') return;
          const area = chart.chartArea;
          const top = Math.max(area.top, chart.scales.y?.getPixelForValue(high) ?? 0);
          const bottom = Math.min(area.bottom, chart.scales.y?.getPixelForValue(low) ?? 0);
          ctx.beginPath();
          for (const y of [top, bottom]) {
            ctx.moveTo(x - foot, y);
            ctx.lineTo(x + foot, y);
          }
          ctx.moveTo(x, top);
          ctx.lineTo(x, bottom);
          ctx.stroke();
        });
      });
      ctx.restore();
    },
  };
}

/** A rectangle by its center. */
type Box = Readonly<Record<'x' | 'y' | 'width' | 'height', number>>;

/** A plugin that labels each point on a side that is free of other labels, points and error bars. */
export function createPointLabelPlugin(
  definition: ChartDefinition,
  theme: Theme,
): Plugin<'scatter'> {
  return {
    id: 'dtest-point-labels',
    afterDatasetsDraw(chart: Chart) {
      const { ctx, scales, chartArea } = chart;
      const size = theme.fontSize;
      const toPixel = (value?: number | null): number =>
        scales.y?.getPixelForValue(value ?? 0) ?? 0;
      const points = definition.series.flatMap((series, at) => {
        const drawn = chart.isDatasetVisible(at) ? chart.getDatasetMeta(at).data : [];
        return drawn.map(({ x, y }, index) => ({ x, y, series, index }));
      });
      const taken = points.map(({ x, series, index }): Box => {
        const top = toPixel(series.high?.[index]);
        const bottom = toPixel(series.low?.[index]);
        return { x, y: (top + bottom) / 2, width: size * 0.7, height: bottom - top + size * 0.7 };
      });
      const isFree = (box: Box): boolean =>
        box.x - box.width / 2 > chartArea.left &&
        box.x + box.width / 2 < chart.width &&
        !taken.some((other) => overlaps(box, other));
      ctx.save();
      ctx.font = getLabelFont(theme);
      ctx.textAlign = 'center';
      ctx.textBaseline = 'middle';
      for (const { x, y, series, index } of points) {
        const label = series.pointLabels?.[index] ?? '';
        const { width } = ctx.measureText(label);
        // Curves rise to the right, which leaves room at the lower right and the upper left.
        const box = [0.5, -0.5]
          .map((side) => ({
            x: x + side * (width + size),
            y: y + 1.4 * side * size,
            width,
            height: size,
          }))
          .find(isFree);
        if (box === undefined) continue;
        taken.push({ ...box, width: width + size });
        // A halo keeps the label readable where it crosses a line.
        ctx.strokeStyle = theme.background;
        ctx.lineWidth = 3;
        ctx.strokeText(label, box.x, box.y);
        ctx.fillStyle = theme.marks[series.mark].color;
        ctx.fillText(label, box.x, box.y);
      }
      ctx.restore();
    },
  };
}

function overlaps(one: Box, other: Box): boolean {
  const sharesColumn = 2 * Math.abs(one.x - other.x) < one.width + other.width;
  return sharesColumn && 2 * Math.abs(one.y - other.y) < one.height + other.height;
}
