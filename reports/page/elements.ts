// Small pieces of HTML that several pages use.
import { type Json, type JsonObject, isObject } from '../../core/json.ts';
import { isList } from '../../diagnosis/evidence/json.ts';
import { plainText } from '../format.ts';
import { type Child, type Markup, markup } from '../markup/markup.ts';
import { clip } from '../../core/visible-text.ts';
import type { Mark, Tone } from '../verdict-marks.ts';

/** Renders a titled section that the navigation can link to. */
export function renderSection(id: string, title: string, content: Child): Markup {
  return markup`<section id="${id}"><h2>${title}</h2>\n${content}</section>\n`;
}

/** Renders an explanatory paragraph from sentences. */
export function renderNote(...sentences: readonly string[]): Markup {
  return markup`<p class="faint">${sentences.join(' ')}</p>\n`;
}

export function renderMark({ text, tone }: Mark): Markup {
  return markup`<span class="mark ${tone}">${text}</span>`;
}

/** Renders a user's text, truncated and isolated from the direction of the surrounding text. */
export function renderValue(text: string, limit: number): Markup {
  return markup`<span class="value">${clip(text, limit)}</span>`;
}

export function renderCodeBlock(text: string, limit: number): Markup {
  return markup`<pre><code>${clip(text, limit)}</code></pre>`;
}

/** Renders a command with a button that copies it. */
export function renderCommand(command: string, id = 'command'): Markup {
  return markup`<div class="command"><pre id="${id}"><code>${clip(command, 4000)}</code></pre>
<button type="button" data-copy="#${id}" hidden>Copy</button></div>`;
}

/** Renders a command for a page without scripts. It does not wrap, and one click selects it. */
export function renderCommandLine(command: string): Markup {
  return markup`<pre class="line" tabindex="0"><code>${clip(command, 4000)}</code></pre>`;
}

/** Renders a bulleted list, or returns null if there are no items. */
export function renderList(items: readonly string[], className = ''): Markup | null {
  if (items.length === 0) return null;
  const entries = items.map((item) => markup`<li class="value">${clip(item, 1200)}</li>`);
  return markup`<ul class="${className}">${entries}</ul>`;
}

/** Renders collapsed content. */
export function renderDetails(summary: string, content: Child, className = ''): Markup {
  return markup`<details class="${className}"><summary>${summary}</summary>${content}</details>`;
}

/** Renders the main figures of a page. Entries that are `false` are omitted. */
export function renderTiles(
  tiles: readonly (readonly [title: string, value: string, tone?: Tone] | false)[],
): Markup {
  const entries = tiles
    .filter((tile) => tile !== false)
    .map(
      ([title, value, tone]) =>
        markup`<div class="${tone}"><dt>${title}</dt><dd>${value}</dd></div>`,
    );
  return markup`<dl class="tiles">${entries}</dl>`;
}

/** Renders an object as a definition list, truncating long values. */
export function factList(facts: JsonObject, depth = 0): Markup {
  const entries = Object.entries(facts).filter(([, value]) => value !== undefined);
  return markup`<dl class="facts">${entries
    .slice(0, 200)
    .map(
      ([name, value]) =>
        markup`<dt class="value">${clip(name, 80)}</dt><dd class="value">${renderFact(value, depth)}</dd>`,
    )}</dl>`;
}

const maxDepth = 3;
const maxItems = 16;

function renderFact(value: Json | undefined, depth: number): Child {
  if (depth >= maxDepth || typeof value !== 'object' || value === null)
    return plainText(value, 2000);
  if (!isList(value)) {
    // The example of a finding has a sentence that states its other fields.
    if (typeof value.words === 'string') return clip(value.words, 2000);
    return value.count === 0 && 'examples' in value ? 'none' : factList(value, depth + 1);
  }
  if (!value.some(isObject))
    return clip(value.map((each) => plainText(each, 400)).join(', '), 2000) || 'none';
  const items = value
    .slice(0, maxItems)
    .map((each) => markup`<li>${renderFact(each, depth + 1)}</li>`);
  return markup`<ul>${items}</ul>${value.length > maxItems && `and ${value.length - maxItems} more`}`;
}
