import { describeTransaction } from './evidence.ts';
import type { Anomalies, Description } from './verdict.ts';
import type { ListHistory } from './list-graph.ts';
import { type ListExplainer, keyName, formatKey } from './list-explainer.ts';
import { micro, outcome } from './transaction.ts';
import { noTransaction } from './version-order.ts';

/** A transaction that both read a key and appended to it. */
interface Update {
  readonly transaction: number;
  /** The first micro-operation that read the key. */
  readonly each: number;
  readonly version: number;
  /** The first element that it appended. */
  readonly element: number;
}

/**
 * Finds updates that missed each other. *Lost update*: two transactions read the same version of a
 * key and both appended to it, whether or not a read showed these elements (Elle; Bailis et al.
 * 2013). *G-cursor*: another transaction appended between the version that a transaction read and
 * its own element (Adya 1999, section 4.5.1). If that transaction had read the same version too, it
 * is a lost update.
 */
export function checkLostUpdates(
  history: ListHistory,
  explainer: ListExplainer,
  anomalies: Anomalies,
): void {
  const { transactions, versions } = history;
  const firstOf = new Uint32Array(versions.order.length + transactions.keys.length);
  const lost = new Set<number>();
  const single: Update[] = [];
  for (const update of listUpdates(history)) {
    const key = transactions.microKey[update.each] ?? 0;
    const place = (versions.start[key] ?? 0) + key + update.version;
    const first = firstOf[place] ?? 0;
    if (first === 0) firstOf[place] = update.transaction + 1;
    else {
      lost.add(update.transaction).add(first - 1);
      anomalies.add('lost-update', [first - 1, update.transaction], () => {
        const both = [first - 1, update.transaction].map((at) =>
          describeTransaction(transactions, at),
        );
        const name = keyName(transactions, update.each);
        return `${both.join(' and ')} both read ${name} as ${explainer.list(update.each)} and appended to it`;
      });
    }
    if (findInterveningAppend(history, update) !== null) single.push(update);
  }
  for (const update of single) {
    if (lost.has(update.transaction)) continue;
    anomalies.add('G-cursor', [update.transaction], () =>
      describeGCursor(history, explainer, update),
    );
  }
}

/**
 * Yields the updates of committed transactions. A read after the transaction's appends counts like
 * one before them: it shows the version that was appended to.
 */
function* listUpdates({ transactions, versions }: ListHistory): Generator<Update> {
  const {
    count,
    outcome: how,
    microStart,
    microEnd,
    microKind,
    microKey,
    microValue,
  } = transactions;
  for (let transaction = 0; transaction < count; transaction++) {
    const start = microStart[transaction] ?? 0;
    const end = microEnd[transaction] ?? 0;
    if (how[transaction] !== outcome.ok || end - start < 2) continue;
    const reads = new Map<number, number>();
    const appends = new Map<number, number>();
    for (let each = start; each < end; each++) {
      const key = microKey[each] ?? 0;
      const value = microValue[each] ?? 0;
      const isRead = microKind[each] === micro.read;
      if (isRead && !reads.has(key)) reads.set(key, each);
      if (!isRead && !appends.has(key)) appends.set(key, value);
    }
    for (const [key, element] of appends) {
      const each = reads.get(key);
      const version = each === undefined ? null : versions.versionOf(microValue[each] ?? 0);
      if (each !== undefined && version !== null) yield { transaction, each, version, element };
    }
  }
}

/**
 * Returns an element that another transaction appended between the version that was read and this
 * transaction's element, or null.
 */
function findInterveningAppend(
  { transactions, versions }: ListHistory,
  update: Update,
): number | null {
  const key = transactions.microKey[update.each] ?? 0;
  const start = versions.start[key] ?? 0;
  const place = versions.position[update.element] ?? -1;
  const end = place === -1 ? (versions.start[key + 1] ?? 0) : start + place;
  for (let at = start + update.version; at < end; at++) {
    const element = versions.order[at] ?? 0;
    if ((versions.writer[element] ?? noTransaction) !== update.transaction) return element;
  }
  return null;
}

function describeGCursor(
  history: ListHistory,
  explainer: ListExplainer,
  update: Update,
): Description {
  const { transactions, versions } = history;
  const other = findInterveningAppend(history, update) ?? 0;
  const name = keyName(transactions, update.each);
  const by = describeTransaction(transactions, versions.writer[other] ?? 0);
  const words =
    `${describeTransaction(transactions, update.transaction)} read ${name} as ` +
    `${explainer.list(update.each)} and appended ${explainer.element(update.element)}, ` +
    `but ${by} had appended ${explainer.element(other)} in between`;
  return explainer.describe(words, update.each, [other, update.element]);
}

/**
 * Finds committed transactions that appended to a list with an element of an aborted transaction.
 */
export function checkDirtyUpdates(
  history: ListHistory,
  explainer: ListExplainer,
  anomalies: Anomalies,
): void {
  const { transactions, versions } = history;
  transactions.keys.forEach((name, key) => {
    let aborted: number | null = null;
    for (const element of versions.main(key)?.elements ?? []) {
      const writer = versions.writer[element] ?? noTransaction;
      if (transactions.outcome[writer] === outcome.fail) aborted = element;
      if (aborted === null || versions.committed[writer] !== 1) continue;
      const bad = aborted;
      const good = element;
      aborted = null;
      const before = versions.writer[bad] ?? 0;
      anomalies.add('dirty-update', [before, writer], () => {
        const who = describeTransaction(transactions, before);
        return `${describeTransaction(transactions, writer)} appended ${explainer.element(good)} to ${formatKey(name)} after ${explainer.element(bad)}, but ${who}, which appended that, had failed`;
      });
    }
  });
}
