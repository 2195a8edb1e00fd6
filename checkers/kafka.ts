import { type ExactNumber, compareExact } from '../core/exact-json.ts';
import type { Checker } from '../core/verdict/checker.ts';
import type { OpEvent } from '../core/history/event.ts';
import { type Operation, operationsOf } from '../core/history/history.ts';
import type { Json } from '../core/json.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import {
  type Tally,
  createEventTimeFormatter,
  createTally,
  truncateValue,
  outcomeOf,
  describeUnsupportedOps,
  successOf,
  createVerdict,
  inconclusive,
  hasFindings,
  createTallies,
  type Tallies,
} from './findings.ts';
import {
  type Log,
  type Message,
  formatKey,
  getOrCreateLog,
  hasPoll,
  lacksPollResult,
  linkOffsets,
  listPolledMessages,
  listSentMessages,
} from './kafka-logs.ts';
import { valueKey, formatValue } from './models/value.ts';

const kinds = ['lost', 'unexpected', 'conflicting', 'backwards', 'skipped', 'reordered'] as const;
type Anomaly = (typeof kinds)[number];

interface Analysis {
  readonly formatTime: (event: OpEvent) => string;
  readonly logs: Map<string, Log>;
  readonly anomalies: Tallies<Anomaly>;
  /** Acknowledged messages beyond the highest offset that was polled. */
  readonly unpolled: Tally;
  readonly unpolledKeys: Set<string>;
}

/** A message, and the event in which a client polled it or was given its offset. */
interface Observation {
  readonly message: Message;
  readonly event: OpEvent;
  readonly verb: 'sent' | 'polled';
}

const knownOps = ['send', 'poll', 'txn', 'assign', 'subscribe', 'crash', 'debug-topic-partitions'];

/**
 * Checks Kafka-style logs. `send` appends `["send", key, value]` to the log of its key and returns
 * `["send", key, [offset, value]]`; `poll` returns `["poll", {key: [[offset, value], …]}]`. Each offset
 * has one value and each value one offset, no failed send is polled, no acknowledged message is passed
 * over, and the sends and the polls of each client move forward. Follows `jepsen.tests.kafka`, without
 * its dependencies between transactions.
 */
export const kafka: Checker = {
  name: 'kafka',
  summary: 'logs kept what was acknowledged, each message at one offset, and were polled in order',
  isIrrevocable: hasFindings('conflicting', 'backwards', 'reordered'),
  check(history) {
    const operations = operationsOf(history);
    const problem = describeUnsupportedOps(operations, knownOps);
    if (problem !== null) return inconclusive('kafka', problem);
    const analysis: Analysis = {
      formatTime: createEventTimeFormatter(operations),
      logs: new Map(),
      anomalies: createTallies(...kinds),
      unpolled: createTally(),
      unpolledKeys: new Set(),
    };
    const successes = operations.flatMap((operation) => successOf(operation) ?? []);
    for (const operation of operations) recordSends(analysis, operation);
    for (const event of successes) recordPolls(analysis, event);
    checkSendOrder(analysis, successes);
    checkPollOrder(analysis, operations);
    for (const log of analysis.logs.values()) findUnpolled(analysis, log);
    return buildKafkaVerdict(analysis, operations);
  },
};

function buildKafkaVerdict(analysis: Analysis, operations: readonly Operation[]): Verdict {
  const { logs, anomalies, unpolled, unpolledKeys } = analysis;
  const { lost, ...others } = anomalies;
  const polled = [...logs.values()].reduce((sum, log) => sum + log.polled.size, 0);
  const hasAllResults = !operations.some(({ complete }) => complete && lacksPollResult(complete));
  const isDrained = hasAllResults && hasEmptyFinalPoll(operations, unpolledKeys);
  const inconclusiveReasons = polled === 0 ? ['no message was polled'] : [];
  const example = lost.worst() ?? unpolled.worst();
  if (example !== undefined && !isDrained) {
    const cause = hasAllResults
      ? 'no client polled to the end of the log after the last send'
      : "some successful polls have no result in this file; Maelstrom's history.txt has them";
    inconclusiveReasons.push(
      `${example.message} (unpolled: ${lost.count() + unpolled.count()}), but ${cause}`,
    );
  }
  return createVerdict({
    checker: 'kafka',
    violations: { ...(hasAllResults && { lost }), ...others, ...(isDrained && { unpolled }) },
    inconclusiveReasons,
    validSummary: `${polled} messages were polled, each at its offset`,
    details: { keys: logs.size, polled, lost: lost.details(), unpolled: unpolled.details() },
  });
}

