// Finds keys, inputs and outputs without their names: a read returns what was recently written to its key.
import type { Json } from '../../../core/json.ts';
import { parseJson } from '../../json.ts';
import { lookUpValue, statusValues } from '../conventions.ts';
import { isBlank } from '../layout.ts';
import { formatValue } from '../mapping.ts';
import type { HistoryRecord } from '../../record.ts';
import { parseInstant } from '../times.ts';
import {
  type Column,
  type Exchange,
  collect,
  collectTexts,
  findBest,
  isFilled,
  isWithin,
  joinColumns,
} from './columns.ts';
import type { Interval } from './interval.ts';
import type { Hints } from './hints.ts';
import { type Kind, suggestName } from './structure.ts';

/** With fewer agreeing reads, the data only suggest a column, and the user confirms it. */
export const minHits = 3;

/** A column of writes and a column of reads that have values in common. */
interface Link {
  readonly written: Column;
  readonly read: Column;
}

interface Agreement {
  readonly total: number;
  /** The number of reads that return a recent write of their key. */
  readonly hits: number;
  /** The hits that are lost if the reads exchange their keys, and if they exchange their values. */
  readonly keyEvidence: number;
  readonly valueEvidence: number;
}

export interface ReadBack extends Agreement {
  readonly writer: Kind;
  readonly reader: Kind;
  readonly value: Link;
  readonly key: Link | undefined;
  /** Whether the written values were found only in the responses to the writes. */
  readonly isEcho: boolean;
  /** Whether reads return the written values at the end of longer ones. */
  readonly isAppended: boolean;
  readonly score: number;
}

/** A read or a write, with its key and its value as text. */
export interface Access {
  readonly key: string;
  readonly value: string;
  readonly start: number;
  readonly end: number;
}

export interface ReadBackSearch {
  readonly columns: readonly Column[];
  readonly interval: Interval;
  /** The order of the records, which may all be on one line. */
  readonly positions: ReadonlyMap<HistoryRecord | undefined, number>;
  readonly hints: Hints;
}

const maxAccesses = 400;
/** Outcomes are not known yet, so a few later writes may have failed. */
const maxLaterWrites = 2;
const maxRecentWrites = 40;
const minHitRate = 0.6;

/** For each operation that inserts an element, the one that removes it. */
export const removals: ReadonlyMap<string | undefined, string> = new Map([
  ['enqueue', 'dequeue'],
  ['push', 'pop'],
]);

/** Finds the columns under which the reads of one kind best agree with the writes of another. */
export function findReadBack(
  writer: Kind,
  reader: Kind,
  search: ReadBackSearch,
): ReadBack | undefined {
  const { columns, hints } = search;
  const writes = writer.exchanges.slice(0, maxAccesses);
  const reads = reader.exchanges.slice(0, maxAccesses);
  const written = new Map(columns.map((each) => [each, collectTexts(each, writer.exchanges)]));
  const writerOp = writer.op ?? suggestName(writer.value);
  // A later element does not replace an earlier one.
  const tolerance = removals.has(writerOp) || writerOp === 'add' ? Infinity : maxLaterWrites;
  const mayAppend = writerOp === undefined || writerOp === 'append' || writerOp === 'add';
  const lengths = new Map([...written.values()].map((known) => [known, listLengths(known)]));
  const resolve = (text: string, known: ReadonlySet<string>): string =>
    mayAppend && !known.has(text)
      ? (findLastPart(text, known, lengths.get(known) ?? []) ?? text)
      : text;
  const links = columns.flatMap((read) => {
    const texts = collectTexts(read, reads);
    const countShared = (all: ReadonlySet<string>): number =>
      [...texts].filter((text) => all.has(resolve(text, all))).length;
    return [...written]
      .filter(([, all]) => countShared(all) >= Math.max(1, texts.size / 4))
      .map(([column]) => ({ written: column, read }));
  });
  const isEventLog = columns.some(({ isInCall }) => isInCall);
  const isKey = (column: Column, exchanges: readonly Exchange[]): boolean =>
    column.isInCall === isEventLog && isFilled(column, exchanges);
  const keys = links.filter(({ written, read }) => isKey(written, writes) && isKey(read, reads));
  const results = links
    .filter(({ read, written }) => !read.isInCall && !hints.suggests(written, 'key'))
    .filter(({ read }) => !repeatsCall(read, reads, columns))
    .flatMap((value) => {
      const known = written.get(value.written) ?? new Set<string>();
      const measure = (key: Link | undefined): Agreement =>
        measureAgreement(
          listAccesses(writer.exchanges, value.written, key?.written, search),
          // Other values come from a cas, or mean that nothing was found.
          listAccesses(reads, value.read, key?.read, search)
            .map((each) => ({ ...each, value: resolve(each.value, known) }))
            .filter((each) => known.has(each.value)),
          tolerance,
        );
      const keyless = measure(undefined);
      // A column that is no key separates reads from their writes.
      const keyed = keys
        .filter((key) => key.written !== value.written && key.read !== value.read)
        .filter((key) => !isPartOfResult(key.read, value.read, reads))
        .map((key) => ({ key, ...measure(key) }))
        .filter(({ hits, keyEvidence }) => hits >= 0.97 * keyless.hits && keyEvidence > 0);
      const best = findBest(
        keyed,
        ({ key, hits, keyEvidence }) => hits + keyEvidence + hints.rate(key.written, 'key'),
      ) ?? { key: undefined, ...keyless };
      const { key, hits, total, valueEvidence } = best;
      const isData = [...known].some((text) => lookUpValue(statusValues, text) === undefined);
      // Unused fields that are always zero agree too.
      const isNamed =
        hints.suggests(value.written, 'input') && hints.suggests(value.read, 'output');
      const isChance =
        total >= 10
          ? valueEvidence <= (isNamed ? 0 : total / 8)
          : valueEvidence <= 0 && (known.size < Math.min(2, writes.length) || !isData);
      if (hits < minHitRate * total || hits === 0 || isChance) return [];
      const names =
        Math.min(2, hints.rate(value.written, 'input')) +
        Math.min(2, hints.rate(value.read, 'output')) +
        (key === undefined ? 0 : hints.rate(key.written, 'key'));
      // Values are more diverse than keys.
      const diversity = known.size / writer.exchanges.length;
      const isEcho = isEventLog ? !value.written.isInCall : hints.isInResponse(value.written);
      const agreement = hits / total + valueEvidence / Math.max(total, 20);
      const score = agreement + names / 4 + diversity / 2 - (isEcho ? 1 : 0);
      const texts = [...collectTexts(value.read, reads)];
      const isAppended = texts.filter((text) => resolve(text, known) !== text).length > 1;
      return [{ ...best, writer, reader, value, isEcho, isAppended, score }];
    });
  return findBest(results, ({ score }) => score);
}

