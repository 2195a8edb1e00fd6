// Generates small histories from a log that sometimes misbehaves.
import type { OpEvent } from '../../../core/history/event.ts';
import type { Json } from '../../../core/json.ts';
import type { Rng } from '../../../core/math/rng.ts';
import type { Entry, LogOperation } from './reference.ts';

const keys = ['a', 'b'];
const maxSends = 5;
/** Offsets have gaps, as those of Kafka's transaction markers. */
export const maxOffset = 2 * maxSends;

interface Draft extends LogOperation {
  end: number;
  readonly polls: Entry[][];
}

/** Returns operations in the order of their invocations, followed by one that polls to the end. */
export function generateOperations(rng: Rng): readonly LogOperation[] {
  const faultRate = rng.pick([0, 0.05, 0.2]);
  const isFaulty = (): boolean => rng.float() < faultRate;
  const appended: { entry: Entry; writer: Draft; isVisible: boolean }[] = [];
  const operations: Draft[] = [];
  const open = new Map<number, Draft>();
  let time = 0;
  const finish = (process: number): void => {
    const operation = open.get(process);
    if (operation !== undefined) operation.end = time++;
    open.delete(process);
  };
  for (let count = rng.int(2, 6); count > 0; count--) {
    const process = rng.int(0, 2);
    finish(process);
    if (rng.float() < 0.5) finish(rng.int(0, 2));
    const outcome = rng.pick(['ok', 'ok', 'ok', 'fail', 'info'] as const);
    const sends: Entry[] = [];
    const isAssign = rng.float() < 0.15;
    const polls = Array.from({ length: isAssign ? 0 : rng.int(0, 2) }, () => []);
    const assignment = isAssign && { assigns: rng.pick([keys, ['a']]) };
    const writer: Draft = { process, begin: time++, end: 0, outcome, sends, polls, ...assignment };
    const commits = outcome === 'ok' || (outcome === 'info' && rng.float() < 0.6);
    for (let left = isAssign ? 0 : rng.int(0, 2); left > 0 && appended.length < maxSends; left--) {
      const offset = isFaulty() ? rng.int(0, maxOffset - 2) : 2 * appended.length;
      const value = rng.float() < 0.05 ? 0 : appended.length;
      const entry = { key: rng.pick(keys), value, offset };
      appended.push({ entry, writer, isVisible: commits !== isFaulty() });
      sends.push(rng.float() < (outcome === 'ok' ? 0.1 : 0.5) ? { ...entry, offset: null } : entry);
    }
    operations.push(writer);
    open.set(process, writer);
  }
  for (const process of [0, 1, 2]) finish(process);

  const log = appended.filter(({ isVisible }) => isVisible);
  const cursors = new Map<string, number>();
  for (const reader of operations) {
    const before = new Map(cursors);
    for (const messages of reader.polls) {
      // A correct log shows only the transactions that began earlier.
      const seesFuture = isFaulty() || isFaulty();
      for (const key of keys) {
        const ofKey = log.filter(({ entry }) => entry.key === key);
        const id = `${reader.process} ${key}`;
        const from = isFaulty() ? rng.int(0, 2) : (cursors.get(id) ?? 0);
        const batch = ofKey
          .slice(from, from + rng.int(0, 2))
          .filter(({ writer }) => seesFuture || writer.begin < reader.begin);
        for (const { entry } of batch) messages.push(isFaulty() ? { ...entry, offset: 1 } : entry);
        cursors.set(id, from + batch.length);
      }
    }
    if (reader.outcome !== 'fail' || isFaulty()) continue;
    for (const id of cursors.keys()) cursors.set(id, before.get(id) ?? 0);
  }
  const polls = [log.filter(() => !isFaulty()).map(({ entry }) => entry)];
  return [
    ...operations,
    { process: 3, begin: time, end: time + 1, outcome: 'ok', sends: [], polls },
  ];
}

/** Converts operations to the events that Jepsen would record. */
export function toEvents(operations: readonly LogOperation[]): OpEvent[] {
  const events = operations.flatMap((operation): OpEvent[] => {
    const { process, begin, end, outcome, assigns, sends, polls } = operation;
    const request = assigns ?? [
      ...sends.map(({ key, value }) => ['send', key, value]),
      ...polls.map(() => ['poll']),
    ];
    const response = assigns ?? [
      ...sends.map(({ key, offset, value }) => [
        'send',
        key,
        offset === null ? value : [offset, value],
      ]),
      ...polls.map((entries) => ['poll', toPollResult(entries)]),
    ];
    const op = assigns === undefined ? 'txn' : 'assign';
    return [
      { index: begin, timeNs: begin, process, op, phase: 'invoke', value: request },
      { index: end, timeNs: end, process, op, phase: outcome, value: response },
    ];
  });
  return events.sort((one, other) => one.index - other.index);
}

function toPollResult(entries: readonly Entry[]): Json {
  const pairsOf = (key: string): Json =>
    entries.filter((entry) => entry.key === key).map(({ offset, value }) => [offset, value]);
  return Object.fromEntries(keys.map((key) => [key, pairsOf(key)]));
}
