import type { PlainAnomaly } from './anomaly.ts';
import type { Anomalies, Description } from './verdict.ts';
import { describeTransaction } from './evidence.ts';
import { type ListHistory, findLastObserved } from './list-graph.ts';
import type { ElementSequence } from './list-values.ts';
import { type ListExplainer, keyName } from './list-explainer.ts';
import { micro, outcome } from './transaction.ts';
import { noTransaction } from './version-order.ts';

/** For each defect, the shortest prefix of a sequence that has it; Infinity if none does. */
interface Defects {
  readonly garbage: number;
  readonly duplicate: number;
  readonly aborted: number;
  readonly incompatible: number;
  readonly misplaced: number;
}

/**
 * Finds the anomalies that a single read shows: values that were never appended, duplicates, values
 * of aborted transactions, and so on.
 */
export function checkReads(
  history: ListHistory,
  explainer: ListExplainer,
  anomalies: Anomalies,
): void {
  const { sequences } = history.lists;
  const faults = sequences.map((sequence) => findDefects(history, sequence));
  let readers: ReadonlyMap<ElementSequence, number> | undefined;
  const getReader = (sequence: ElementSequence): number | undefined =>
    (readers ??= findFullReaders(history)).get(sequence);
  forEachRead(history, (transaction, each, read) => {
    const fault = faults[history.lists.readSequence[read] ?? -1];
    if (fault === undefined) return;
    const context = { history, explainer, anomalies, getReader, transaction, each, read };
    reportDefects(context, fault);
    checkAppendOrder(context, fault);
    checkIntermediateRead(context);
  });
}

function forEachRead(
  { transactions }: ListHistory,
  visit: (transaction: number, each: number, read: number) => void,
): void {
  const { count, microStart, microEnd, microKind, microValue } = transactions;
  for (let at = 0; at < count; at++) {
    for (let each = microStart[at] ?? 0; each < (microEnd[at] ?? 0); each++) {
      if (microKind[each] === micro.read) visit(at, each, microValue[each] ?? 0);
    }
  }
}

/** Finds the first transaction that read each sequence to its end. */
function findFullReaders(history: ListHistory): ReadonlyMap<ElementSequence, number> {
  const { sequences, readSequence, readLength } = history.lists;
  const readers = new Map<ElementSequence, number>();
  forEachRead(history, (transaction, _, read) => {
    const sequence = sequences[readSequence[read] ?? -1];
    if (sequence === undefined || readers.has(sequence)) return;
    if (readLength[read] === sequence.elements.length) readers.set(sequence, transaction);
  });
  return readers;
}

interface ReadContext {
  readonly history: ListHistory;
  readonly explainer: ListExplainer;
  readonly anomalies: Anomalies;
  /** Returns a transaction that read a whole sequence. */
  readonly getReader: (sequence: ElementSequence) => number | undefined;
  readonly transaction: number;
  readonly each: number;
  readonly read: number;
}

function findDefects({ transactions, versions }: ListHistory, sequence: ElementSequence): Defects {
  const { elements } = sequence;
  const main = versions.main(sequence.key)?.elements ?? [];
  const lengthAt = (test: (element: number, at: number) => boolean): number => {
    const at = elements.findIndex(test);
    return at === -1 ? Infinity : at + 1;
  };
  const places = new Map<number, number>();
  elements.forEach((element, at) => {
    if (!places.has(element)) places.set(element, at);
  });
  const isBehind = (element: number, at: number): boolean => (places.get(element) ?? at) < at;
  return {
    garbage: lengthAt((element) => versions.writer[element] === noTransaction),
    duplicate: lengthAt(isBehind),
    aborted: lengthAt(
      (element) => transactions.outcome[versions.writer[element] ?? noTransaction] === outcome.fail,
    ),
    incompatible: elements === main ? Infinity : lengthAt((element, at) => element !== main[at]),
    misplaced: lengthAt((element, at) => {
      const before = versions.ownBefore[element] ?? -1;
      return before !== -1 && !isBehind(before, at);
    }),
  };
}

