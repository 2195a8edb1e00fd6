import { entryUrl } from '../../core/entry-point.ts';
import { base64 } from '../base64.ts';
import { darkTheme, lightTheme } from '../charts/theme.ts';
import type { ChartDefinition } from '../charts/definition.ts';
import { type PictureSize, canDraw, renderPng } from '../charts/png.ts';
import { type Markup, inlineJson, markup, trusted } from '../markup/markup.ts';
import { chartJsForBrowsers, moduleText } from '../package-files.ts';
import { type Page, renderDocument } from './document.ts';
import { joinModules } from './join-modules.ts';
import type { PageData } from './scripts/page-data.ts';

/** Renders a page with the script for its charts and timelines. */
export function renderPage(
  page: Page,
  { charts = [], operations = null, messages = null }: Partial<PageData> = {},
): Promise<string> {
  const themes = { light: pageTheme(lightTheme), dark: pageTheme(darkTheme) };
  const data = inlineJson({ charts, operations, messages, ...themes });
  return renderDocument(page, { code: pageScript(), data });
}

function pageTheme(theme: typeof lightTheme): typeof lightTheme {
  return { ...theme, titled: false, font: "system-ui, 'DejaVu Sans', sans-serif" };
}

const stillSize: PictureSize = { width: 960, height: 470, scale: 1 };

/**
 * Renders a captioned figure with a canvas for the interactive chart, and a static fallback image
 * if `still` is set and drawing is available.
 */
export function chartFigure(
  chart: ChartDefinition,
  { still, within }: { readonly still: boolean; readonly within: string },
): Markup {
  const { subtitle } = chart;
  // Drop the prefix that the heading above already shows.
  const caption = subtitle.startsWith(`${within}; `) ? subtitle.slice(within.length + 2) : subtitle;
  const picture =
    still && canDraw
      ? markup`<img alt="" src="data:image/png;base64,${trusted(base64(renderPng(chart, stillSize)))}">`
      : null;
  return markup`<figure><figcaption><h3>${chart.title}</h3><span class="small faint value">${caption}</span> <span class="small window-caption"></span></figcaption>
<div class="plot" data-chart="${chart.name}" tabindex="0" role="img" aria-label="${chart.description}">${picture}<canvas></canvas></div></figure>`;
}

/** Renders buttons that pan and zoom the time charts. */
export function chartControls(): Markup {
  const button = (move: string, sign: string, name: string): Markup =>
    markup`<button type="button" data-zoom="${move}" aria-label="${name}" title="${name}" hidden>${sign}</button>`;
  const buttons = [
    button('earlier', '◀', 'Earlier'),
    button('out', '−', 'Zoom out'),
    button('in', '+', 'Zoom in'),
    button('later', '▶', 'Later'),
    button('whole', 'Whole run', 'Show the whole run'),
  ];
  return markup`<div class="hint small">
<span class="buttons" role="group" aria-label="Chart range">${buttons}</span>
<span class="faint">Shown: <span class="chart-range">whole run</span>.
Drag over a chart to zoom all charts to that range, and double-click to reset.
On a focused chart, the wheel and + − zoom, arrow keys pan and 0 resets.</span></div>`;
}

let cached: string | undefined;

/** Returns the script of a report page: chart.js, followed by `scripts/main.ts` and its imports. */
function pageScript(): string {
  const main = entryUrl('reports/page/scripts/main.ts').href;
  cached ??= `${chartJsForBrowsers()}\n${joinModules(main, moduleText)}`;
  return cached;
}
