// Renders a document for CI job summaries and pull request comments.
import { type Outcome, exitCodes } from '../../core/verdict/exit-codes.ts';
import type { Document } from './blocks.ts';
import { formatExplanationMarkdown } from '../explanation/text.ts';
import { plural } from '../format.ts';
import { formatMarkdownHeading } from '../headline.ts';
import { cell, fenced } from '../markup/markdown-text.ts';
import { formatMarkdownTable } from '../table.ts';
import { formatVerdictMarkdown } from '../verdict-marks.ts';
import { type Element, selectElements } from './elements.ts';

const maxTextLength = 2000;
/** These keep a comment readable. The report has the rest. */
const maxRows = 80;
const maxItems = 20;

/** `outcome` replaces that of the document, if a later step of the command has failed. */
export function formatMarkdown(document: Document, outcome: Outcome = document.outcome): string {
  const { subject, passEmoji, blocks } = document;
  const reason = cell(outcome.reason, maxTextLength);
  const title = subject === undefined ? reason : cell(subject);
  const heading =
    passEmoji !== undefined && outcome.exitCode === exitCodes.valid
      ? `## ${passEmoji} ${title}`
      : formatMarkdownHeading(outcome, title);
  const body = formatElements(blocks.flatMap(({ elements }) => elements));
  return `${joinParts([heading, subject === undefined ? '' : reason, ...body])}\n`;
}

function formatElements(elements: readonly Element[]): readonly string[] {
  return selectElements(elements, 'markdown').flatMap(formatElement);
}

/** Separates paragraphs, but keeps the entries of a list together. */
function joinParts(all: readonly string[]): string {
  const parts = all.filter((part) => part !== '');
  const isEntry = (part = ''): boolean => part.startsWith('- ');
  return parts
    .map((part, at) => (at === 0 || (isEntry(part) && isEntry(parts[at - 1])) ? part : `\n${part}`))
    .join('\n');
}

function formatElement(element: Element): readonly string[] {
  const text = 'text' in element ? cell(element.text, maxTextLength) : '';
  switch (element.kind) {
    case 'gap':
      return [];
    case 'heading':
      return [`### ${element.valid ? `${formatVerdictMarkdown(element.valid)}: ` : ''}${text}`];
    case 'paragraph':
      return [text];
    case 'list':
      return [
        ...element.items.slice(0, maxRows).map((item) => `- ${cell(item, maxTextLength)}`),
        countRest(element.items.length, 'line'),
      ];
    case 'row':
      return [`- **${cell(element.label)}:** ${text}`, formatLines(element.log ?? [])];
    case 'literal':
      return [`**${cell(element.label)}:**`, fenced(element.text)];
    case 'preformatted':
      return [formatLines(element.lines)];
    case 'table': {
      const { rows } = element.table;
      const shown = { ...element.table, rows: rows.slice(0, maxRows) };
      return [formatMarkdownTable(shown), countRest(rows.length, 'row')];
    }
    case 'explanation':
      return formatExplanationMarkdown(element.explanation);
    case 'item':
      if (element.number > maxItems) return [`- ${element.number}: ${text}`];
      return [`**${element.number}. ${text}**`, ...formatElements(element.elements)];
    case 'fold':
      return [
        `<details><summary>${text}</summary>`,
        ...formatElements(element.elements),
        '</details>',
      ];
  }
}

function formatLines(lines: readonly string[]): string {
  return lines.length === 0 ? '' : fenced(lines.join('\n'), 'text', 10_000);
}

function countRest(length: number, noun: string): string {
  return length > maxRows ? `…and ${plural(length - maxRows, `more ${noun}`)}` : '';
}
