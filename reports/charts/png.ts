import type * as ChartJs from 'chart.js';
import { ChartJSNodeCanvas } from 'chartjs-node-canvas';
import { fontPath } from '../package-files.ts';
import { wrapText } from '../wrap.ts';
import { buildChartConfig } from './chart-kit.ts';
import type { ChartDefinition } from './definition.ts';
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

/** Creating a renderer loads chart.js again, which takes longer than drawing a chart. */
const renderersBySize = new Map<PictureSize, ChartJSNodeCanvas>();

/**
 * Renders a chart as a PNG without a browser. A chart without data is drawn empty. Throws if the
 * canvas binary or the font is missing.
 */
export function renderPng(definition: ChartDefinition, size = pictureSize): Uint8Array {
  loadCanvas();
  // The asynchronous variant uses a callback API that this canvas does not support.
  return getRenderer(size).renderToBufferSync(buildPictureConfig(definition, size));
}

/** Like `renderPng`, but compresses the picture on another thread. */
export function renderPngAsync(definition: ChartDefinition): Promise<Uint8Array> {
  const canvas = loadCanvas().createCanvas(pictureSize.width, pictureSize.height);
  const chart = draw(canvas.getContext('2d'), definition, pictureSize);
  return canvas.encode('png').finally(() => chart.destroy());
}

/** Renders a chart as an SVG. Its text becomes paths, so that a reader does not need the font. */
export function renderSvg(definition: ChartDefinition, size: PictureSize): Uint8Array {
  const { createCanvas, SvgExportFlag } = loadCanvas();
  const canvas = createCanvas(size.width, size.height, SvgExportFlag.ConvertTextToPaths);
  const chart = draw(canvas.getContext('2d'), definition, { ...size, scale: 1 });
  const content = canvas.getContent();
  chart.destroy();
  return content;
}

/** Draws on the caller's canvas, with the chart.js that a renderer of any size has loaded. */
function draw(context: unknown, definition: ChartDefinition, size: PictureSize): ChartJs.Chart {
  const [renderer = getRenderer(size)] = renderersBySize.values();
  const { _chartJs: chartJs } = renderer as unknown as { _chartJs: typeof ChartJs };
  return new chartJs.Chart(context as ChartJs.ChartItem, buildPictureConfig(definition, size));
}

function getRenderer(size: PictureSize): ChartJSNodeCanvas {
  const renderer = renderersBySize.get(size) ?? new ChartJSNodeCanvas(size);
  renderersBySize.set(size, renderer);
  return renderer;
}

function buildPictureConfig(definition: ChartDefinition, { width, scale }: PictureSize) {
  const subtitle = wrapText(definition.subtitle, width / (0.55 * lightTheme.fontSize)).join('\n');
  return buildChartConfig({ ...definition, subtitle }, { ...lightTheme, devicePixelRatio: scale });
}

/** Registers the bundled font under a unique name, so that system fonts do not affect the image. */
function loadCanvas(): NonNullable<typeof canvasModule> {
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
