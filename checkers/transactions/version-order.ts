import type { Lists, ElementSequence } from './list-values.ts';
import { type Transactions, micro, outcome } from './transaction.ts';

/** Means that no transaction appended the element. */
export const noTransaction = -1;

/**
 * The versions of each key. Version `v` of a key is the list of the first `v` elements that
 * committed transactions appended. Elements of aborted transactions, and elements that were never
 * appended, are in no version (Adya 1999, section 3.1).
 */
export interface VersionOrder {
  /**
   * For each element, the transaction that appended it, or `noTransaction` if it was only read. Failed
   * transactions count.
   */
  readonly writer: Int32Array;
  /** For each element, 1 if its writer appended no more to the key after it. */
  readonly isLast: Uint8Array;
  /** For each element, the one that the same transaction appended to the same key before it, or -1. */
  readonly ownBefore: Int32Array;
  /**
   * For each transaction, 1 if it committed: it was acknowledged, or it is indeterminate and its
   * writes were observed.
   */
  readonly committed: Uint8Array;
  /**
   * The committed elements of all keys in their order: those of a key are from `start[key]` to
   * before `start[key + 1]`.
   */
  readonly start: Uint32Array;
  readonly order: Uint32Array;
  /** For each element, its position in the `order` of its key, or -1. */
  readonly position: Int32Array;
  /**
   * For each key, the elements of committed transactions that no read showed. They come after all others.
   */
  readonly unseen: readonly (readonly number[])[];
  /** The sequence that gave the order of a key. */
  readonly main: (key: number) => ElementSequence | null;
  /** The version that a read showed; null if the read contradicts the order. */
  readonly versionOf: (read: number) => number | null;
  /**
   * An element that two transactions appended, so that reads do not reveal which append they saw;
   * else null.
   */
  readonly appendedTwice: number | null;
}

/**
 * Infers each key's version order from its longest read. All other reads must be prefixes of it.
 */
export function orderVersions(transactions: Transactions, lists: Lists): VersionOrder {
  const { writer, isLast, ownBefore, twice } = findWriters(transactions, lists);
  const committed = findCommitted(transactions, lists, writer);
  const isCommitted = (element: number): boolean =>
    committed[writer[element] ?? noTransaction] === 1;
  const keys = transactions.keys.length;
  const mains = Array.from({ length: keys }, (_, key) => longestOf(lists, key));
  const start = new Uint32Array(keys + 1);
  const position = new Int32Array(lists.elements).fill(-1);
  const order: number[] = [];
  mains.forEach((main, key) => {
    for (const element of main?.elements ?? []) {
      if (position[element] !== -1 || !isCommitted(element)) continue;
      position[element] = order.push(element) - 1 - (start[key] ?? 0);
    }
    start[key + 1] = order.length;
  });
  const ordered = { start, order: Uint32Array.from(order), position };
  const main = (key: number): ElementSequence | null => mains[key] ?? null;
  const versionOf = createVersions(lists, main, ordered);
  const unseen = findUnseen(transactions, committed, seenIn(lists, ownBefore));
  const written = { writer, isLast, ownBefore, appendedTwice: twice };
  return { ...written, committed, ...ordered, unseen, main, versionOf };
}

function longestOf({ sequences, sequencesOf }: Lists, key: number): ElementSequence | null {
  let longest: ElementSequence | null = null;
  for (const number of sequencesOf[key] ?? []) {
    const sequence = sequences[number];
    if (sequence === undefined) continue;
    if (sequence.elements.length > (longest?.elements.length ?? 0)) longest = sequence;
  }
  return longest;
}

interface Writers extends Pick<VersionOrder, 'writer' | 'isLast' | 'ownBefore'> {
  readonly twice: number | null;
}