function reportDefects(context: ReadContext, faults: Defects): void {
  const { history, explainer, read } = context;
  const { transactions, lists, versions } = history;
  const length = lists.readLength[read] ?? 0;
  const sequence = lists.sequences[lists.readSequence[read] ?? -1];
  const idAt = (place: number): number => sequence?.elements[place - 1] ?? 0;
  const elementAt = (place: number): string => explainer.element(idAt(place));
  if (length >= faults.garbage) {
    report(context, 'garbage-read', `but ${elementAt(faults.garbage)} was never appended`, {
      named: [idAt(faults.garbage)],
    });
  }
  if (length >= faults.duplicate) {
    report(context, 'duplicate-elements', `which has ${elementAt(faults.duplicate)} twice`, {
      named: [idAt(faults.duplicate)],
      element: idAt(faults.duplicate),
    });
  }
  if (length >= faults.aborted) {
    const by = versions.writer[idAt(faults.aborted)] ?? 0;
    const who = describeTransaction(transactions, by);
    report(context, 'G1a', `but ${who}, which appended ${elementAt(faults.aborted)}, had failed`, {
      named: [idAt(faults.aborted)],
    });
  }
  if (length >= faults.incompatible) {
    const main = versions.main(sequence?.key ?? 0);
    const other = main?.elements[faults.incompatible - 1] ?? 0;
    const mine = elementAt(faults.incompatible);
    const theirs = explainer.element(other);
    report(
      context,
      'incompatible-order',
      `but a longer read has ${theirs}, not ${mine}, at place ${faults.incompatible}`,
      {
        named: [idAt(faults.incompatible), other],
        rival: main === null ? undefined : context.getReader(main),
      },
    );
  }
}

/**
 * Finds appends of one transaction to one key that a read shows in another order, or only in part.
 */
function checkAppendOrder(context: ReadContext, { misplaced }: Defects): void {
  const { history, explainer, read } = context;
  const { transactions, lists, versions } = history;
  if ((lists.readLength[read] ?? 0) < misplaced) return;
  const sequence = lists.sequences[lists.readSequence[read] ?? -1];
  const element = sequence?.elements[misplaced - 1] ?? 0;
  const who = describeTransaction(transactions, versions.writer[element] ?? 0);
  const named = [element, versions.ownBefore[element] ?? 0];
  const [shown, missing] = named.map(explainer.element);
  report(context, 'incompatible-order', `but ${who} appended ${missing} before ${shown}`, {
    named,
  });
}

/** Finds a list that ends between two appends of another transaction. */
function checkIntermediateRead(context: ReadContext): void {
  const { history, explainer, each, transaction } = context;
  const { transactions, versions } = history;
  const last = findLastObserved(history, each);
  if (last === null || versions.isLast[last] === 1 || versions.writer[last] === transaction) return;
  const who = describeTransaction(transactions, versions.writer[last] ?? 0);
  report(context, 'G1b', `but ${who} appended more after ${explainer.element(last)}`, {
    named: [last],
  });
}

interface ListObservations {
  /** The elements that the sentence names. */
  readonly named: readonly number[];
  readonly element?: number | undefined;
  /** The transaction whose read contradicts this one. */
  readonly rival?: number | undefined;
}

function report(
  context: ReadContext,
  anomaly: PlainAnomaly,
  but: string,
  { named, element, rival }: ListObservations,
): void {
  const { history, explainer, anomalies, transaction, each } = context;
  const describe = (): Description => {
    const name = keyName(history.transactions, each);
    const who = describeTransaction(history.transactions, transaction);
    const words = `${who} read ${name} as ${explainer.list(each)}, ${but}`;
    return explainer.describe(words, each, named);
  };
  const members = rival === undefined || rival === transaction ? [] : [rival];
  anomalies.add(anomaly, [transaction, ...members], describe, element);
}
