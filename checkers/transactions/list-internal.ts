import type { Anomalies } from './verdict.ts';
import { describeTransaction } from './evidence.ts';
import type { ListHistory } from './list-graph.ts';
import { type ListExplainer, keyName } from './list-explainer.ts';
import { micro } from './transaction.ts';
import { maxExamples } from '../violations.ts';

/**
 * Checks each transaction's internal consistency (axiom INT of Cerone, Bernardi & Gotsman 2015): a
 * read must return the transaction's previous read of the key, followed by its appends so far, and
 * nothing that it appends later.
 */
export function checkInternal(
  history: ListHistory,
  explainer: ListExplainer,
  anomalies: Anomalies,
): void {
  const { transactions } = history;
  for (let at = 0; at < transactions.count; at++) {
    const start = transactions.microStart[at] ?? 0;
    const end = transactions.microEnd[at] ?? 0;
    if (end - start < 2) continue;
    checkAgainstEarlier({ history, explainer, anomalies, at, start, end });
    checkFutureReads({ history, explainer, anomalies, at, start, end });
  }
}

interface TransactionContext {
  readonly history: ListHistory;
  readonly explainer: ListExplainer;
  readonly anomalies: Anomalies;
  readonly at: number;
  readonly start: number;
  readonly end: number;
}

/** A transaction's activity on a key so far: its last read and its appended elements. */
interface KeyState {
  lastRead: number | null;
  readonly own: number[];
}

function checkAgainstEarlier({
  history,
  explainer,
  anomalies,
  at,
  start,
  end,
}: TransactionContext): void {
  const { transactions } = history;
  const keys = new Map<number, KeyState>();
  for (let each = start; each < end; each++) {
    const key = transactions.microKey[each] ?? 0;
    let known = keys.get(key);
    if (known === undefined) keys.set(key, (known = { lastRead: null, own: [] }));
    if (transactions.microKind[each] !== micro.read) {
      known.own.push(transactions.microValue[each] ?? 0);
      continue;
    }
    const twice = known.own.find((element) =>
      shows(history, transactions.microValue[each] ?? 0, element),
    );
    if (twice !== undefined) {
      anomalies.add('duplicate-elements', [at], () => {
        const name = keyName(transactions, each);
        const list = explainer.list(each);
        const words = `${describeTransaction(transactions, at)} read ${name} as ${list}, with its own ${explainer.element(twice)} among the elements of others`;
        return explainer.describe(words, each, [twice]);
      });
    }
    if (!agrees(history, known, each)) {
      const name = keyName(transactions, each);
      const list = explainer.list(each);
      const before = describeKeyState(explainer, known);
      anomalies.add('internal', [at], () => {
        const words = `${describeTransaction(transactions, at)} read ${name} as ${list} after it ${before}`;
        return explainer.describe(words, each, known.own.slice(-maxExamples));
      });
    }
    known.lastRead = each;
  }
}

function agrees(
  { transactions, lists }: ListHistory,
  { lastRead, own }: KeyState,
  each: number,
): boolean {
  const read = transactions.microValue[each] ?? 0;
  if (lists.readOwn[read] !== own.length) return false;
  if (lastRead === null) return true;
  const earlier = transactions.microValue[lastRead] ?? 0;
  const length = lists.readLength[read] ?? 0;
  if (lists.readLength[earlier] !== length) return false;
  const one = lists.readSequence[earlier] ?? -1;
  const other = lists.readSequence[read] ?? -1;
  if (one === other) return true;
  const elements = lists.sequences[one]?.elements ?? [];
  const others = lists.sequences[other]?.elements ?? [];
  for (let at = 0; at < length; at++) if (elements[at] !== others[at]) return false;
  return true;
}

function describeKeyState(explainer: ListExplainer, { lastRead, own }: KeyState): string {
  const appended = own.length > 0 ? [`appended ${own.map(explainer.element).join(', ')}`] : [];
  return [...appended, ...(lastRead === null ? [] : [`read ${explainer.list(lastRead)}`])].join(
    ' and ',
  );
}

function checkFutureReads({
  history,
  explainer,
  anomalies,
  at,
  start,
  end,
}: TransactionContext): void {
  const { transactions } = history;
  const later = new Map<number, number[]>();
  for (let each = end - 1; each >= start; each--) {
    const key = transactions.microKey[each] ?? 0;
    const value = transactions.microValue[each] ?? 0;
    if (transactions.microKind[each] !== micro.read) {
      const own = later.get(key);
      if (own === undefined) later.set(key, [value]);
      else own.push(value);
      continue;
    }
    const early = (later.get(key) ?? []).find((element) => shows(history, value, element));
    if (early === undefined) continue;
    anomalies.add('future-read', [at], () => {
      const name = keyName(transactions, each);
      const list = explainer.list(each);
      const words = `${describeTransaction(transactions, at)} read ${name} as ${list}, before it appended ${explainer.element(early)} itself`;
      return explainer.describe(words, each, [early]);
    });
  }
}

function shows({ lists, versions }: ListHistory, read: number, element: number): boolean {
  const version = versions.versionOf(read);
  const place = versions.position[element] ?? -1;
  if (version !== null) return place !== -1 && place < version;
  const at = lists.sequences[lists.readSequence[read] ?? -1]?.elements.indexOf(element) ?? -1;
  return at !== -1 && at < (lists.readLength[read] ?? 0);
}
