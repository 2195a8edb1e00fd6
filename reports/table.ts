// A report defines each table once, with raw text. The renderers escape and shorten it.
import { cell as escapeMarkdown, table as joinMarkdown } from './markup/markdown-text.ts';
import { type Child, type Markup, markup } from './markup/markup.ts';
import { clip, shorten } from '../core/visible-text.ts';
import { renderMark } from './page/elements.ts';
import { textTable } from './text-table.ts';
import type { Tone } from './verdict-marks.ts';

export interface Table<Row> {
  readonly columns: readonly Column<Row>[];
  readonly rows: readonly Row[];
  /** Puts rows with the same text under one heading. Markdown has a column instead. */
  readonly group?: Column<Row>;
}

export interface Column<Row> {
  readonly title: string;
  readonly cell: (row: Row) => string | Cell;
  /** A `header` names its row, a `label` never wraps, and `text` and `code` may be long. */
  readonly kind?: 'header' | 'number' | 'label' | 'text' | 'code';
  /** Limits the column to one format, or to tables in which it has more than blanks and dashes. */
  readonly shown?: 'in HTML' | 'if used';
  /** The maximum length of a cell in the terminal. Default: 220. */
  readonly maxWidth?: number;
  readonly className?: string;
}

export interface Cell {
  readonly text?: string;
  readonly tone?: Tone;
  /** Replaces the text in HTML: a link, a drawing or more detail. */
  readonly html?: Child;
}

/** Formats a table for the terminal. Returns an empty string if there are no rows. */
export function formatTextTable<Row>(
  table: Table<Row>,
  { color = false, wraps = true } = {},
): string {
  if (table.rows.length === 0) return '';
  const columns = selectColumns(table, 'text');
  const groups = groupRows(table);
  const head = columns.map(({ title, kind }) => ({ title, right: kind === 'number' }));
  const formatRow = (row: Row) =>
    columns.map((column) => {
      const { text = '', tone = 'none' } = getCell(column, row);
      return { text: shorten(text, column.maxWidth ?? 220), tone: color ? tone : 'none' };
    });
  const body = groups.flatMap(([, rows]) => rows.map(formatRow));
  if (table.group === undefined) return textTable(head, body, wraps ? undefined : Infinity);
  // Without wrapping, each row is one line.
  const [header, ...lines] = textTable(head, body, Infinity).split('\n');
  const sections = groups.flatMap(([name, rows]) => [
    ...(name === '' ? [] : [`── ${shorten(name, maxNameLength)}`]),
    ...lines.splice(0, rows.length),
  ]);
  return [header, ...sections].join('\n');
}

/** Formats a table as Markdown. Returns an empty string if there are no rows. */
export function formatMarkdownTable<Row>({ columns, rows, group }: Table<Row>): string {
  const all = group === undefined ? columns : [{ ...group, shown: 'if used' } as const, ...columns];
  const shown = selectColumns({ columns: all, rows }, 'text');
  const formatCell = ({ text = '', tone }: Cell): string =>
    tone === 'bad' ? `**${escapeMarkdown(text)}**` : escapeMarkdown(text);
  return joinMarkdown(
    shown.map(({ title }) => escapeMarkdown(title)),
    rows.map((row) => shown.map((column) => formatCell(getCell(column, row)))),
  );
}

export interface HtmlTableOptions {
  /**
   * `narrow` fits the contents, `tall` scrolls under a fixed header, and `stacked` shows each row
   * as a card on a phone.
   */
  readonly layout?: readonly ('narrow' | 'tall' | 'stacked')[];
  /** Attributes of the `<table>` element. */
  readonly attributes?: Markup;
}

/** Renders a table as HTML, in a box that scrolls. */
export function renderHtmlTable<Row>(
  table: Table<Row>,
  { layout = [], attributes }: HtmlTableOptions = {},
): Markup {
  const columns = selectColumns(table, 'html');
  const head = columns.map(({ title, kind }) => {
    const alignment = kind === 'number' && markup` class="number"`;
    return markup`<th scope="col"${alignment}>${shorten(title, 80)}</th>`;
  });
  const isStacked = layout.includes('stacked');
  const renderRow = (row: Row): Markup =>
    markup`<tr>${columns.map((column) => renderCell(column, row, isStacked))}</tr>\n`;
  const bodies = groupRows(table).map(([name, rows]) => {
    const heading = markup`<tr class="group"><th scope="rowgroup" colspan="${columns.length}"
class="value">${shorten(name, maxNameLength)}</th></tr>`;
    return markup`<tbody>${name !== '' && heading}\n${rows.map(renderRow)}</tbody>`;
  });
  return markup`<div class="${['scroll', ...layout].join(' ')}" tabindex="0">
<table${attributes && [' ', attributes]}><thead><tr>${head}</tr></thead>${bodies}</table></div>`;
}

const maxNameLength = 240;
const maxTextLength = 2000;
const classes = {
  header: 'value',
  number: 'number',
  label: 'nowrap',
  text: 'value',
  code: 'value',
};

function renderCell<Row>(column: Column<Row>, row: Row, isStacked: boolean): Markup {
  const { title, kind, className } = column;
  const { text: fullText = '', tone, html } = getCell(column, row);
  const text = clip(fullText, kind === 'text' || kind === 'code' ? maxTextLength : maxNameLength);
  const marked = tone === undefined ? text : renderMark({ text, tone });
  const content = html ?? (kind === 'code' ? markup`<code>${marked}</code>` : marked);
  const names = [kind && classes[kind], className].join(' ').trim();
  const attributes = names !== '' && markup` class="${names}"`;
  return kind === 'header'
    ? markup`<th scope="row"${attributes}>${content}</th>`
    : markup`<td${attributes}${isStacked && markup` data-title="${title}"`}>${content}</td>`;
}

function getCell<Row>(column: Column<Row>, row: Row): Cell {
  const cell = column.cell(row);
  return typeof cell === 'string' ? { text: cell } : cell;
}

function selectColumns<Row>({ columns, rows }: Table<Row>, format: 'text' | 'html'): Column<Row>[] {
  const isBlank = ({ text = '' }: Cell): boolean => text === '' || text === '–';
  return columns.filter((column) => {
    if (column.shown === 'if used') return !rows.every((row) => isBlank(getCell(column, row)));
    return column.shown === undefined || format === 'html';
  });
}

function groupRows<Row>({ rows, group }: Table<Row>): (readonly [string, readonly Row[]])[] {
  if (group === undefined) return [['', rows]];
  return [...Map.groupBy(rows, (row) => getCell(group, row).text ?? '')];
}
