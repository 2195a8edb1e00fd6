import type { CheckContext, Checker } from '../../core/verdict/checker.ts';
import type { History } from '../../core/history/history.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { inconclusive } from '../violations.ts';
import { formatValue } from '../models/value.ts';
import { type Work, runWithinLimits } from '../work.ts';
import { defaultCycleSteps } from './cycle-search.ts';
import { createAnomalyCollector, createTransactionVerdict } from './verdict.ts';
import { type Level, findLevelsLeft, parseLevel } from './levels.ts';
import { searchListCycles } from './list-conflicts.ts';
import type { ListHistory } from './list-graph.ts';
import { checkInternal } from './list-internal.ts';
import { checkReads } from './list-reads.ts';
import { checkDirtyUpdates, checkLostUpdates } from './list-updates.ts';
import { createListValues } from './list-values.ts';
import { createListExplainer } from './list-explainer.ts';
import { micro, readTransactions } from './transaction.ts';
import { checkListOtv } from './vanished.ts';
import { orderVersions } from './version-order.ts';
import { addLevelsThatHold } from './weaker-levels.ts';

export interface ListAppendOptions {
  /** The isolation level that the system guarantees. Default: `strict-serializable`. */
  readonly consistency?: string;
}

const checks = [
  checkReads,
  checkInternal,
  checkLostUpdates,
  checkDirtyUpdates,
  checkListOtv,
] as const;

const defaultLevel: Level = 'strict-serializable';

/**
 * Checks transactions that append to lists and read whole lists: `txn` of `["append", key,
 * element]` and `["r", key, list]`. Each element must be appended only once to a key. So a list
 * shows which transaction wrote each version of the key, and in which order. This gives the
 * dependencies between transactions and the anomalies of Adya. After Elle: Kingsbury & Alvaro,
 * "Elle: Inferring Isolation Anomalies from Experimental Observations" (VLDB 2020). Time is linear
 * in the size of the history.
 */
export function listAppend({ consistency = defaultLevel }: ListAppendOptions = {}): Checker {
  const level = parseLevel(consistency);
  return {
    name: 'list-append',
    summary: `the reads of the lists show no anomaly that ${level} forbids`,
    isIrrevocable: () => true,
    check: (history, context = {}) =>
      runWithinLimits('list-append', context, checkListAppend(history, level, context)),
  };
}

function* checkListAppend(
  history: History,
  level: Level,
  { maxSteps = defaultCycleSteps }: CheckContext,
): Work<Verdict> {
  const read = yield* readLists(history);
  const problem = validateHistory(read);
  if (problem !== null) return inconclusive('list-append', problem);
  const explainer = createListExplainer(read);
  const anomalies = createAnomalyCollector();
  const parts = read.transactions.microKind.length;
  for (const runCheck of checks) {
    runCheck(read, explainer, anomalies);
    yield { steps: 10 * parts };
  }
  const cycles = yield* searchListCycles(read, [...anomalies.found().keys()], { steps: maxSteps });
  const unread = countUnread(read);
  const hasReads = read.transactions.microKind.includes(micro.read);
  const verdict = createTransactionVerdict({
    checker: 'list-append',
    consistency: level,
    transactions: read.transactions,
    anomalies,
    cycles,
    explainer,
    inconclusiveReasons: hasReads ? [] : ['no transaction with a read is known to have committed'],
    details: { keys: read.transactions.keys.length, unread },
  });
  // Without a cycle there is a serial order, which orders the unread elements too.
  if (verdict.valid === 'valid' && unread > 1 && cycles.found.size > 0) {
    const limit = `${unread} elements were never read, so their order could hide an anomaly`;
    return { ...verdict, summary: `${verdict.summary}; ${limit}` };
  }
  if (verdict.valid !== 'invalid') return verdict;
  const holding = findLevelsLeft([...anomalies.found().keys(), ...cycles.undecided]);
  return addLevelsThatHold(verdict, holding);
}

function* readLists(history: History): Work<ListHistory> {
  const values = createListValues();
  const transactions = yield* readTransactions(history, values);
  yield { steps: 10 * transactions.microKind.length };
  const lists = values.finish();
  return { transactions, lists, versions: orderVersions(transactions, lists) };
}

/** Returns the reason why the history cannot be checked, or null. */
function validateHistory({ transactions, lists, versions }: ListHistory): string | null {
  if (transactions.problem !== null) return transactions.problem;
  if (versions.appendedTwice === null) return null;
  const element = formatValue(lists.valueOf(versions.appendedTwice));
  return `expected each element to be appended once to a key, got ${element} appended twice, so that reads do not tell which append they saw`;
}

/** Counts the elements that no read observed, whose position is therefore unknown. */
function countUnread({ versions: { unseen } }: ListHistory): number {
  return unseen.reduce((sum, { length }) => sum + length, 0);
}
