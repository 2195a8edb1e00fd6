import type { parse as Parse } from 'csv-parse/sync';
import type { Json } from '../../core/json.ts';
import { AmbiguousPoints } from './ambiguous-points.ts';
import { BadInput, type SourceLocation } from './bad-input.ts';
import { Batches } from './batches.ts';
import type { HistoryFormat, ReadOptions } from './format.ts';
import { convertRecords } from './history-events.ts';
import { parseJson } from './json.ts';
import { type Line, splitLines, maxLineLength, createLineTooLongError } from './lines.ts';
import { conventionalNames, normalizeName } from './mapping/conventions.ts';
import type { HistoryRecord } from './record.ts';
import { isTimeLike } from './times.ts';

let parse: typeof Parse | undefined;

/** A table with a header row, as programs and spreadsheets save it. */
export const csv: HistoryFormat = {
  name: 'csv',
  summary:
    'a table with a header row and commas, semicolons or tabs: one operation or event per row',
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
  for (const rows of batch(all)) {
    const data = rows.filter(({ number, text }) => number > header.number && text !== header.text);
    for (const [at, cells] of splitRows(data, delimiter, file).entries()) {
      const { number, text } = data[at] ?? header;
      const where = { file, line: number };
      if (cells.slice(names.length).some((cell) => cell !== '')) {
        throw new BadInput(
          where,
          `at most ${names.length} cells, as in the header (quote cells that contain "${delimiter}")`,
          text,
        );
      }
      points?.add(cells, where);
      const entries = names.map(
        (name, column) => [name, parseCell(cells[column] ?? '', delimiter, where)] as const,
      );
      yield { fields: Object.fromEntries(entries), where, text };
    }
  }
  points?.finish();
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

/** Setting up the parser costs more than parsing a row. */
function* batch(rows: Iterable<Line>): Generator<readonly Line[]> {
  let pending: Line[] = [];
  for (const row of rows) {
    if (pending.push(row) < 1000) continue;
    yield pending;
    pending = [];
  }
  yield pending;
}

function splitRows(
  rows: readonly Line[],
  delimiter: string,
  file: string,
): readonly (readonly string[])[] {
  const table = trySplit(rows.map(({ text }) => text).join('\n'), delimiter);
  if (table?.length === rows.length) return table;
  return rows.map(({ text, number }) => {
    const [cells, more] = trySplit(text, delimiter) ?? [];
    if (cells !== undefined && more === undefined) return cells;
    throw new BadInput({ file, line: number }, 'a row in which every quote is closed', text);
  });
}

function trySplit(text: string, delimiter: string): readonly (readonly string[])[] | null {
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
    return parse(text, options);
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
    const table = rows.map((row) => ({ row, cells: trySplit(row.text, delimiter)?.[0] ?? [] }));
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

const literals: ReadonlyMap<string, Json> = new Map([
  ['', null],
  ['null', null],
  ['nil', null],
  ['true', true],
  ['false', false],
]);

/** Numbers that a double would round, and digits with leading zeros, stay strings. */
function parseCell(cell: string, delimiter: string, where: SourceLocation): Json {
  const literal = cell.length <= 5 ? literals.get(cell.toLowerCase()) : undefined;
  if (literal !== undefined) return literal;
  if (/^[[{]/.test(cell)) return parseJson(cell, where) ?? cell;
  const text = normalizeNumber(cell, delimiter, where);
  if (!/^-?(?:0|[1-9]\d*)(?:\.\d+)?$/.test(text)) return cell;
  const digits = text.includes('.') ? text.replace(/\.?0+$/, '') : text;
  const number = Number(digits);
  return String(number) === digits && Math.abs(number) <= Number.MAX_SAFE_INTEGER ? number : digits;
}

/** Rewrites thousands separators, decimal commas and exponents, if they have only one meaning. */
function normalizeNumber(cell: string, delimiter: string, where: SourceLocation): string {
  if (!/^-?\d+[^\d-]/.test(cell)) return cell;
  const [, mantissa, exponent] = /^(-?\d(?:[.,]\d+)?)e([+-]\d\d?)$/i.exec(cell) ?? [];
  if (mantissa !== undefined) {
    // Spreadsheets switch to this notation at 12 digits, and then save only the first few.
    if (Number(exponent) < 11) return String(Number(cell.replace(',', '.')));
    const expected =
      'a number with all its digits (export the column as text, or without exponents)';
    throw new BadInput(where, expected, cell);
  }
  const [, whole, separator = '', mark, fraction] =
    /^(-?[1-9]\d{0,2}([,.'’\s])\d{3}(?:\2\d{3})*)(?:(?!\2)([.,])(\d+))?$/.exec(cell) ?? [];
  const groups = whole?.split(separator) ?? [];
  // `1.234` and `1,234` may be fractions, and `10.100.100.100` an address.
  const isGrouped =
    mark !== undefined || (separator !== '.' && (separator !== ',' || groups.length > 2));
  if (whole !== undefined && isGrouped) return [groups.join(''), fraction ?? []].flat().join('.');
  const isDecimalComma = /^-?\d+,\d+$/.test(cell) && (delimiter === ';' || whole === undefined);
  return isDecimalComma ? cell.replace(',', '.') : cell;
}
