// Gives the cells of a table their types. Cells that differ must not become equal values.
import type { Json } from '../../core/json.ts';
import { BadInput, type SourceLocation } from '../bad-input.ts';
import { parseJson } from '../json.ts';

export interface Cell {
  readonly text: string;
  readonly isQuoted: boolean;
}

const literals: ReadonlyMap<string, Json> = new Map([
  ['', null],
  ['null', null],
  ['nil', null],
  ['true', true],
  ['false', false],
]);

/** Decides from the first rows what quotes and decimal points mean in one table. */
export class CellTypes {
  private readonly delimiter: string;
  /** The columns in which quotes mark text. In the others, all cells or JSON values are quoted. */
  private readonly hasTextQuotes: readonly boolean[];
  /** Whether `1.10` is a number. Numbers are padded with zeros only to a fixed number of digits. */
  private readonly hasPadding: boolean;
  /** Whether a column has such values as `1.1` and `1.10`, which makes all of its kind text. */
  private readonly hasDottedText: boolean;

  constructor(sample: readonly (readonly Cell[])[], delimiter: string) {
    this.delimiter = delimiter;
    const columns = (sample[0] ?? []).map((_, at) => sample.flatMap((row) => row[at] ?? []));
    const quotesAll = sample.flat().every(({ text, isQuoted }) => isQuoted || text === '');
    this.hasTextQuotes = columns.map(
      (cells) => !quotesAll && !cells.some(({ text }) => /^[[{]/.test(text)),
    );
    const fractions = columns.map((cells) =>
      cells.flatMap(({ text }) => /^-?\d+\.(\d+)$/.exec(text)?.[1] ?? []),
    );
    const padded = fractions.filter((all) => all.some((digits) => /\d0$/.test(digits)));
    const isFixed = (all: readonly string[]): boolean =>
      all.every(({ length }) => length === all[0]?.length);
    this.hasDottedText = !padded.every(isFixed);
    this.hasPadding = padded.length > 0 && !this.hasDottedText;
  }

  /** Numbers that a double would round, and digits with leading zeros, stay strings. */
  parse({ text: cell, isQuoted }: Cell, column: number, where: SourceLocation): Json {
    const needsQuotes = isQuoted && (cell === '' || cell.includes(this.delimiter));
    if (isQuoted && !needsQuotes && this.hasTextQuotes[column] === true) return cell;
    const literal = cell.length <= 5 ? literals.get(cell.toLowerCase()) : undefined;
    if (literal !== undefined) return literal;
    if (/^[[{]/.test(cell)) return parseJson(cell, where) ?? cell;
    const text = normalizeNumber(cell, this.delimiter, where);
    if (!/^-?(?:0|[1-9]\d*)(?:\.\d+)?$/.test(text)) return cell;
    const isDotted = text === cell && text.includes('.');
    if (isDotted && (this.hasDottedText || (!this.hasPadding && /\.\d+0$/.test(text)))) return cell;
    const digits = text.includes('.') ? text.replace(/\.?0+$/, '') : text;
    const number = Number(digits);
    return String(number) === digits && Math.abs(number) <= Number.MAX_SAFE_INTEGER
      ? number
      : digits;
  }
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
