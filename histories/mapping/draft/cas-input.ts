// Finds the expected value and the replacement of a cas, if they are in separate columns.
import { isZero } from '../layout.ts';
import { type Column, collect, collectTexts, findBest, isElement, isFilled } from './columns.ts';
import type { Hints } from './hints.ts';
import { type ReadBack, minHits } from './read-back.ts';
import type { Choice } from '../source-text.ts';
import type { Kind } from './structure.ts';

export interface CasSearch {
  readonly kind: Kind;
  readonly readBack: ReadBack | undefined;
  readonly hints: Hints;
  /** The columns that have values in this kind and no role yet. */
  readonly free: readonly Column[];
  /** The free column that has a conventional name for an input. */
  readonly namedInput: Column | undefined;
  /** Returns the code for a column's value, in the type of the other operations' values. */
  readonly convert: (column: Column) => string;
}

interface CasInput {
  readonly columns: readonly [expected: Column, replacement: Column];
  readonly choice: Choice;
}

/** The columns whose values are also written or read by other operations, in the order of the record. */
export function findCasParts({ kind, readBack, free }: CasSearch): readonly Column[] {
  if (readBack === undefined) return [];
  const { writer, reader, value } = readBack;
  const written = collectTexts(value.written, writer.exchanges);
  const known = written.union(collectTexts(value.read, reader.exchanges));
  const [sample = null] = collect(value.written, writer.exchanges);
  const parts = free.filter((column) => {
    const texts = collectTexts(column, kind.exchanges);
    const isResult = column === value.read && column !== value.written && !isElement(column);
    const hasType = collect(column, kind.exchanges).some((each) => typeof each === typeof sample);
    const isShared =
      column === value.written ||
      (isElement(column) && follows(column, value.written)) ||
      texts.intersection(known).size >= texts.size / 8;
    const isFromEnd = /(?:^|\.)-\d+$/.test(column.path);
    const isSameSide = column.isInCall === value.written.isInCall;
    const isInWrites =
      column !== value.written &&
      !isElement(column) &&
      collectTexts(column, writer.exchanges).size > minHits;
    return hasType && !isInWrites && isSameSide && !isResult && !isFromEnd && isShared;
  });
  // A flag or a client's number shares a few small numbers with the values by chance.
  const diversity = (column: Column): number => collectTexts(column, kind.exchanges).size;
  const max = Math.max(...parts.map(diversity));
  const diverse = parts.filter((column) => diversity(column) > max / 3);
  return diverse.length >= 2 ? diverse : parts;
}

/** Returns undefined if no two columns fit. */
export function draftCasInput(search: CasSearch): CasInput | undefined {
  const { hints, readBack, free, convert } = search;
  const { exchanges } = search.kind;
  const shared = findCasParts(search);
  // If every cas failed, the expected values may appear nowhere else.
  const writes = readBack?.writer.exchanges ?? [];
  const own = free.filter(
    (each) => isFilled(each, exchanges) && collect(each, writes).length === 0,
  );
  const parts = shared.length === 1 ? [...new Set([...own.slice(0, 1), ...shared])] : shared;
  const isInputInCall = readBack?.value.written.isInCall ?? false;
  const sent = free.filter(({ isInCall }) => isInCall || !isInputInCall);
  const namedReplacement = hints.find(sent, 'replacement');
  // The data overrule a name.
  const isStored = (column: Column): boolean =>
    shared.includes(column) || measureReuse(search, column) > 0;
  const hasRival = shared.some(
    (each) => each !== namedReplacement && measureReuse(search, each) > 0,
  );
  const namedExpected =
    hints.find(sent.filter(isStored), 'expected') ??
    (hasRival && shared.length > 1 ? undefined : hints.find(sent, 'expected'));
  // A cas expects what others wrote, whereas its replacement is often new.
  const expected =
    namedExpected ??
    findBest(
      parts.filter((column) => column !== namedReplacement),
      (column) => Math.round(2 * measureReuse(search, column)),
    );
  const rest = parts.filter((column) => column !== expected);
  const replacement =
    namedReplacement ??
    rest.find((column) => column === readBack?.value.written) ??
    rest[0] ??
    search.namedInput;
  if (expected === undefined || replacement === undefined || expected === replacement) {
    return undefined;
  }
  const code = `[${convert(expected)} ?? null, ${convert(replacement)}]`;
  if (!expectsValues(search, expected, replacement)) {
    const question =
      `No value of ${expected.code} was ever written. ` +
      `If it is a version, change op to 'put' and write ${convert(replacement)}, which leaves versions unchecked. If it is a value, write ${code}`;
    return { columns: [expected, replacement], choice: { question } };
  }
  const isEvident =
    exchanges.length >= 2 * minHits &&
    measureReuse(search, expected) - measureReuse(search, replacement) > 0.4;
  const isOnlyReplacement = rest.every((each) => each === replacement || hints.isInResponse(each));
  const isSure =
    namedReplacement === undefined
      ? isOnlyReplacement && (namedExpected !== undefined || isEvident)
      : namedExpected !== undefined || parts.length <= 2;
  const question = `What is the input, as [expected, replacement]? Perhaps ${code}`;
  return { columns: [expected, replacement], choice: isSure ? { code } : { question } };
}

/** Whether some cas expects a value that was written, in the same type, or all expect an empty key. */
function expectsValues(
  { readBack, kind, convert }: CasSearch,
  expected: Column,
  replacement: Column,
): boolean {
  const list = (column: Column, { exchanges }: Kind): readonly string[] =>
    collect(column, exchanges)
      .filter((each) => !isZero(each))
      .map((each) => JSON.stringify(convert(column) === column.code ? each : Number(each)));
  const puts = readBack === undefined ? [] : list(readBack.value.written, readBack.writer);
  const written = new Set([...puts, ...list(replacement, kind)]);
  const values = list(expected, kind);
  return values.length === 0 || values.some((each) => written.has(each));
}

function measureReuse({ readBack, kind }: CasSearch, column: Column): number {
  if (readBack === undefined) return 0;
  const written = collectTexts(readBack.value.written, readBack.writer.exchanges);
  const texts = collectTexts(column, kind.exchanges);
  return texts.intersection(written).size / Math.max(texts.size, 2);
}

function follows(column: Column, other: Column): boolean {
  const findIndex = ({ path }: Column): number => Number(/-?\d+$/.exec(path)?.[0]);
  return column.parent === other.parent && findIndex(column) === findIndex(other) + 1;
}
