// Finds the columns that report the outcome of operations.
import type { Json } from '../../../core/json.ts';
import { type OutcomeSignal, lookUpValue, outcomeFlags, statusValues } from '../conventions.ts';
import { isZero } from '../layout.ts';
import { formatValue } from '../mapping.ts';
import { type Column, collect, splitName } from './columns.ts';
import type { Hints } from './hints.ts';
import type { KindDraft } from './values.ts';

/** A column that reports the outcome of some kinds of operations. */
export interface OutcomeColumn {
  readonly column: Column;
  readonly drafts: readonly KindDraft[];
  /** The kinds in which it has no role and holds data, among which a failure may still appear. */
  readonly mixed: readonly KindDraft[];
  readonly isError: boolean;
}

const maxValues = 12;
/** More unknown values of one column share a gap, so that one edit can settle them. */
export const maxSeparateGaps = 3;

/** Finds the outcome columns among those that have no other role in a kind. */
export function findOutcomeColumns(
  free: ReadonlyMap<KindDraft, readonly Column[]>,
  type: Column | undefined,
  hints: Hints,
): readonly OutcomeColumn[] {
  const all = [...free.keys()];
  const written = collectWritten(all);
  const isOutput = (column: Column): boolean =>
    hints.isOutput(column) || all.some(({ output }) => output === column);
  const holdsData = (column: Column, { kind }: KindDraft): boolean => {
    const unknown = [...new Set(collect(column, kind.exchanges).map(findStem))].filter(
      (value) => readWords(value) === undefined && !isZero(value) && value !== 1,
    );
    const isWritten = (value: Json): boolean => written.has(formatValue(value));
    return unknown.length > maxSeparateGaps + 1 || unknown.filter(isWritten).length > 1;
  };
  return [...new Set([...free.values()].flat())].flatMap((column) => {
    const owners = [...free.keys()].filter((draft) => free.get(draft)?.includes(column));
    // The same position in a line, or the same result, may hold data in another kind.
    const mayBeData = column.name === '' || isOutput(column);
    const drafts = owners.filter((draft) => !mayBeData || !holdsData(column, draft));
    if (drafts.length === 0) return [];
    const exchanges = drafts.flatMap(({ kind }) => kind.exchanges);
    const values = [...new Set(collect(column, exchanges))];
    const isError = hints.suggests(column, 'error');
    if (column.isInCall || values.some((value) => typeof value === 'object' && !isError)) return [];
    const isType = column.path === type?.path;
    // The only type of completion says nothing, unless it is a word for an outcome.
    if (isType && values.length === 1 && readWords(values[0] ?? null) === undefined) return [];
    const names = drafts.map(({ kind }) => kind.value);
    const isOutcome =
      isType ||
      hints.suggests(column, 'outcome') ||
      outcomeFlags.has(column.name) ||
      isOutput(column) ||
      values.some(
        (value) => value !== true && value !== false && readWords(value, names) !== undefined,
      ) ||
      (drafts.every(({ op }) => op === 'cas') && values.length <= 2);
    const isFew = new Set(values.map(findStem)).size <= maxValues;
    const mixed = owners.filter((draft) => !drafts.includes(draft));
    return isError || (isOutcome && isFew) ? [{ column, drafts, mixed, isError }] : [];
  });
}

export function collectWritten(drafts: readonly KindDraft[]): ReadonlySet<string> {
  return new Set(
    drafts.flatMap(({ inputs, kind }) =>
      inputs.flatMap((input) => collect(input, kind.exchanges).flat().map(formatValue)),
    ),
  );
}

/** Messages that begin with the same word usually report the same problem. */
export function findStem(value: Json): Json {
  return typeof value === 'string' ? (/^\W*[A-Za-z]{3,}\W/.exec(value)?.[0] ?? value) : value;
}

/** Understands `ok`, and also `ReadOk`, `put_failed` and `TIMEOUT_UNKNOWN`. */
export function readWords(value: Json, ops: readonly Json[] = []): OutcomeSignal | undefined {
  const names = ops.map((op) => formatValue(op).toLowerCase());
  const words = splitName(formatValue(value)).filter((word) => !names.includes(word.toLowerCase()));
  const rest = typeof value === 'string' ? lookUpValue(statusValues, words.join('')) : undefined;
  const [agreed, ...others] = new Set(words.map((word) => lookUpValue(statusValues, word)));
  const isRepeated = words.length > 1 && others.length === 0;
  return lookUpValue(statusValues, value) ?? rest ?? (isRepeated ? agreed : undefined);
}
