import { darkTheme, lightTheme } from '../charts/theme.ts';
import type { ChartDefinition } from '../charts/definition.ts';
import { type PictureSize, canDraw, renderPng } from '../charts/png.ts';
import { type Markup, inlineJson, markup, trusted } from '../markup/markup.ts';
import { shorten } from '../markup/visible.ts';
import { base64, cspHash } from './policy.ts';
import { pageScript } from './script.ts';
import type { PageData } from './scripts/page-data.ts';
import { style } from './style.ts';

/** The contents of a self-contained HTML report. */
export interface Page {
  readonly title: string;
  /** The navigation links. */
  readonly sections: readonly (readonly [id: string, name: string])[];
  readonly body: Markup;
  /** CSS to add to the shared style. */
  readonly extraStyle?: string;
  readonly data: Pick<PageData, 'charts' | 'operations' | 'messages'>;
}

/**
 * Renders a page. Its content security policy allows only its own script and style, by hash, and no
 * requests.
 */
export async function renderPage({
  title,
  sections,
  body,
  extraStyle = '',
  data,
}: Page): Promise<string> {
  const script = pageScript();
  const css = extraStyle === '' ? style : `${style}\n${extraStyle}`;
  const policy = [
    "default-src 'none'",
    'img-src data:',
    `style-src '${await cspHash(css)}'`,
    `script-src '${await cspHash(script)}'`,
    "base-uri 'none'",
    "form-action 'none'",
  ].join('; ');
  const links = sections.map(([id, name]) => markup`<a href="#${id}">${name}</a>`);
  const themes = { light: pageTheme(lightTheme), dark: pageTheme(darkTheme) };
  const page = markup`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${trusted(policy)}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${shorten(title, 120)}</title>
<style>${trusted(css)}</style>
</head>
<body>
<a class="skip" href="#verdict">Skip to the verdict</a>
<nav class="bar" aria-label="Sections"><div><strong>dtest</strong>${links}</div></nav>
<main>
${body}
</main>
<script type="application/json" id="page-data">${inlineJson({ ...data, ...themes })}</script>
<script>${trusted(script)}</script>
</body>
</html>
`;
  return page.markup;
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
  { still, within = '' }: { readonly still: boolean; readonly within?: string } = { still: true },
): Markup {
  const { subtitle } = chart;
  // Drop the prefix that the heading above already shows.
  const caption = subtitle.startsWith(`${within}; `) ? subtitle.slice(within.length + 2) : subtitle;
  const picture =
    still && canDraw
      ? markup`<img alt="" src="data:image/png;base64,${trusted(base64(renderPng(chart, stillSize)))}">`
      : null;
  return markup`<figure><figcaption><h3>${chart.title}</h3><span class="small faint value">${caption}</span> <span class="small window-words"></span></figcaption>
<div class="plot" data-chart="${chart.name}" tabindex="0" role="img" aria-label="${chart.description}">${picture}<canvas></canvas></div></figure>`;
}

/** Renders buttons that pan and zoom the time charts. */
export function chartControls(): Markup {
  const button = (move: string, sign: string, name: string): Markup =>
    markup`<button type="button" data-zoom="${move}" aria-label="${name}" title="${name}" hidden>${sign}</button>`;
  return markup`<div class="hint small"><span class="buttons" role="group" aria-label="Chart range">${button('earlier', '◀', 'Earlier')}${button('out', '−', 'Zoom out')}${button('in', '+', 'Zoom in')}${button('later', '▶', 'Later')}${button('whole', 'Whole run', 'Show the whole run')}</span><span class="faint">Shown: <span class="chart-range">whole run</span>. Drag over a chart to zoom all charts to that range, and double-click to reset. On a focused chart, the wheel and + − zoom, arrow keys pan and 0 resets.</span></div>`;
}
