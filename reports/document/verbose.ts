// Renders all of a document for the terminal.
import { formatExplanation } from '../explanation/text.ts';
import type { Document } from './blocks.ts';
import { oneLine } from '../markup/one-line.ts';
import { formatTextTable } from '../table.ts';
import { formatVerdictWord } from '../verdict-marks.ts';
import { labelWidth, lineWidth, wrapIndented } from '../wrap.ts';
import { type Element, type Lines, selectElements } from './elements.ts';
import { formatHeadline } from '../headline.ts';

const maxTextLength = 4000;
const itemMargin = ' '.repeat('  1. '.length);

interface Style {
  /** Default: false. */
  readonly color?: boolean;
  /** Default: `lineWidth`. */
  readonly width?: number;
}

/** Formats what follows the headline. */
export function formatVerbose({ blocks }: Document, style: Style = {}): string {
  const elements = blocks.flatMap((block) => block.elements);
  return formatElements(elements, style).join('\n').trimEnd();
}

/** Formats elements as lines, of which no two in a row are blank. */
export function formatElements(elements: readonly Element[], style: Style = {}): Lines {
  return selectElements(elements, 'terminal')
    .flatMap((element) => formatElement(element, style))
    .filter((line, at, all) => line !== '' || all[at - 1] !== '');
}

function formatElement(element: Element, style: Style): Lines {
  const { color = false, width = lineWidth } = style;
  const text = 'text' in element ? oneLine(element.text, maxTextLength) : '';
  switch (element.kind) {
    case 'gap':
      return [''];
    case 'heading':
      return [element.valid ? `${formatVerdictWord(element.valid, color)}  ${text}` : text];
    case 'paragraph':
      return splitLines(wrapIndented(text, 0, width));
    case 'list':
      return element.items.map((item) => oneLine(item, maxTextLength));
    case 'row':
      return [
        ...splitLines(addLabel(element.label, wrapIndented(text, labelWidth, width))),
        ...(element.log ?? []).map((line) => addLabel('', `| ${oneLine(line, 400)}`)),
      ];
    case 'literal':
      return [addLabel(element.label, text)];
    case 'preformatted':
      return element.lines;
    case 'table':
      return splitLines(formatTextTable(element.table, { color, wraps: element.wraps }));
    case 'explanation':
      return splitLines(formatExplanation(element.explanation));
    case 'item': {
      const lines = formatElements(element.elements, { color, width: Infinity });
      const title = `${String(element.number).padStart(3)}. ${text}`;
      return [title, ...lines.map((line) => `${itemMargin}${line}`)];
    }
    case 'fold':
      return formatElements(element.elements, style);
  }
}

function addLabel(label: string, text: string): string {
  return `${label.padEnd(labelWidth - 1)} ${text}`;
}

function splitLines(text: string): Lines {
  return text === '' ? [] : text.split('\n');
}

/** Formats the headline and all that follows it. */
export function formatWhole(document: Document, style: Style = {}): string {
  const headline = formatHeadline(document.outcome, style.color ?? false);
  return `${headline}\n${formatVerbose(document, style)}`;
}
