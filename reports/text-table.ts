import { findMax } from '../core/collections/arrays.ts';
import { type Mark, paint } from './verdict-marks.ts';
import { wrapText } from './wrap.ts';

export interface Column {
  readonly title: string;
  /** Right-aligns the column, as for numbers. */
  readonly right?: boolean;
}

/** The width that every terminal supports. */
export const terminalWidth = 80;
/** Text wrapped more narrowly than this is unreadable. */
const minWrapWidth = 24;
const gap = 2;

type Row = readonly (string | Mark)[];
type Rows = readonly Row[];

/**
 * Formats a plain-text table without trailing spaces. If it is wider than `width`, the last
 * column's text wraps, or else the overflowing columns form a second table that repeats the first
 * column.
 */
export function textTable(
  columns: readonly Column[],
  rows: Rows,
  width: number = terminalWidth,
): string {
  const widths = widthsOf(columns, rows);
  const last = columns.length - 1;
  const lastWidth = width - lengthOf(widths.slice(0, last)) - gap;
  if (lengthOf(widths) <= width) return formatRows(columns, rows, widths);
  if (columns[last]?.right !== true && lastWidth >= minWrapWidth) {
    return formatRows(
      columns,
      rows.flatMap((row) => wrapRow(row, last, lastWidth)),
      [...widths.slice(0, last), lastWidth],
    );
  }
  // A two-column table cannot be split.
  if (last <= 1) return formatRows(columns, rows, widths);
  let fitting = 2;
  while (fitting < last && lengthOf(widths.slice(0, fitting + 1)) <= width) fitting++;
  const part = (of: Row, from: number, to?: number): Row => [
    ...of.slice(0, from === 0 ? 0 : 1),
    ...of.slice(from, to),
  ];
  const first = rows.map((row) => part(row, 0, fitting));
  const others = rows.map((row) => part(row, fitting));
  const rest = [...columns.slice(0, 1), ...columns.slice(fitting)];
  return [
    formatRows(columns.slice(0, fitting), first, widths.slice(0, fitting)),
    textTable(rest, others, width),
  ].join('\n\n');
}

function widthsOf(columns: readonly Column[], rows: Rows): readonly number[] {
  const all = [columns.map(({ title }) => title), ...rows];
  return columns.map((_, at) => findMax(all.map((row) => toMark(row[at]).text.length)));
}

function lengthOf(widths: readonly number[]): number {
  return widths.reduce((sum, each) => sum + each, 0) + gap * (widths.length - 1);
}

/** Wraps the last cell of a row over several lines. */
function wrapRow(row: Row, last: number, lastWidth: number): Rows {
  const { text, tone } = toMark(row[last]);
  const start = row.slice(0, last);
  return wrapText(text, lastWidth).map((line, at) => [
    ...(at === 0 ? start : start.map(() => '')),
    { text: line, tone },
  ]);
}

function toMark(cell: string | Mark = ''): Mark {
  return typeof cell === 'string' ? { text: cell, tone: 'none' } : cell;
}

function formatRows(columns: readonly Column[], rows: Rows, widths: readonly number[]): string {
  const line = (row: Row): string =>
    columns
      .map(({ right }, at) => {
        const { text, tone } = toMark(row[at]);
        const padding = ' '.repeat(Math.max(0, (widths[at] ?? 0) - text.length));
        return right === true ? padding + paint(text, tone) : paint(text, tone) + padding;
      })
      .join(' '.repeat(gap))
      .trimEnd();
  return [columns.map(({ title }) => title), ...rows].map(line).join('\n');
}
