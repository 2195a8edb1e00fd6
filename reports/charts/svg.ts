import Chart from 'chart.js/auto';
import type { ChartDefinition } from './definition.ts';
import { type PictureSize, buildPictureConfig, loadCanvas } from './png.ts';

/**
 * Renders a chart as an SVG. Its text becomes paths, so that a reader does not need the font.
 * chartjs-node-canvas cannot create such a canvas.
 */
export function renderSvg(definition: ChartDefinition, size: PictureSize): Uint8Array {
  const { createCanvas, SvgExportFlag } = loadCanvas();
  const canvas = createCanvas(size.width, size.height, SvgExportFlag.ConvertTextToPaths);
  const context = canvas.getContext('2d');
  const chart = new Chart(context, buildPictureConfig(definition, { ...size, scale: 1 }));
  const content = canvas.getContent();
  chart.destroy();
  return content;
}
