// Every committed message must reach a consumer, in a transaction that does not abort.
import { type ExactNumber, compareExact } from '../../core/exact-json.ts';
import type { OpEvent } from '../../core/history/event.ts';
import { truncateValue } from '../violations.ts';
import type { Anomalies } from './anomalies.ts';
import type { Log, Send } from './log.ts';
import {
  type Message,
  type Transaction,
  describeMessage,
  listPolledMessages,
  parseAssignment,
} from './transactions.ts';

/** Jepsen's `lost-write` and `unseen`. */
export function checkDelivery(
  transactions: readonly Transaction[],
  log: Log,
  { tallies }: Anomalies,
): void {
  const delivered = listDelivered(transactions, log);
  const highestPolls = findHighestPolls(transactions, log);
  const isDrained = findDrainedKeys(transactions, log);
  for (const [writer, proof] of log.commits) {
    for (const message of writer.sends.filter((each) => !delivered.has(each))) {
      const { key, value } = message;
      const offset = log.offsetOf(message);
      const subject = describeMessage({ key, offset, value });
      const sentence =
        writer.outcome === 'ok'
          ? `${subject} was acknowledged and never polled`
          : `${subject} belongs to a transaction of which process ${proof.process} polled a message, but was never polled`;
      const events = [...new Set([writer.event, proof])];
      const evidence = { key, offset, value: truncateValue(value) };
      const highest = highestPolls.get(key);
      if (highest === undefined || offset === null || compareExact(offset, highest.offset) > 0) {
        const tally = isDrained(key) ? tallies.unpolled : tallies.undrained;
        tally.add({ severity: 0, message: sentence, events, evidence });
        continue;
      }
      tallies.lost.add({
        severity: compareExact(highest.offset, offset),
        message: `${sentence}, although offset ${highest.offset} was`,
        events: [...events.filter((each) => each !== highest.event), highest.event],
        evidence,
      });
    }
  }
}

/** Lists the sent messages that a consumer may have processed. An aborted poll must be repeated. */
function listDelivered(transactions: readonly Transaction[], log: Log): ReadonlySet<Message> {
  // All polls of a repeated value share one list of candidates, which is visited only once.
  const sources = new Set<readonly Send[]>();
  for (const reader of transactions.filter(({ outcome }) => outcome !== 'fail')) {
    for (const message of listPolledMessages(reader)) sources.add(log.sources.get(message) ?? []);
  }
  return new Set([...sources].flat().map(({ message }) => message));
}

interface HighestPoll {
  readonly offset: ExactNumber;
  readonly event: OpEvent;
}

function findHighestPolls(
  transactions: readonly Transaction[],
  log: Log,
): ReadonlyMap<string, HighestPoll> {
  const highest = new Map<string, HighestPoll>();
  for (const reader of transactions.filter(({ outcome }) => outcome === 'ok')) {
    for (const message of listPolledMessages(reader)) {
      const offset = log.offsetOf(message);
      const known = highest.get(message.key)?.offset ?? -Infinity;
      if (offset === null || compareExact(offset, known) <= 0) continue;
      highest.set(message.key, { offset, event: reader.event });
    }
  }
  return highest;
}

/** Returns a test of whether a consumer of a key got an empty poll after the last commit of a message. */
function findDrainedKeys(transactions: readonly Transaction[], log: Log): (key: string) => boolean {
  let lastCommit = -1;
  for (const [{ sends }, proof] of log.commits) {
    if (sends.length > 0) lastCommit = Math.max(lastCommit, proof.index);
  }
  const assignments = new Map<number, ReadonlySet<string>>();
  const drained = new Set<string>();
  for (const transaction of transactions) {
    const { invoke, outcome, polls } = transaction;
    const keys = parseAssignment(transaction);
    if (keys !== null && outcome !== 'fail') assignments.set(invoke.process, keys);
    const isEmpty = polls.length > 0 && polls.every((messages) => messages?.length === 0);
    if (outcome !== 'ok' || invoke.index < lastCommit || !isEmpty) continue;
    const assigned = assignments.get(invoke.process);
    // A client that never names its keys polls all of them.
    if (assigned === undefined) return () => true;
    for (const key of assigned) drained.add(key);
  }
  return (key) => drained.has(key);
}
