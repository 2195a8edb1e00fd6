import type { Chart, Plugin } from 'chart.js';
import type { ChartDefinition } from './definition.ts';
import type { Theme } from './theme.ts';

/** A plugin that draws each point's confidence interval as an error bar. */
export function createErrorBarPlugin(definition: ChartDefinition, theme: Theme): Plugin<'scatter'> {
  const foot = theme.fontSize * 0.3;
  return {
    id: 'dtest-whiskers',
    afterDatasetsDraw(chart: Chart) {
      const ctx = chart.ctx;
      ctx.save();
      ctx.lineWidth = 1.25;
      definition.series.forEach((series, at) => {
        if (series.low === undefined || !chart.isDatasetVisible(at)) return;
        ctx.strokeStyle = theme.marks[series.mark].color;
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

/** A plugin that labels each point, unless the label would overlap another. */
export function createPointLabelPlugin(
  definition: ChartDefinition,
  theme: Theme,
): Plugin<'scatter'> {
  return {
    id: 'dtest-point-labels',
    afterDatasetsDraw(chart: Chart) {
      const ctx = chart.ctx;
      ctx.save();
      ctx.font = `${String(theme.fontSize * 0.85)}px ${theme.font.includes(',') ? theme.font : `"${theme.font}"`}`;
      ctx.textAlign = 'left';
      ctx.textBaseline = 'top';
      ctx.fillStyle = theme.faint;
      const drawn: Record<'x' | 'y' | 'right', number>[] = [];
      definition.series.forEach((series, at) => {
        if (series.pointLabels === undefined || !chart.isDatasetVisible(at)) return;
        chart.getDatasetMeta(at).data.forEach(({ x, y }, index) => {
          const label = series.pointLabels?.[index] ?? '';
          const right = x + ctx.measureText(label).width + theme.fontSize * 0.5;
          const isTaken = drawn.some(
            (other) => x < other.right && other.x < right && Math.abs(y - other.y) < theme.fontSize,
          );
          if (isTaken) return;
          drawn.push({ x, y, right });
          ctx.fillText(label, x + theme.fontSize * 0.5, y + theme.fontSize * 0.3);
        });
      });
      ctx.restore();
    },
  };
}
