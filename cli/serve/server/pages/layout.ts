import { formatStartTime } from '../../../../reports/format.ts';
import { type Markup, markup } from '../../../../reports/markup/markup.ts';
import { renderMark } from '../../../../reports/page/elements.ts';
import { markResult } from '../../../../reports/verdict-marks.ts';
import type { Entry } from '../entry.ts';

export interface LayoutOptions {
  readonly title: string;
  /** The navigation section that the page belongs to. */
  readonly at: 'list' | 'trends' | 'other';
}

/**
 * Wraps content in the shared layout. The style and script are separate files, so nothing is
 * inline.
 */
export function renderLayout({ title, at }: LayoutOptions, content: Markup): string {
  const link = (href: string, name: string, here: boolean): Markup =>
    here
      ? markup`<a href="${href}" aria-current="page">${name}</a>`
      : markup`<a href="${href}">${name}</a>`;
  return markup`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${title}</title>
<link rel="icon" href="data:,">
<link rel="stylesheet" href="/assets/style.css">
<script src="/assets/page.js" defer></script>
</head>
<body>
<a class="skip" href="#content">Skip to the content</a>
<nav class="bar" aria-label="dtest"><div><strong>dtest</strong>${link('/', 'Runs', at === 'list')}${link('/trends', 'Trends', at === 'trends')}</div></nav>
<main id="content">
${content}
</main>
</body>
</html>
`.markup;
}

/** Renders a page with an error or other short message. */
export function renderMessagePage(title: string, text: string, back?: string): string {
  return renderLayout(
    { title, at: 'other' },
    markup`<section><h1>${title}</h1><p class="value">${text}</p><p>${back !== undefined && markup`<a href="${back}">Back to the result</a> · `}<a href="/">All runs</a></p></section>`,
  );
}

/** Renders a verdict with a symbol, word and color, or the entry's state if it has no verdict. */
export function renderVerdictMark(entry: Pick<Entry, 'valid' | 'exitCode' | 'state'>): Markup {
  if (entry.valid !== null) return renderMark(markResult({ ...entry, valid: entry.valid }));
  return entry.state === 'running'
    ? markup`<span class="mark" data-running>● running</span>`
    : markup`<span class="mark faint">– ${entry.state}</span>`;
}

/** Renders a start time, such as `2026-01-31 12:00`. */
export function renderTime(startedAt: string): Markup {
  return markup`<time datetime="${startedAt}">${formatStartTime(startedAt)}</time>`;
}