/** The line of an error may have another word in the same place. */
function repeatsCall(
  read: Column,
  reads: readonly Exchange[],
  columns: readonly Column[],
): boolean {
  const filled = reads.filter((each) => !isBlank(read.get(each)));
  return columns.some(
    (column) =>
      column.isInCall &&
      filled.filter((each) => read.get(each) === column.get(each)).length >= 0.8 * filled.length,
  );
}

/** Whether a column is in the result, or in another encoding of it. As the key, it would hide stale reads. */
function isPartOfResult({ parent }: Column, result: Column, reads: readonly Exchange[]): boolean {
  if (parent === undefined || isWithin(result.parent, parent)) return false;
  const answered = reads.filter((each) => !isBlank(result.get(each)));
  // A read without a result still has its key.
  if (collect(parent, reads).length > answered.length) return false;
  const counts = [parent, result, joinColumns(parent, result)].map(
    (each) => collectTexts(each, answered).size,
  );
  return new Set(counts).size === 1;
}

/** The distinct lengths of some texts, the longest first. */
function listLengths(texts: ReadonlySet<string>): readonly number[] {
  return [...new Set([...texts].map(({ length }) => length))].sort((one, other) => other - one);
}

/** Finds the written value with which a list, or a string after appends, ends. */
function findLastPart(
  text: string,
  known: ReadonlySet<string>,
  lengths: readonly number[],
): string | undefined {
  const list = text.startsWith('[') ? parseJson(text) : undefined;
  const last = Array.isArray(list) ? formatValue((list as readonly Json[]).at(-1)) : undefined;
  if (last !== undefined) return known.has(last) ? last : undefined;
  return lengths
    .map((length) => text.slice(-length))
    .find((each) => known.has(each) && /\D/.test(each));
}

function measureAgreement(
  writes: readonly Access[],
  reads: readonly Access[],
  tolerance: number,
): Agreement {
  const byKey = Map.groupBy(writes, ({ key }) => key);
  const count = (combine: (read: Access, other: Access) => Access): number =>
    reads
      .map((read, at) =>
        combine(read, reads[(at + Math.ceil(reads.length / 2)) % reads.length] ?? read),
      )
      .filter((read) => isRecentWrite(read, byKey.get(read.key) ?? [], tolerance)).length;
  const hits = count((read) => read);
  return {
    total: reads.length,
    hits,
    keyEvidence: hits - count((read, { key }) => ({ ...read, key })),
    valueEvidence: hits - count((read, { value }) => ({ ...read, value })),
  };
}

function listAccesses(
  exchanges: readonly Exchange[],
  value: Column,
  key: Column | undefined,
  { interval, positions }: ReadBackSearch,
): readonly Access[] {
  return exchanges
    .slice(0, 4 * maxAccesses)
    .filter((exchange) => !isBlank(value.get(exchange)))
    .map((exchange) => {
      const { call, reply } = exchange;
      const { start: from, end: to = from } = interval;
      const start =
        from === undefined ? (positions.get(call) ?? NaN) : parseInstant(from.get(exchange));
      const end = to === undefined ? (positions.get(reply) ?? NaN) : parseInstant(to.get(exchange));
      return {
        key: formatValue(key?.get(exchange)),
        value: formatValue(value.get(exchange)),
        start,
        end: end >= start ? end : Infinity,
      };
    })
    .sort((one, other) => one.start - other.start);
}

/**
 * Whether a read returns a write that at most `tolerance` others had replaced. The writes are those of
 * its key, sorted by their start.
 */
export function isRecentWrite(read: Access, writes: readonly Access[], tolerance: number): boolean {
  let low = 0;
  for (let high = writes.length; low < high;) {
    const middle = (low + high) >> 1;
    if ((writes[middle] as Access).start <= read.end) low = middle + 1;
    else high = middle;
  }
  const recent = writes.slice(Math.max(0, low - maxRecentWrites), low);
  const countLater = ({ end }: Access): number =>
    recent.filter((write) => write.start > end && write.end < read.start).length;
  return recent.some((write) => write.value === read.value && countLater(write) <= tolerance);
}
