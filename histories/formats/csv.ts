import type { parse as Parse } from 'csv-parse/sync';
import type { Json } from '../../core/json.ts';
import { AmbiguousPoints } from './ambiguous-points.ts';
import { BadInput } from '../bad-input.ts';
import { Batches, groupItems } from '../batches.ts';
import { type Cell, CellTypes } from './csv-cells.ts';
import type { HistoryFormat } from './format.ts';
import type { ReadOptions } from '../events/read-options.ts';
import { convertRecords } from '../events/history-events.ts';
import { type Line, splitLines, maxLineLength, createLineTooLongError } from './lines.ts';
import { conventionalNames, normalizeName } from '../mapping/conventions.ts';
import { findStandardOpName } from '../mapping/op-names.ts';
import type { HistoryRecord } from '../record.ts';
import { isTimeLike, timeUnits } from '../mapping/times.ts';

let parse: typeof Parse | undefined;

/** A table with a header row, as programs and spreadsheets save it. */
export const csv: HistoryFormat = {
  name: 'csv',
  summary:
    'a table with a header row and commas, semicolons or tabs: one operation or event per row',
  details: [
    'A cell may contain a number, a boolean, JSON or a string, and an empty cell is null. dtest rejects a number that a spreadsheet has rounded, such as `1.77E+18`.',
  ],
  hasRecords: true,
  async load() {
    ({ parse } = await import('csv-parse/sync'));
  },
  read: (chunks, options) => convertRecords(readTable(chunks, options), options),
};

const delimiters = [',', ';', '\t', '|'];
/** The header is among this many first rows. */
const maxLeadingRows = 50;
const minColumns = 3;

/**
 * Returns whether text looks like a CSV history: it starts with `sep=`, or one of its first lines
 * is a header with conventional column names.
 */
export function looksLikeTable(beginning: string): boolean {
  const names = new Set(Object.values(conventionalNames).flat());
  const isHeader = (line: string): boolean =>
    line.split(/[,;\t|]/).filter((cell) => names.has(normalizeName(cell))).length >= minColumns;
  return /^"?sep=/i.test(beginning) || beginning.split('\n', maxLeadingRows).some(isHeader);
}

interface Header {
  readonly delimiter: string;
  readonly names: readonly string[];
  readonly row: Line;
}

function* readTable(chunks: Iterable<string>, options: ReadOptions): Generator<HistoryRecord> {
  const { file } = options;
  const all = Batches.from(joinRows(splitLines(chunks, file), file));
  const beginning = all.peek(maxLeadingRows);
  if (beginning.length === 0) return;
  const { delimiter, names, row: header } = findHeader(beginning, options);
  const titles = beginning.filter((row) => row.number < header.number && !isSeparatorHint(row));
  if (titles.length > 0 && header.text !== '')
    options.onNote?.(`guessed that the header is in line ${header.number}`);
  const points = delimiter === ';' ? new AmbiguousPoints() : undefined;
  let types: CellTypes | undefined;
  const remarks: number[] = [];
  // Setting up the parser costs more than parsing a row.
  for (const rows of groupItems(all, 1000)) {
    const data = rows.filter(({ number, text }) => number > header.number && text !== header.text);
    const table = splitRows(data, delimiter, file);
    types ??= new CellTypes(
      table.filter((cells) => !isRemark(cells, names.length)),
      delimiter,
    );
    for (const [at, cells] of table.entries()) {
      const { number, text } = data[at] ?? header;
      const where = { file, line: number };
      if (isRemark(cells, names.length) || (number === header.number + 1 && listsUnits(cells))) {
        remarks.push(number);
        continue;
      }
      if (cells.slice(names.length).some((cell) => cell.text !== '')) {
        throw new BadInput(
          where,
          `at most ${names.length} cells, as in the header (quote cells that contain "${delimiter}")`,
          text,
        );
      }
      points?.add(
        cells.map((cell) => cell.text),
        where,
      );
      const entries: [string, Json][] = [];
      for (const [column, name] of names.entries())
        entries.push([name, types.parse(cells[column] ?? emptyCell, column, where)]);
      yield { fields: Object.fromEntries(entries), where, text };
    }
  }
  points?.finish();
  if (remarks.length > 0)
    options.onNote?.(
      `skipped rows with comments or totals: ${remarks.length}, the first in line ${remarks[0]}`,
    );
}

const emptyCell: Cell = { text: '', isQuoted: false };

/** A comment has one cell or starts with `# `. A row of totals has a label and only numbers. */
function isRemark(cells: readonly Cell[], width: number): boolean {
  const [label = '', ...others] = cells.map(({ text }) => text).filter((text) => text !== '');
  if (label.startsWith('# ')) return true;
  if (isTimeLike(label) || findStandardOpName(label) !== null) return false;
  if (others.length === 0) return width > minColumns;
  return /\btotals?\b|^sum\b/i.test(label) && others.every((text) => !/\p{L}/u.test(text));
}

