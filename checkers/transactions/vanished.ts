import { describeTransaction } from './evidence.ts';
import type { Anomalies } from './verdict.ts';
import { type ListHistory, findLastObserved } from './list-graph.ts';
import { type ListExplainer, keyName } from './list-explainer.ts';
import { formatRegisterKey } from './register-format.ts';
import { initial } from './registers.ts';
import { type Transactions, micro, outcome } from './transaction.ts';
import { noTransaction } from './version-order.ts';
import type { Accesses } from './weak-order.ts';

/**
 * Checks a list-append history for "observed transaction vanishes" (OTV; Bailis et al., "Highly
 * Available Transactions: Virtues and Limitations", VLDB 2013): a transaction saw one write of
 * another transaction, and later missed another write of it. What it missed before does not count.
 * A transaction is *seen* if it wrote the version that was read, as in the read dependencies of
 * Adya; the writers of earlier elements of a list do not count.
 */
export function checkListOtv(
  history: ListHistory,
  explainer: ListExplainer,
  anomalies: Anomalies,
): void {
  const { transactions, versions } = history;
  forEachCommittedReader(transactions, (reader, reads) => {
    const observed = createObserved();
    for (const each of reads) {
      const key = transactions.microKey[each] ?? 0;
      const version = versions.versionOf(transactions.microValue[each] ?? 0);
      const gone = version === null ? null : observed.missing(key, version);
      if (gone !== null) {
        anomalies.add('OTV', [gone, reader], () => {
          const [who, other] = [reader, gone].map((at) => describeTransaction(transactions, at));
          const name = keyName(transactions, each);
          return `${who} saw a write of ${other}, and then read ${name} as ${explainer.list(each)}, which lacks another one`;
        });
      }
      const source = versions.writer[findLastObserved(history, each) ?? -1] ?? noTransaction;
      if (source === noTransaction || source === reader || !observed.visit(source)) continue;
      for (const [its, needed] of listWrittenVersions(history, source))
        observed.add(its, needed, source);
    }
  });
}

/**
 * For each key, the first version that has all that a transaction appended; infinity if no read showed
 * it.
 */
function* listWrittenVersions(
  { transactions, versions }: ListHistory,
  source: number,
): Generator<readonly [key: number, version: number]> {
  const end = transactions.microEnd[source] ?? 0;
  for (let each = transactions.microStart[source] ?? 0; each < end; each++) {
    if (transactions.microKind[each] !== micro.append) continue;
    const place = versions.position[transactions.microValue[each] ?? 0] ?? -1;
    yield [transactions.microKey[each] ?? 0, place < 0 ? Infinity : place + 1];
  }
}

/**
 * Reports "observed transaction vanishes" (OTV) anomalies on registers: a transaction reads
 * another's write, and later reads the initial value of a key that the other also wrote. Only the
 * initial value is known to be older than another version.
 */
export function checkRegisterOtv(accesses: Accesses, anomalies: Anomalies): void {
  const { registers, reads, writes } = accesses;
  const { transactions, writer, keyOf } = registers;
  for (let reader = 0; reader < transactions.count; reader++) {
    const observed = createObserved();
    const end = reads.start[reader + 1] ?? 0;
    for (let each = reads.start[reader] ?? 0; each < end; each++) {
      const key = reads.key[each] ?? 0;
      const version = reads.version[each] ?? initial;
      const gone = version === initial ? observed.missing(key, 0) : null;
      if (gone !== null) {
        anomalies.add('OTV', [gone, reader], () => {
          const [who, other] = [reader, gone].map((at) => describeTransaction(transactions, at));
          return `${who} saw a write of ${other}, and then read ${formatRegisterKey(registers, key)} without another one`;
        });
      }
      const source = version === initial ? noTransaction : (writer[version] ?? noTransaction);
      if (source === noTransaction || !observed.visit(source)) continue;
      const { start, rows } = writes.byWriter;
      for (const left of rows.subarray(start[source] ?? 0, start[source + 1] ?? 0)) {
        observed.add(keyOf[left] ?? 0, 1, source);
      }
    }
  }
}

/** The versions that a transaction must see from now on. */
interface Observed {
  /** Returns true the first time it is called for a transaction, whose writes must then be added. */
  visit(source: number): boolean;
  add(key: number, version: number, source: number): void;
  /** The transaction whose write is missing in a version of a key; null if there is none. */
  missing(key: number, version: number): number | null;
}

function createObserved(): Observed {
  const needed = new Map<number, { readonly version: number; readonly source: number }>();
  const sources = new Set<number>();
  return {
    visit(source) {
      const isNew = !sources.has(source);
      sources.add(source);
      return isNew;
    },
    add(key, version, source) {
      const known = needed.get(key);
      if (known === undefined || known.version < version) needed.set(key, { version, source });
    },
    missing(key, version) {
      const known = needed.get(key);
      return known !== undefined && version < known.version ? known.source : null;
    },
  };
}

/** Visits the committed transactions with several reads. */
function forEachCommittedReader(
  { count, microStart, microEnd, microKind, outcome: how }: Transactions,
  visit: (transaction: number, reads: readonly number[]) => void,
): void {
  for (let at = 0; at < count; at++) {
    if (how[at] !== outcome.ok) continue;
    const reads: number[] = [];
    const end = microEnd[at] ?? 0;
    for (let each = microStart[at] ?? 0; each < end; each++) {
      if (microKind[each] === micro.read) reads.push(each);
    }
    if (reads.length > 1) visit(at, reads);
  }
}