/** If another transaction repeats a failed append, the element belongs to that one. */
function findWriters(transactions: Transactions, { elements }: Lists): Writers {
  const { count, microStart, microEnd, microKind, microKey, microValue } = transactions;
  const writer = new Int32Array(elements).fill(noTransaction);
  const isLast = new Uint8Array(elements);
  const ownBefore = new Int32Array(elements).fill(-1);
  const lastOf = new Int32Array(transactions.keys.length).fill(-1);
  let twice: number | null = null;
  for (let at = 0; at < count; at++) {
    const failed = transactions.outcome[at] === outcome.fail;
    for (let each = microStart[at] ?? 0; each < (microEnd[at] ?? 0); each++) {
      if (microKind[each] !== micro.append) continue;
      const element = microValue[each] ?? 0;
      const known = writer[element] ?? noTransaction;
      if (known !== noTransaction) {
        if (failed) continue;
        if (transactions.outcome[known] !== outcome.fail) twice ??= element;
      }
      const key = microKey[each] ?? 0;
      const before = lastOf[key] ?? -1;
      const isOwn = writer[before] === at;
      if (isOwn) isLast[before] = 0;
      ownBefore[element] = isOwn ? before : -1;
      writer[element] = at;
      isLast[element] = 1;
      lastOf[key] = element;
    }
  }
  return { writer, isLast, ownBefore, twice };
}

function findCommitted(
  { count, outcome: how }: Transactions,
  { sequences }: Lists,
  writer: Int32Array,
): Uint8Array {
  const committed = new Uint8Array(count);
  for (let at = 0; at < count; at++) if (how[at] === outcome.ok) committed[at] = 1;
  for (const { elements } of sequences) {
    for (const element of elements) {
      const by = writer[element] ?? noTransaction;
      if (by !== noTransaction && how[by] === outcome.info) committed[by] = 1;
    }
  }
  return committed;
}

/**
 * Marks the elements that reads showed, and those that their transactions appended before them,
 * whose position is known too.
 */
function seenIn({ sequences, elements }: Lists, ownBefore: Int32Array): Uint8Array {
  const seen = new Uint8Array(elements);
  for (const sequence of sequences) {
    for (const shown of sequence.elements) {
      for (let each = shown; each !== -1 && seen[each] === 0; each = ownBefore[each] ?? -1) {
        seen[each] = 1;
      }
    }
  }
  return seen;
}

function findUnseen(
  { count, microStart, microEnd, microKind, microKey, microValue, keys }: Transactions,
  committed: Uint8Array,
  seen: Uint8Array,
): readonly (readonly number[])[] {
  const unseen: number[][] = Array.from(keys, () => []);
  for (let at = 0; at < count; at++) {
    if (committed[at] === 0) continue;
    for (let each = microStart[at] ?? 0; each < (microEnd[at] ?? 0); each++) {
      const element = microValue[each] ?? 0;
      if (microKind[each] !== micro.append || seen[element] === 1) continue;
      unseen[microKey[each] ?? 0]?.push(element);
    }
  }
  return unseen;
}

/**
 * Finds the version that a list shows. If a sequence agrees with the order from its beginning, the
 * length of the list is the version. Otherwise the version is the number of elements that are in
 * the order, as far as the sequence agrees with the main one.
 */
function createVersions(
  { sequences, readSequence, readLength }: Lists,
  main: VersionOrder['main'],
  { start, position }: Pick<VersionOrder, 'start' | 'position'>,
): VersionOrder['versionOf'] {
  const odd = new Map<number, readonly number[]>();
  sequences.forEach((sequence, number) => {
    const longest = main(sequence.key);
    const ordered = (start[sequence.key + 1] ?? 0) - (start[sequence.key] ?? 0);
    if (sequence === longest && sequence.elements.length === ordered) return;
    odd.set(number, versionsAlong(sequence, longest?.elements ?? [], position));
  });
  return (read) => {
    const sequence = readSequence[read] ?? -1;
    const length = readLength[read] ?? 0;
    const versions = odd.get(sequence);
    return versions === undefined ? length : (versions[length] ?? null);
  };
}

/** The version after each element, as far as the sequence agrees with the main one. */
function versionsAlong(
  { elements }: ElementSequence,
  main: readonly number[],
  position: Int32Array,
): readonly number[] {
  const versions = [0];
  for (let at = 0; at < elements.length && elements[at] === main[at]; at++) {
    const place = position[elements[at] ?? 0] ?? -1;
    versions.push(Math.max(versions[at] ?? 0, place + 1));
  }
  return versions;
}
