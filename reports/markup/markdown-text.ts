import { findMax } from '../../core/collections/arrays.ts';
import { clip, revealHiddenCharacters } from '../../core/visible-text.ts';

/** Joins cells, which must be escaped, into a Markdown table. Empty if there are no rows. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  if (rows.length === 0) return '';
  return [head, head.map(() => '---'), ...rows].map((row) => `| ${row.join(' | ')} |`).join('\n');
}

/**
 * Truncates text and escapes it for a Markdown table cell, so that it cannot contain markup, links,
 * cell borders or line breaks.
 */
export function cell(text: string, limit = 300): string {
  return revealHiddenCharacters(clip(text, limit))
    .replace(/\s+/gu, ' ')
    .replace(/[\\`*_{}[\]()#+!|~&<>]|:(?=\/\/)/gu, (found) => `&#${String(found.charCodeAt(0))};`);
}

/** Wraps text in a code fence that is longer than any run of backticks in it. */
export function fenced(text: string, language = 'sh', limit = 4000): string {
  const shown = revealHiddenCharacters(clip(text, limit));
  const longest = Math.max(2, findMax([...shown.matchAll(/`+/gu)].map(([ticks]) => ticks.length)));
  const fence = '`'.repeat(longest + 1);
  return `${fence}${language}\n${shown}\n${fence}`;
}
