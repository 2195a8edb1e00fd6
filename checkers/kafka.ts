import { operationsOf } from '../core/history/history.ts';
import type { Checker } from '../core/verdict/checker.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import {
  createEventTimeFormatter,
  createVerdict,
  describeUnsupportedOps,
  hasViolations,
  inconclusive,
} from './violations.ts';
import { type Anomalies, createAnomalies } from './kafka/anomalies.ts';
import { checkConsumers, checkProducers } from './kafka/client-order.ts';
import { checkCommitOrder } from './kafka/commit-order.ts';
import { checkDelivery } from './kafka/delivery.ts';
import { buildLog } from './kafka/log.ts';
import {
  type Transaction,
  kafkaOperations,
  listPolledMessages,
  parseTransaction,
} from './kafka/transactions.ts';
import { valueKey } from './models/value.ts';

/**
 * Checks the histories of `jepsen.tests.kafka` against a model of a transactional log, which is
 * Kafka's at the isolation level `read_committed`:
 *
 * 1. A transaction commits all of its messages or none, each at an offset of its own (`log.ts`).
 * 2. It commits after its polls, and only then can its messages be polled (`commit-order.ts`).
 * 3. The messages of a producer keep their order. A consumer receives consecutive messages, and
 *    seeks back after an abort (`client-order.ts`).
 * 4. Every committed message is delivered (`delivery.ts`).
 *
 * The messages of concurrent transactions may interleave. `kafka/testing/reference.ts` searches for
 * an execution of the same model by brute force.
 */
export const kafka: Checker = {
  name: 'kafka',
  summary: 'logs kept what was committed, each message at one offset, and were polled in order',
  isIrrevocable: hasViolations('conflicting', 'backwards', 'reordered'),
  check(history) {
    const operations = operationsOf(history);
    const problem = describeUnsupportedOps(operations, kafkaOperations);
    if (problem !== null) return inconclusive('kafka', problem);
    const transactions = operations.map(parseTransaction);
    const anomalies = createAnomalies(createEventTimeFormatter(operations));
    const log = buildLog(transactions, anomalies);
    checkCommitOrder(transactions, log, anomalies);
    checkProducers(transactions, log, anomalies);
    checkConsumers(transactions, log, anomalies);
    checkDelivery(transactions, log, anomalies);
    return buildVerdict(transactions, anomalies);
  },
};

function buildVerdict(transactions: readonly Transaction[], { tallies }: Anomalies): Verdict {
  const { lost, unpolled, undrained, ambiguous, rebalanced, ...others } = tallies;
  const { keys, polled } = countMessages(transactions);
  const hasAllResults = !transactions.some(
    ({ outcome, polls }) => outcome === 'ok' && polls.includes(null),
  );
  const inconclusiveReasons = polled === 0 ? ['no message was polled'] : [];
  const missing = lost.worst() ?? unpolled.worst() ?? undrained.worst();
  if (missing !== undefined && (!hasAllResults || undrained.count() > 0)) {
    const count = lost.count() + unpolled.count() + undrained.count();
    const cause = hasAllResults
      ? 'no client polled to the end of the log after the last send, as three empty polls in a row would show'
      : "some successful polls have no result in this file; Maelstrom's history.txt has them";
    inconclusiveReasons.push(`${missing.message} (unpolled: ${count}), but ${cause}`);
  }
  const repeat = ambiguous.worst();
  if (repeat !== undefined) {
    inconclusiveReasons.push(`${repeat.message}; give each send a new value`);
  }
  const jump = rebalanced.worst();
  if (jump !== undefined) {
    inconclusiveReasons.push(
      `${jump.message}; this is a violation unless the subscriber was rebalanced during that transaction, and dtest does not read Jepsen's :rebalance-log`,
    );
  }
  const notChecked = listUncheckedAnomalies(transactions);
  const limits = notChecked.length > 0 ? `; not checked: ${notChecked.join(', and ')}` : '';
  return createVerdict({
    checker: 'kafka',
    violations: hasAllResults ? { lost, ...others, unpolled } : others,
    inconclusiveReasons,
    validSummary: `${polled} messages were polled, each at its offset${limits}`,
    observations: { lost, unpolled, undrained },
    details: { keys, polled, notChecked },
  });
}

/** Counts the logs, and the distinct messages that were polled. */
function countMessages(transactions: readonly Transaction[]): Record<'keys' | 'polled', number> {
  const keys = new Set<string>();
  const polled = new Set<string>();
  for (const transaction of transactions) {
    for (const { key } of transaction.sends) keys.add(key);
    for (const { key, value } of listPolledMessages(transaction)) {
      keys.add(key);
      polled.add(JSON.stringify([key, valueKey(value)]));
    }
  }
  return { keys: keys.size, polled: polled.size };
}

/** Names the anomalies that Jepsen would list for such a history, although Kafka allows them. */
function listUncheckedAnomalies(transactions: readonly Transaction[]): string[] {
  const notChecked: string[] = [];
  if (transactions.some(({ sends, polls }) => sends.length + polls.length > 1)) {
    notChecked.push('whether the sends of transactions interleave (G0, int-send-skip)');
  }
  if (transactions.some(({ invoke }) => invoke.op === 'subscribe')) {
    notChecked.push('whether subscribers jump between transactions (poll-skip, nonmonotonic-poll)');
  }
  return notChecked;
}