/** Whether a poll for one of these keys began after the last acknowledged send and was empty. */
function hasEmptyFinalPoll(operations: readonly Operation[], keys: ReadonlySet<string>): boolean {
  let lastSend = -1;
  for (const operation of operations) {
    const event = successOf(operation);
    if (event === null || listSentMessages(event).length === 0) continue;
    lastSend = Math.max(lastSend, event.index);
  }
  const pollsOtherKeys = new Map<number, boolean>();
  for (const operation of operations) {
    const { invoke } = operation;
    const { op, process, value, index } = invoke;
    if ((op === 'assign' || op === 'subscribe') && Array.isArray(value)) {
      pollsOtherKeys.set(
        process,
        !(value as readonly Json[]).some((key) => keys.has(formatKey(key))),
      );
    }
    if (index < lastSend || !hasPoll(invoke) || pollsOtherKeys.get(process) === true) continue;
    const event = successOf(operation);
    if (event !== null && listPolledMessages(event).length === 0) return true;
  }
  return false;
}

function recordSends(analysis: Analysis, operation: Operation): void {
  const outcome = outcomeOf(operation);
  const event = successOf(operation) ?? operation.invoke;
  for (const message of listSentMessages(event)) {
    const log = getOrCreateLog(analysis.logs, message.key);
    log.sends.set(valueKey(message.value), { outcome, message, event });
    recordOffset(analysis, log, { message, event, verb: 'sent' });
  }
}

function recordPolls(analysis: Analysis, event: OpEvent): void {
  for (const message of listPolledMessages(event)) {
    const observation: Observation = { message, event, verb: 'polled' };
    const log = getOrCreateLog(analysis.logs, message.key);
    const id = valueKey(message.value);
    const outcome = log.sends.get(id)?.outcome;
    if (outcome === undefined) report(analysis, 'unexpected', observation, 'which was never sent');
    if (outcome === 'fail') report(analysis, 'unexpected', observation, 'whose send failed');
    log.polled.add(id);
    if (message.offset !== null && compareExact(message.offset, log.highestPolled) > 0) {
      log.highestPoll = event;
      log.highestPolled = message.offset;
    }
    recordOffset(analysis, log, observation);
  }
}

function recordOffset(analysis: Analysis, log: Log, observation: Observation): void {
  const { offset, value } = observation.message;
  if (offset === null) return;
  const id = valueKey(value);
  const otherValue = log.valueAt.get(offset);
  const otherOffset = log.offsetOf.get(id);
  if (otherValue !== undefined && valueKey(otherValue) !== id) {
    report(
      analysis,
      'conflicting',
      observation,
      `which is also the offset of ${formatValue(otherValue)}`,
    );
  } else if (otherOffset !== undefined && otherOffset !== offset) {
    report(analysis, 'conflicting', observation, `although it is also at offset ${otherOffset}`);
  }
  if (otherValue === undefined) log.valueAt.set(offset, value);
  if (otherOffset === undefined) log.offsetOf.set(id, offset);
}

