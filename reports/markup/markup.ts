import { revealHiddenCharacters } from '../../core/visible-text.ts';

/** A string that is already safe markup. Only `markup` and `trusted` create it. */
export interface Markup {
  readonly markup: string;
}

/** A value that can be interpolated into a template. Strings are escaped. */
export type Child = Markup | string | number | null | undefined | false | readonly Child[];

/**
 * A template tag for HTML, SVG and XML. Interpolated values are escaped unless they are `Markup`,
 * so escaping cannot be forgotten. Attribute values must be quoted.
 */
export function markup(parts: TemplateStringsArray, ...children: readonly Child[]): Markup {
  const pieces = [parts[0] ?? ''];
  children.forEach((child, at) => {
    render(child, pieces);
    pieces.push(parts[at + 1] ?? '');
  });
  return { markup: pieces.join('') };
}

/** Marks a string as safe markup. Never pass it external input. */
export function trusted(text: string): Markup {
  return { markup: text };
}

/** Escapes text for use between tags and in quoted attributes, in HTML and XML. */
export function escapeText(text: string): string {
  return revealHiddenCharacters(text).replace(
    /[&<>"'`]/gu,
    (found) => `&#${String(found.charCodeAt(0))};`,
  );
}

/**
 * Serializes JSON for a script element. It cannot open or close a tag or start a comment, and it is
 * a valid JavaScript literal (U+2028 and U+2029 are escaped).
 */
export function inlineJson(value: unknown): Markup {
  const text = JSON.stringify(value).replace(
    /[<>&\u{2028}\u{2029}]/gu,
    (found) => `\\u${found.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
  return { markup: text };
}

function render(child: Child, into: string[]): void {
  if (child === null || child === undefined || child === false) return;
  if (typeof child === 'string') into.push(escapeText(child));
  else if (typeof child === 'number') into.push(String(child));
  else if ('markup' in child) into.push(child.markup);
  else for (const each of child) render(each, into);
}
