import type { Chart, Plugin } from 'chart.js';
import { faultColor, getLabelFont } from './chart-config.ts';
import type { ChartDefinition } from './definition.ts';
import { type FaultBand, labelLimitS, placeLabel } from './fault-bands.ts';
import type { Theme } from './theme.ts';

/** A plugin that shades faults in the plot and labels them in lanes above it. */
export function createFaultPlugin(definition: ChartDefinition, theme: Theme): Plugin<'scatter'> {
  const shade = (chart: Chart, band: FaultBand): void => {
    const ctx = chart.ctx;
    const { top, bottom } = chart.chartArea;
    const tint = faultColor(band.kind, definition, theme);
    const fill = (fromS: number, toS: number, alpha: string): void => {
      const from = pixelsAt(chart, fromS);
      ctx.fillStyle = `${tint}${alpha}`;
      ctx.fillRect(from, top, pixelsAt(chart, toS) - from, bottom - top);
    };
    fill(band.beginS, band.activeS ?? band.endS, '10');
    if (band.activeS === null) return;
    fill(band.activeS, band.healS, '24');
    fill(band.healS, band.endS, '10');
  };
  const name = (chart: Chart, band: FaultBand): void => {
    if (band.lane === null) return;
    const ctx = chart.ctx;
    const from = pixelsAt(chart, band.beginS);
    const width = pixelsAt(chart, band.endS) - from;
    if (width < 1) return;
    const height = theme.fontSize * 1.4;
    const y = chart.chartArea.top - (band.lane + 1) * theme.fontSize * 1.6;
    const tint = faultColor(band.kind, definition, theme);
    ctx.fillStyle = `${tint}${band.failed ? '10' : '48'}`;
    ctx.fillRect(from, y, width, height);
    ctx.strokeStyle = tint;
    ctx.lineWidth = 1;
    ctx.strokeRect(from + 0.5, y + 0.5, Math.max(0, width - 1), height - 1);
    ctx.font = getLabelFont(theme);
    ctx.textBaseline = 'middle';
    ctx.fillStyle = theme.text;
    const place = placeLabel(band.labels, {
      widthOf: (text) => ctx.measureText(text).width,
      from,
      to: from + width,
      end: pixelsAt(chart, labelLimitS(band, definition.faults)),
    });
    if (place !== null) ctx.fillText(place.text, place.x, y + height / 2 + 0.5);
  };
  return {
    id: 'dtest-faults',
    beforeDraw(chart) {
      const ctx = chart.ctx;
      ctx.save();
      ctx.fillStyle = theme.background;
      ctx.fillRect(0, 0, chart.width, chart.height);
      for (const band of definition.faults) shade(chart, band);
      ctx.restore();
    },
    afterDatasetsDraw(chart) {
      const ctx = chart.ctx;
      ctx.save();
      for (const band of definition.faults) name(chart, band);
      ctx.restore();
    },
  };
}

/** Converts a time to a pixel position, clamped to the plot. */
function pixelsAt(chart: Chart, seconds: number): number {
  const { left, right } = chart.chartArea;
  const at = chart.scales.x?.getPixelForValue(seconds) ?? 0;
  return Math.min(right, Math.max(left, at));
}
