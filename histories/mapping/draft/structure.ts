// Finds what names the operation of a record.
import type { Json } from '../../../core/json.ts';
import { isNotFoundWord, parseEventType } from '../conventions.ts';
import { formatValue } from '../mapping.ts';
import { findStandardOpName } from '../op-names.ts';
import {
  type Column,
  type Exchange,
  collect,
  collectTexts,
  createPresenceColumn,
  findBest,
  isFilled,
  splitName,
} from './columns.ts';
import type { Hints } from './hints.ts';

export const maxKinds = 16;
const maxUnnamedKinds = 6;

/** The operations that have one value in the column that names them. */
export interface Kind {
  readonly value: Json;
  /** The standard name, if the value is known to mean one. */
  readonly op: string | undefined;
  readonly exchanges: readonly Exchange[];
}

/** Prefers known names of operations, then a conventional field, then what best predicts the other fields. */
export function findKindColumn(
  exchanges: readonly Exchange[],
  columns: readonly Column[],
  hints: Hints,
): Column | undefined {
  const describeShape = (exchange: Exchange): string =>
    columns.map((column) => (collect(column, [exchange]).every(isNotFoundWord) ? 0 : 1)).join('');
  const shapes = new Map(exchanges.map((exchange) => [exchange, describeShape(exchange)]));
  const score = (column: Column): number => {
    const kinds = listKinds(exchanges, column, hints);
    const named = kinds.filter(({ value }) => suggestName(value) !== undefined);
    const count = (groups: readonly (readonly Exchange[])[]): number =>
      groups.reduce((sum, group) => sum + group.length, 0) / exchanges.length;
    const commonest = kinds.map(({ exchanges: group }) => {
      const byShape = [...Map.groupBy(group, (each) => shapes.get(each)).values()];
      return findBest(byShape, ({ length }) => length) ?? [];
    });
    const known = count(named.map((kind) => kind.exchanges));
    // Names of operations are few and have no digits.
    const isNameLike =
      kinds.length > 1 && kinds.every(({ value }) => !/\d/.test(formatValue(value)));
    const evidence = 8 * known + hints.rate(column, 'operation');
    const isData =
      kinds.length > Math.min(maxUnnamedKinds, Math.max(2, exchanges.length / 3)) ||
      kinds.some(({ value }) => isNotFoundWord(value));
    const hasOtherRole = hints.suggests(column, 'process') || hints.suggests(column, 'outcome');
    if (evidence === 0 && (kinds.length === 1 || isData || hasOtherRole)) return 0;
    return evidence + count(commonest) + (isNameLike ? 0.1 : 0) - kinds.length / 100;
  };
  const candidates = columns.filter(
    (column) =>
      isFilled(column, exchanges, 0.5) && collectTexts(column, exchanges).size <= maxKinds,
  );
  const presences = columns
    .filter((column) => isFilled(column, exchanges, 0.1))
    .map((column) => createPresenceColumn(column, exchanges))
    .filter((column) => {
      const groups = [...Map.groupBy(exchanges, (each) => column.get(each)).values()];
      return groups.every(({ length }) => length <= 0.9 * exchanges.length);
    });
  const rate = (column: Column): number => score(column) - (presences.includes(column) ? 0.25 : 0);
  return findBest([...candidates, ...presences], rate, 0);
}

export function listKinds(
  exchanges: readonly Exchange[],
  column: Column | undefined,
  hints: Hints,
): readonly Kind[] {
  const groups = Map.groupBy(exchanges, (exchange) => column?.get(exchange) ?? null);
  const names = [...groups.keys()].map((value) => splitName(formatValue(value)));
  // A prefix that all kinds share, or a word such as "invoke", does not change the meaning.
  const isNeutral = (word: string): boolean =>
    findStandardOpName(word) === null &&
    (parseEventType(word) !== undefined ||
      (names.length > 1 && names.every((words) => words.includes(word))));
  return [...groups].map(([value, group]) => {
    const given =
      column === undefined ? undefined : (hints.translate(column, value) ?? hints.rename(value));
    const words = splitName(formatValue(value)).filter((word) => !isNeutral(word));
    const op = typeof given === 'string' ? given : findStandardOpName(words.join(''));
    return { value, op: op ?? undefined, exchanges: group };
  });
}

/** The standard name among the words of a name such as `quorum_read`. */
export function suggestName(value: Json): string | undefined {
  const text = formatValue(value);
  if (/^with(?:out)? /.test(text)) return undefined;
  const words = [text, ...splitName(text).filter((word) => word.length > 1)];
  return words.map(findStandardOpName).find((name) => name !== null);
}