/** Jepsen's `nonmonotonic-send` and `int-nonmonotonic-send`. */
function checkSendOrder(analysis: Analysis, successes: readonly OpEvent[]): void {
  const lastOffsets = new Map<string, ExactNumber>();
  for (const event of successes) {
    for (const message of listSentMessages(event)) {
      // A send that returned no offset has the one at which it was polled.
      const offset =
        message.offset ?? analysis.logs.get(message.key)?.offsetOf.get(valueKey(message.value));
      if (offset === undefined) continue;
      const producer = `${event.process} ${message.key}`;
      const last = lastOffsets.get(producer) ?? -Infinity;
      lastOffsets.set(producer, offset);
      if (compareExact(offset, last) >= 0) continue;
      const observation: Observation = { message: { ...message, offset }, event, verb: 'sent' };
      const reason = `after its previous send got offset ${last}: a non-monotonic send`;
      report(analysis, 'reordered', observation, reason);
    }
  }
}

/**
 * Jepsen's `nonmonotonic-poll` and `poll-skip`, within one operation and between operations. A client
 * that subscribes can be rebalanced between operations, and `assign` can move its position.
 */
function checkPollOrder(analysis: Analysis, operations: readonly Operation[]): void {
  const nextOffsets = new Map([...analysis.logs].map(([key, log]) => [key, linkOffsets(log)]));
  const subscribesByDefault = operations.some(({ invoke }) => invoke.op === 'subscribe');
  const subscribes = new Map<number, boolean>();
  const positions = new Map<number, Map<string, ExactNumber>>();
  for (const { complete: event } of operations) {
    if (event === undefined) continue;
    const { process, op, phase } = event;
    const messages = listPolledMessages(event);
    if (op === 'assign' || op === 'subscribe') {
      if (phase !== 'fail') subscribes.set(process, op === 'subscribe');
      positions.delete(process);
    }
    if (lacksPollResult(event)) positions.delete(process);
    if (phase !== 'ok') {
      // An aborted transaction may or may not have moved the position.
      if (messages.length > 0) positions.delete(process);
      continue;
    }
    const own = positions.get(process) ?? new Map<string, ExactNumber>();
    if (!(subscribes.get(process) ?? subscribesByDefault)) positions.set(process, own);
    for (const message of messages) {
      const { key, offset } = message;
      if (offset === null) continue;
      const last = own.get(key);
      own.set(key, offset);
      if (last === undefined) continue;
      const observation: Observation = { message, event, verb: 'polled' };
      const next = nextOffsets.get(key)?.get(last) ?? Infinity;
      if (compareExact(offset, last) <= 0) {
        report(analysis, 'backwards', observation, `after offset ${last}: a non-monotonic poll`);
      } else if (compareExact(next, offset) < 0) {
        report(analysis, 'skipped', observation, `after offset ${last}, skipping offset ${next}`);
      }
    }
  }
}

function findUnpolled({ anomalies, unpolled, unpolledKeys }: Analysis, log: Log): void {
  const { sends, polled, highestPolled, highestPoll } = log;
  for (const [id, { outcome, message, event }] of sends) {
    if (outcome !== 'ok' || polled.has(id)) continue;
    const { key, offset, value } = message;
    const evidence = { key, offset, value: truncateValue(value) };
    if (offset === null || compareExact(offset, highestPolled) > 0) {
      unpolled.add({
        severity: 0,
        message: `${describeMessage(message)} was acknowledged and never polled`,
        events: [event],
        evidence,
      });
      unpolledKeys.add(key);
      continue;
    }
    anomalies.lost.add({
      severity: compareExact(highestPolled, offset),
      message: `${describeMessage(message)} was acknowledged and never polled, although offset ${highestPolled} was`,
      events: highestPoll === undefined ? [event] : [event, highestPoll],
      evidence,
    });
  }
}

function describeMessage({ key, offset, value }: Message): string {
  return `${formatValue(value)}${offset === null ? '' : ` at offset ${offset}`} of key ${key}`;
}

function report(
  { anomalies, formatTime }: Analysis,
  anomaly: Anomaly,
  { message, event, verb }: Observation,
  reason: string,
): void {
  const { key, offset, value } = message;
  anomalies[anomaly].add({
    severity: 0,
    message: `process ${event.process} ${verb} ${describeMessage(message)} at ${formatTime(event)}, ${reason}`,
    events: [event],
    evidence: { key, offset, value: truncateValue(value), index: event.index },
  });
}
