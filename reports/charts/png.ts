import type { Chart } from 'chart.js';
import { ChartJSNodeCanvas } from 'chartjs-node-canvas';
import { fontPath } from '../package-files.ts';
import { wrapText } from '../wrap.ts';
import { buildChartConfig } from './chart-kit.ts';
import type { ChartDefinition } from './definition.ts';
import { encodePng } from './encode-png.ts';
import { lightTheme } from './theme.ts';

export interface PictureSize {
  readonly width: number;
  readonly height: number;
  /** Image pixels per layout pixel. */
  readonly scale: number;
}

export const pictureSize: PictureSize = { width: 1200, height: 600, scale: 2 };

/**
 * Undefined if the native binary is missing: the platform has none, or npm omitted optional
 * dependencies.
 */
const canvasModule = await import('canvas').catch(() => undefined);

/** Whether this installation can render PNGs. Interactive charts do not need this. */
export const canDraw = canvasModule !== undefined;

/** A private method of `ChartJSNodeCanvas`. The public ones all use the canvas's slow encoder. */
interface Renderer {
  renderChart(config: ReturnType<typeof buildChartConfig>): Chart;
}

/** Creating a renderer loads chart.js again, which takes longer than drawing a chart. */
const renderersBySize = new Map<PictureSize, Renderer>();

/**
 * Renders a chart as a PNG without a browser. A chart without data is drawn empty. Throws if the
 * canvas binary or the font is missing.
 */
export function renderPng(definition: ChartDefinition, size = pictureSize): Uint8Array {
  loadCanvas();
  const chart = getRenderer(size).renderChart(buildPictureConfig(definition, size));
  const { canvas } = chart;
  // A chart is opaque, so its raw pixels are its colors.
  const png = encodePng({ width: canvas.width, height: canvas.height, data: canvas.data() });
  chart.destroy();
  // This frees the pixels now. A finalizer would do so only after all charts of a report.
  canvas.width = 1;
  return png;
}

function getRenderer(size: PictureSize): Renderer {
  const renderer =
    renderersBySize.get(size) ?? (new ChartJSNodeCanvas(size) as unknown as Renderer);
  renderersBySize.set(size, renderer);
  return renderer;
}

/** Builds the Chart.js configuration for a picture of a fixed size. */
export function buildPictureConfig(
  definition: ChartDefinition,
  { width, scale }: PictureSize,
): ReturnType<typeof buildChartConfig> {
  const subtitle = wrapText(definition.subtitle, width / (0.55 * lightTheme.fontSize)).join('\n');
  const series = definition.series.filter(({ isOptional }) => isOptional !== true);
  return buildChartConfig(
    { ...definition, subtitle, series },
    { ...lightTheme, devicePixelRatio: scale },
  );
}

/** Registers the bundled font under a unique name, so that system fonts do not affect the image. */
export function loadCanvas(): NonNullable<typeof canvasModule> {
  if (canvasModule === undefined) {
    throw new Error(
      'expected the binary of @napi-rs/canvas for this platform, got none; if the platform is supported, run npm install without --omit=optional',
    );
  }
  const { GlobalFonts: fonts } = canvasModule;
  const path = fontPath();
  if (!fonts.has(lightTheme.font) && !fonts.registerFromPath(path, lightTheme.font)) {
    throw new Error(
      `expected to load the font ${path}, got nothing; reinstall the package, because charts would have no text`,
    );
  }
  return canvasModule;
}
