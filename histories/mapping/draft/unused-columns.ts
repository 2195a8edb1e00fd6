// Decides which of the fields without a role are worth a question.
import type { Json } from '../../../core/json.ts';
import { conditionNames, irrelevantNames, queries } from '../conventions.ts';
import { formatValue } from '../mapping.ts';
import { type Column, type Exchange, collect } from './columns.ts';
import type { Hints } from './hints.ts';
import type { KindDraft } from './values.ts';

export interface UnusedColumn {
  readonly column: Column;
  /** The kinds of operations that have it without using it. */
  readonly kinds: readonly Json[];
  readonly values: readonly Json[];
  /** By kind of operation, its two values if the other kinds have many. */
  readonly flags: ReadonlyMap<Json, readonly Json[]>;
  readonly isHarmless: boolean;
}

interface UnusedSearch {
  /** For each kind of operation, the columns that have no role in it. */
  readonly free: ReadonlyMap<KindDraft, readonly Column[]>;
  readonly process: Column | undefined;
  /** The operations to which no rule gives another outcome. */
  readonly successes: ReadonlySet<Exchange>;
  readonly hints: Hints;
}

/** A read that returned a written value, which proves that it succeeded. */
interface ConfirmedRead {
  readonly read: Exchange;
  readonly writes: readonly Exchange[];
}

/** A dependency between two columns needs this many confirmations. */
const minEvidence = 10;
const minConfirmedReads = 4;

export function listUnused(
  columns: readonly Column[],
  { free, process, successes, hints }: UnusedSearch,
): readonly UnusedColumn[] {
  const drafts = [...free.keys()];
  const confirmed = listConfirmedReads(drafts);
  return columns.map((column) => {
    const owners = drafts.filter((draft) => free.get(draft)?.includes(column));
    const exchanges = owners.flatMap(({ kind }) => kind.exchanges);
    const all = collect(column, exchanges);
    const values = [...new Map(all.map((value) => [formatValue(value), value])).values()];
    // A read without a result stays one, whereas a field may tell whether an update had an effect.
    const open = owners.flatMap(({ op = '', kind }) =>
      kind.exchanges.filter((each) =>
        queries.has(op) ? successes.has(each) : column.isInCall || each.reply !== undefined,
      ),
    );
    // What an operation returned is never a mere id.
    const isResult =
      hints.suggests(column, 'output') || drafts.some(({ output }) => output === column);
    const isCondition =
      conditionNames.test(column.name) && owners.some(({ op = '' }) => !queries.has(op));
    const isHarmless =
      (values.length === 1 || !(isResult || isCondition)) &&
      (collect(column, open).length === 0 ||
        isRedundant(column, owners, process) ||
        isIncidental(column, open, confirmed));
    const byKind = owners.map(
      ({ kind }) => [kind.value, [...new Set(collect(column, kind.exchanges))]] as const,
    );
    const flags = new Map(byKind.filter(([, own]) => own.length === 2 && values.length > 4));
    return { column, kinds: owners.map(({ kind }) => kind.value), values, flags, isHarmless };
  });
}

function listConfirmedReads(drafts: readonly KindDraft[]): readonly ConfirmedRead[] {
  const identify = ({ key }: KindDraft, column: Column | undefined, each: Exchange): string =>
    JSON.stringify([key?.get(each), formatValue(column?.get(each))]);
  const byValue = Map.groupBy(
    drafts.flatMap((draft) =>
      draft.kind.exchanges
        .filter((write) => draft.inputs.some((input) => collect(input, [write]).length > 0))
        .map((write) => ({ write, id: identify(draft, draft.inputs.at(-1), write) })),
    ),
    ({ id }) => id,
  );
  return drafts
    .filter(({ op = '' }) => queries.has(op))
    .flatMap((draft) =>
      draft.kind.exchanges.flatMap((read) => {
        const writes = byValue.get(identify(draft, draft.output, read));
        return writes === undefined ? [] : { read, writes: writes.map(({ write }) => write) };
      }),
    );
}

/**
 * Whether a column, such as a sequence number or a server, can be neither an outcome, an input nor a key:
 * successful reads have all of its values too, and do not share them with the writes that they saw.
 */
function isIncidental(
  column: Column,
  exchanges: readonly Exchange[],
  confirmed: readonly ConfirmedRead[],
): boolean {
  if (confirmed.length < minConfirmedReads) return false;
  const listValues = (some: readonly Exchange[]) => some.map((each) => column.get(each) ?? null);
  const values = listValues(exchanges);
  const proven = new Set(listValues(confirmed.map(({ read }) => read)));
  const count = (wanted: number): number => values.filter((value) => value === wanted).length;
  // A counter may start at zero. A zero that is more frequent stands for something else.
  const isCounted = count(0) <= count(1);
  const classify = (value: Json): Json => {
    if (proven.size <= 2) return value;
    if (typeof value === 'number') return value === 0 && isCounted ? 1 : Math.sign(value);
    return typeof value === 'string' && /\d/.test(value) ? '0' : value;
  };
  const classes = new Set([...proven].map(classify));
  const linked = confirmed.filter(({ read, writes }) =>
    listValues(writes).includes(column.get(read) ?? null),
  );
  // A flag, or a word that only reads have, may be an option such as a level of consistency.
  const isInWrites = confirmed.some(({ writes }) => collect(column, writes).length > 0);
  const isOption = (value: Json): boolean =>
    typeof value === 'boolean' ||
    (typeof value === 'string' && /^\D+$/.test(value) && (proven.size <= 2 || !isInWrites));
  return (
    values.every((value) => !isOption(value) && classes.has(classify(value))) &&
    linked.length < 0.9 * confirmed.length
  );
}

/** Whether a column adds nothing to what is known, or identifies single operations. */
function isRedundant(
  column: Column,
  drafts: readonly KindDraft[],
  process: Column | undefined,
): boolean {
  const exchanges = drafts.flatMap(({ kind }) => kind.exchanges);
  const values = collect(column, exchanges);
  const distinct = new Set(values.map(formatValue)).size;
  const dependsOn = (determinant: (draft: KindDraft) => Column | undefined): boolean => {
    const groups = drafts.flatMap((draft) => {
      const replies = draft.kind.exchanges.filter(({ reply }) => reply !== undefined);
      return [
        ...Map.groupBy(replies, (each) => formatValue(determinant(draft)?.get(each))).values(),
      ];
    });
    const isDetermined = groups.every(
      (group) => new Set(group.map((each) => formatValue(column.get(each)))).size === 1,
    );
    // An id determines everything, so only repetitions are evidence.
    const repetitions = groups.flat().length - groups.length;
    return isDetermined && (distinct === 1 || repetitions >= minEvidence);
  };
  const hasKey = drafts.every(({ op, key }) => key !== undefined || op === 'txn');
  const isUnique =
    values.length >= Math.max(minEvidence, 0.9 * exchanges.length) &&
    distinct > (hasKey ? 0.6 : 0.98) * values.length;
  return (
    isUnique ||
    dependsOn(() => undefined) ||
    (hasKey &&
      (irrelevantNames.has(column.name) || dependsOn(({ key }) => key) || dependsOn(() => process)))
  );
}
