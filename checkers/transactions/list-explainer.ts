import type { Json } from '../../core/json.ts';
import { formatValue } from '../models/value.ts';
import type { Explainer, Link } from './evidence.ts';
import { type ListHistory, findLastObserved } from './list-graph.ts';
import { type Transactions, micro } from './transaction.ts';
import { noTransaction } from './version-order.ts';
import type { Description } from './verdict.ts';

/** Formats the elements, reads, transactions and dependencies of a list-append history. */
export interface ListExplainer extends Explainer {
  readonly element: (element: number) => string;
  /** Formats a read's result: `[1, 2]`. A long list is shortened in the middle. */
  readonly list: (each: number) => string;
  /** Adds to a sentence the elements that it is about, which belong to a micro-operation's key. */
  readonly describe: (words: string, each: number, elements: readonly number[]) => Description;
}

/**
 * The elements shown at each end of a long list, and the micro-operations shown of a transaction.
 */
const maxElementsPerEnd = 4;
const maxShownOperations = 12;

/**
 * Creates formatters that describe list-append transactions, their values, and why one transaction
 * depends on another.
 */
export function createListExplainer(history: ListHistory): ListExplainer {
  const { transactions, lists } = history;
  const element = (one: number): string => formatValue(lists.valueOf(one));
  const list = (each: number): string => listText(listAt(history, each).map(element));
  const label = (transaction: number): string => {
    const all = listMicroOperations(transactions, transaction);
    const words = all.slice(0, maxShownOperations).map((each) => {
      const key = keyName(transactions, each);
      const isRead = transactions.microKind[each] === micro.read;
      if (isRead) return `read ${key} ${list(each)}`;
      return `append ${key} ${element(transactions.microValue[each] ?? 0)}`;
    });
    const more = all.length - words.length;
    return more > 0 ? `${words.join(', ')} and ${more} more` : words.join(', ');
  };
  return {
    element,
    list,
    label,
    describe(words, each, elements) {
      const key = transactions.keys[transactions.microKey[each] ?? 0] ?? null;
      return { words, list: { key, elements: elements.map((one) => lists.valueOf(one)) } };
    },
    why: (link) => explainDependency(history, { element, list }, link),
  };
}

function listText(elements: readonly string[]): string {
  if (elements.length <= 2 * maxElementsPerEnd) return `[${elements.join(', ')}]`;
  const first = elements.slice(0, maxElementsPerEnd);
  const last = elements.slice(-maxElementsPerEnd);
  return `[${first.join(', ')}, …, ${last.join(', ')}]`;
}

/** The elements that a micro-operation read, with the transaction's own ones at the end. */
function listAt({ transactions, lists }: ListHistory, each: number): readonly number[] {
  const { microKind, microKey, microValue } = transactions;
  const read = microValue[each] ?? 0;
  const sequence = lists.sequences[lists.readSequence[read] ?? -1];
  const others = sequence?.elements.slice(0, lists.readLength[read]) ?? [];
  const own: number[] = [];
  for (let before = each - 1; own.length < (lists.readOwn[read] ?? 0); before--) {
    if (before < 0) throw new Error('expected own appends before a read that shows them, got none');
    const isAppend = microKind[before] === micro.append && microKey[before] === microKey[each];
    if (isAppend) own.unshift(microValue[before] ?? 0);
  }
  return [...others, ...own];
}

/** Formats a micro-operation's key: `x`, `17`, or quoted if it has other characters. */
export function keyName({ keys, microKey }: Transactions, each: number): string {
  return formatKey(keys[microKey[each] ?? 0] ?? null);
}

/**
 * Formats a key for a message: unquoted if it is a string of only letters, digits, `_` and `-`, and
 * as JSON otherwise.
 */
export function formatKey(key: Json): string {
  return typeof key === 'string' && /^[\w-]+$/.test(key) ? key : formatValue(key);
}

/**
 * Returns the indexes of a transaction's micro-operations (its individual reads and writes) in the
 * history's arrays.
 */
export function listMicroOperations(
  { microStart, microEnd }: Transactions,
  transaction: number,
): number[] {
  const start = microStart[transaction] ?? 0;
  const end = microEnd[transaction] ?? 0;
  return Array.from({ length: end - start }, (_, at) => start + at);
}

type ListFormatter = Pick<ListExplainer, 'element' | 'list'>;

