// A message can be polled only after its transaction has committed, and a transaction commits only
// after its own polls. These two rules order the commits, and that order must fit real time.
import { maxExamples } from '../violations.ts';
import type { Anomalies, Observation } from './anomalies.ts';
import { type Log, findOnlySource } from './log.ts';
import { type Message, type Transaction, listPolledMessages } from './transactions.ts';

/** For each transaction, the other transactions whose messages it polled, each with one such message. */
type Dependencies = ReadonlyMap<Transaction, ReadonlyMap<Transaction, Message>>;

/** Jepsen's `precommitted-read`, and its `G1c` and `G1c-realtime` without write dependencies. */
export function checkCommitOrder(
  transactions: readonly Transaction[],
  log: Log,
  anomalies: Anomalies,
): void {
  const dependencies = new Map<Transaction, Map<Transaction, Message>>();
  for (const reader of transactions) {
    const writers = new Map<Transaction, Message>();
    dependencies.set(reader, writers);
    for (const message of listPolledMessages(reader)) {
      const writer = findOnlySource(log.sources, message)?.writer;
      if (writer === reader) {
        const reason = 'which it had sent in the same transaction and not yet committed';
        anomalies.report('premature', { message, event: reader.event, verb: 'polled' }, reason);
      } else if (writer !== undefined && !writers.has(writer)) {
        writers.set(writer, message);
      }
    }
  }
  checkRealTime(sortWritersFirst(dependencies, anomalies), dependencies, anomalies);
}

/** Sorts the transactions by a depth-first search without recursion, and reports the cycles it meets. */
function sortWritersFirst(dependencies: Dependencies, anomalies: Anomalies): Transaction[] {
  const sorted: Transaction[] = [];
  /** For a transaction on the path, its place there. */
  const states = new Map<Transaction, number | 'sorted'>();
  const path: { reader: Transaction; rest: Iterator<[Transaction, Message], undefined> }[] = [];
  const enter = (reader: Transaction): void => {
    states.set(reader, path.length);
    path.push({ reader, rest: (dependencies.get(reader) ?? new Map()).entries() });
  };
  for (const root of dependencies.keys()) {
    if (!states.has(root)) enter(root);
    for (let top = path.at(-1); top !== undefined; top = path.at(-1)) {
      const { reader, rest } = top;
      const next = rest.next().value;
      if (next === undefined) {
        states.set(reader, 'sorted');
        sorted.push(reader);
        path.pop();
        continue;
      }
      const [writer, message] = next;
      const place = states.get(writer);
      if (place === undefined) {
        enter(writer);
      } else if (place !== 'sorted') {
        const related = path.slice(place, place + maxExamples).map((step) => step.reader.event);
        const reason = `but its sender could commit only after this transaction: ${path.length - place} transactions polled each other's messages in a cycle`;
        const observation: Observation = { message, event: reader.event, verb: 'polled', related };
        anomalies.report('premature', observation, reason);
      }
    }
  }
  return sorted;
}

/**
 * A transaction cannot commit before it begins, nor before anything begins whose messages it polled,
 * directly or indirectly. A poll that ended before that moment cannot have its messages.
 */
function checkRealTime(
  sorted: readonly Transaction[],
  dependencies: Dependencies,
  anomalies: Anomalies,
): void {
  /** For each transaction, the one that began last among itself and those that it depends on. */
  const latestBeginnings = new Map<Transaction, Transaction>();
  for (const reader of sorted) {
    let latest = reader;
    for (const [writer, message] of dependencies.get(reader) ?? []) {
      const origin = latestBeginnings.get(writer) ?? writer;
      if (origin.invoke.index < reader.event.index) {
        if (origin.invoke.index > latest.invoke.index) latest = origin;
        continue;
      }
      const time = anomalies.formatTime(origin.invoke);
      const reason =
        origin === writer
          ? `before it was sent at ${time}`
          : `before it could be committed: its transaction depends on a message that was sent at ${time}`;
      const related = [...new Set([origin.event, writer.event])];
      const observation: Observation = { message, event: reader.event, verb: 'polled', related };
      anomalies.report('premature', observation, reason);
    }
    latestBeginnings.set(reader, latest);
  }
}