/** The row below the header may give the unit of some columns. */
function listsUnits(cells: readonly Cell[]): boolean {
  const words = cells.flatMap(({ text }) => /[\p{L}\d]+/u.exec(text)?.[0] ?? []);
  return words.every((word) => Object.hasOwn(timeUnits, word));
}

/** Joins the lines of a row that has a line break in quotes, and drops empty rows. */
function* joinRows(lines: Iterable<Line>, file: string): Generator<Line> {
  let open: Line | undefined;
  for (const line of lines) {
    const row: Line = open === undefined ? line : { ...open, text: `${open.text}\n${line.text}` };
    if (row.text.length > maxLineLength) throw createLineTooLongError(file, row.number, row.text);
    const togglesQuote = line.text.split('"').length % 2 === 0;
    const isOpen =
      open === undefined ? togglesQuote && /(?:^|[,;\t|]) *"/.test(line.text) : !togglesQuote;
    open = isOpen ? row : undefined;
    if (!isOpen && !/^[\s,;|"]*$/.test(row.text)) yield row;
  }
  if (open !== undefined)
    throw new BadInput({ file, line: open.number }, 'a closing quote', open.text);
}

function splitRows(
  rows: readonly Line[],
  delimiter: string,
  file: string,
): readonly (readonly Cell[])[] {
  const table = trySplit(rows.map(({ text }) => text).join('\n'), delimiter);
  if (table?.length === rows.length) return table;
  return rows.map(({ text, number }) => {
    const [cells, more] = trySplit(text, delimiter) ?? [];
    if (cells !== undefined && more === undefined) return cells;
    throw new BadInput({ file, line: number }, 'a row in which every quote is closed', text);
  });
}

function trySplit(text: string, delimiter: string): readonly (readonly Cell[])[] | null {
  if (parse === undefined)
    throw new Error('expected the csv format to be loaded before it is read');
  try {
    const options = {
      delimiter,
      record_delimiter: '\n',
      relax_column_count: true,
      relax_quotes: true,
      trim: true,
    };
    // A callback for each cell is slow, and only needed to see quotes.
    if (!text.includes('"'))
      return parse(text, options).map((row) =>
        row.map((cell) => ({ text: cell, isQuoted: false })),
      );
    const cast = (cell: string, { quoting }: { quoting: boolean }): Cell => ({
      text: cell,
      isQuoted: quoting,
    });
    return parse(text, { ...options, cast }) as unknown as Cell[][];
  } catch {
    return null;
  }
}

function isSeparatorHint({ text }: Line): boolean {
  return /^"?sep=./i.test(text);
}

/** The header is the first row of names that is as wide as the rows of the table. */
function findHeader(rows: readonly Line[], { file, mappingFunction }: ReadOptions): Header {
  const [first = { text: '', number: 1, complete: true }] = rows;
  const hinted = isSeparatorHint(first) ? /sep=(.)/i.exec(first.text)?.[1] : undefined;
  const headers = (hinted === undefined ? delimiters : [hinted]).flatMap((delimiter) => {
    const table = rows.map((row) => ({
      row,
      cells: (trySplit(row.text, delimiter)?.[0] ?? []).map(({ text }) => text),
    }));
    const widths = table.map(({ cells }) => cells.filter((cell) => cell !== '').length);
    const medianWidth = widths.toSorted((one, other) => one - other)[widths.length >> 1] ?? 0;
    // A data frame's index column has no name.
    const minWidth = Math.max(minColumns, medianWidth - 1);
    const wide = table.filter(
      ({ row }, at) => (widths[at] ?? 0) >= minWidth && !row.text.startsWith('# '),
    );
    const found = wide.find(({ cells }) => !cells.some(isTimeLike));
    const [top] = wide;
    if (top === undefined) return [];
    // A row of names below several rows of data is itself data.
    if (found !== undefined && wide.indexOf(found) < 3)
      return [{ delimiter, row: found.row, names: nameColumns(found.cells) }];
    if (mappingFunction === undefined) return [];
    const width = Math.max(...wide.map(({ cells }) => cells.length));
    const row = { text: '', number: top.row.number - 1, complete: true };
    return [{ delimiter, row, names: nameColumns(Array.from({ length: width }, () => '')) }];
  });
  const [widest] = headers.sort((one, other) => other.names.length - one.names.length);
  if (widest !== undefined) return widest;
  throw new BadInput(
    { file, line: first.number },
    'a header row that names the columns, such as client,op,key,value,start,end (for a table without one, use --write-mapping)',
    first.text,
  );
}

/** Columns without a name, or with a repeated one, are named by their position. */
function nameColumns(cells: readonly string[]): readonly string[] {
  return cells.map((name, at) =>
    name === '' || cells.indexOf(name) < at ? `column${at + 1}` : name,
  );
}