/** A graph does not store reasons, so the reason is looked up in the two transactions. */
function explainDependency(history: ListHistory, explainer: ListFormatter, link: Link): string {
  const found =
    link.kind === 'ww'
      ? (explainWw(history, explainer, link) ?? explainConflict(history, explainer, link))
      : link.kind === 'wr'
        ? explainWr(history, explainer, link)
        : explainRw(history, explainer, link);
  if (found !== null) return found;
  throw new Error(
    `expected a reason for the ${link.kind} dependency, found none; this is a bug in dtest`,
  );
}

function explainWw({ transactions, versions }: ListHistory, explainer: ListFormatter, link: Link) {
  const [one, other] = link.names;
  for (const each of listMicroOperations(transactions, link.to)) {
    if (transactions.microKind[each] !== micro.append) continue;
    const key = transactions.microKey[each] ?? 0;
    const appended = transactions.microValue[each] ?? 0;
    const start = versions.start[key] ?? 0;
    const end = versions.start[key + 1] ?? 0;
    const place = versions.position[appended] ?? -1;
    const before = place === -1 ? end - 1 : start + place - 1;
    if (before < start || versions.writer[versions.order[before] ?? 0] !== link.from) continue;
    const earlier = explainer.element(versions.order[before] ?? 0);
    const name = keyName(transactions, each);
    const how = place === -1 ? 'which no read shows, so it came after' : 'right after';
    return `${other} appended ${explainer.element(appended)} to ${name}, ${how} ${earlier}, which ${one} appended`;
  }
  return null;
}

function explainConflict(
  history: ListHistory,
  explainer: ListFormatter,
  link: Link,
): string | null {
  const { transactions, versions } = history;
  const [one, other] = link.names;
  for (const each of listMicroOperations(transactions, link.from)) {
    if (transactions.microKind[each] !== micro.read) continue;
    const key = transactions.microKey[each] ?? 0;
    const version = (versions.start[key + 1] ?? 0) - (versions.start[key] ?? 0);
    if (versions.versionOf(transactions.microValue[each] ?? 0) !== version) continue;
    const own = findMissedElement(history, { key, version, writer: link.from });
    const missed = findMissedElement(history, { key, version, writer: link.to });
    if (own === null || missed === null) continue;
    const update = `${one} read ${keyName(transactions, each)} as ${explainer.list(each)} and appended ${explainer.element(own)}`;
    return `${update}, so ${other} appended ${explainer.element(missed)} later, or else ${one} overlooked that append`;
  }
  return null;
}

function explainWr(history: ListHistory, explainer: ListFormatter, link: Link): string | null {
  const { transactions, versions } = history;
  const [one, other] = link.names;
  for (const each of listMicroOperations(transactions, link.to)) {
    if (transactions.microKind[each] !== micro.read) continue;
    const shown = findLastObserved(history, each);
    if (shown === null || versions.writer[shown] !== link.from) continue;
    return `${one} appended ${explainer.element(shown)} to ${keyName(transactions, each)}, and ${other} read it`;
  }
  return null;
}

function explainRw(history: ListHistory, explainer: ListFormatter, link: Link): string | null {
  const { transactions, versions } = history;
  const [one, other] = link.names;
  for (const each of listMicroOperations(transactions, link.from)) {
    if (transactions.microKind[each] !== micro.read) continue;
    const read = transactions.microValue[each] ?? 0;
    const version = versions.versionOf(read);
    if (version === null) continue;
    const key = transactions.microKey[each] ?? 0;
    const missed = findMissedElement(history, { key, version, writer: link.to });
    if (missed === null) continue;
    const name = keyName(transactions, each);
    return `${one} read ${name} as ${explainer.list(each)}, before ${other} appended ${explainer.element(missed)}`;
  }
  return null;
}

/** The element that the writer appended right after the version. */
function findMissedElement(
  { versions }: ListHistory,
  { key, version, writer }: { key: number; version: number; writer: number },
): number | null {
  const at = (versions.start[key] ?? 0) + version;
  const isLast = at === (versions.start[key + 1] ?? 0);
  const candidates = isLast ? (versions.unseen[key] ?? []) : [versions.order[at] ?? 0];
  return (
    candidates.find((element) => (versions.writer[element] ?? noTransaction) === writer) ?? null
  );
}
