// Reconstructs the logs: which transactions committed, and at which offsets their messages are.
import { type ExactNumber, compareExact } from '../../core/exact-json.ts';
import type { OpEvent } from '../../core/history/event.ts';
import { formatValue, formatWithType, swapNumberAndText, valueKey } from '../models/value.ts';
import type { Anomalies, Observation } from './anomalies.ts';
import { type Message, type Transaction, listPolledMessages } from './transactions.ts';

/** One send of one message. */
export interface Send {
  readonly message: Message;
  readonly writer: Transaction;
}

/** What every execution that explains the history has in common. */
export interface Log {
  /**
   * The transactions that must have committed, each with the earliest event that proves it: its
   * acknowledgment, or a poll of one of its messages. The others are assumed to have aborted, which
   * is safe because a further commit would only add messages that consumers must receive.
   */
  readonly commits: ReadonlyMap<Transaction, OpEvent>;
  /**
   * For each polled message, the sends that can have produced it. There are several only if a value
   * was sent repeatedly. The first one is then arbitrary, and nothing may be inferred from it.
   */
  readonly sources: ReadonlyMap<Message, readonly Send[]>;
  /** The sent numbers that were polled as text, and the reverse. They are changed, and not lost. */
  readonly retyped: ReadonlySet<Message>;
  /** Returns the offset of a sent or polled message, which another operation may have revealed. */
  offsetOf(message: Message): ExactNumber | null;
  /** Returns the lowest known offset of a key after a known one, or after `-Infinity` for the first. */
  nextOffset(key: string, after: ExactNumber): ExactNumber;
  /** Returns the event that made an offset known. */
  findSighting(key: string, offset: ExactNumber): OpEvent | undefined;
}

/** The sends of one value to one key. */
interface SendGroup {
  readonly all: Send[];
  /** The acknowledged sends, by their offsets. */
  readonly placed: Map<ExactNumber, Send>;
  /** The other sends that did not fail. */
  readonly unplaced: Send[];
}

/** Builds the log, and reports polled messages that no producer committed and offsets that conflict. */
export function buildLog(transactions: readonly Transaction[], anomalies: Anomalies): Log {
  const { sources, retyped } = findSources(transactions, anomalies);
  const commits = findCommits(transactions, sources);
  const entries = new Map<string, Map<ExactNumber, Observation>>();
  /** By the message of a send, the first observation that has its offset. */
  const placements = new Map<Message, Observation>();

  const place = (observation: Observation, sent: Message | undefined): void => {
    const { key, offset, value } = observation.message;
    if (offset === null) return;
    const ofKey = entries.get(key) ?? new Map<ExactNumber, Observation>();
    entries.set(key, ofKey);
    const occupant = ofKey.get(offset) ?? observation;
    const placement = (sent && placements.get(sent)) ?? observation;
    const isSecondSend = observation.verb === 'sent' && occupant !== observation;
    if (isSecondSend || valueKey(occupant.message.value) !== valueKey(value)) {
      const reason = `which is also the offset of ${formatValue(occupant.message.value)}`;
      anomalies.report('conflicting', { ...observation, related: [occupant.event] }, reason);
    } else if (placement.message.offset !== offset) {
      const reason = `although it is also at offset ${placement.message.offset}`;
      anomalies.report('conflicting', { ...observation, related: [placement.event] }, reason);
    }
    ofKey.set(offset, occupant);
    if (sent !== undefined) placements.set(sent, placement);
  };

  for (const { sends, event } of transactions.filter((each) => commits.has(each))) {
    for (const message of sends) place({ message, event, verb: 'sent' }, message);
  }
  for (const reader of transactions) {
    for (const message of listPolledMessages(reader)) {
      const observation: Observation = { message, event: reader.event, verb: 'polled' };
      place(observation, findOnlySource(sources, message)?.message);
    }
  }

  const links = new Map([...entries].map(([key, ofKey]) => [key, linkOffsets(ofKey.keys())]));
  return {
    commits,
    sources,
    retyped,
    offsetOf(message) {
      const sent = findOnlySource(sources, message)?.message ?? message;
      return message.offset ?? placements.get(sent)?.message.offset ?? null;
    },
    nextOffset: (key, after) => links.get(key)?.get(after) ?? Infinity,
    findSighting: (key, offset) => entries.get(key)?.get(offset)?.event,
  };
}

/** Returns the send that produced a polled message, if the history identifies it. */
export function findOnlySource(sources: Log['sources'], message: Message): Send | undefined {
  const sends = sources.get(message);
  return sends?.length === 1 ? sends[0] : undefined;
}

/** Matches polled messages with sends. A poll counts even if its own transaction aborted. */
function findSources(
  transactions: readonly Transaction[],
  anomalies: Anomalies,
): Pick<Log, 'sources' | 'retyped'> {
  const retyped = new Set<Message>();
  const groups = groupSends(transactions);
  const sources = new Map<Message, readonly Send[]>();
  for (const reader of transactions) {
    for (const message of listPolledMessages(reader)) {
      const observation: Observation = { message, event: reader.event, verb: 'polled' };
      const group = groups.get(identify(message));
      const candidates = group === undefined ? [] : listCandidates(group, message);
      sources.set(message, candidates);
      if (candidates.length > 1) {
        const reason = 'which was sent more than once, so that its transaction is not known';
        anomalies.report('ambiguous', observation, reason);
      } else if (group === undefined) {
        const value = swapNumberAndText(message.value);
        const [twin] =
          (value === undefined ? undefined : groups.get(identify({ ...message, value })))?.all ??
          [];
        if (value === undefined || twin === undefined) {
          anomalies.report('unexpected', observation, 'which was never sent');
          continue;
        }
        retyped.add(twin.message);
        const reason = `which was never sent, but ${formatWithType(value)} was; check how the client encodes values`;
        anomalies.report('unexpected', { ...observation, related: [twin.writer.event] }, reason);
      } else if (candidates.length === 0) {
        const related = group.all.slice(0, 1).map(({ writer }) => writer.event);
        anomalies.report('unexpected', { ...observation, related }, 'whose send failed');
      }
    }
  }
  return { sources, retyped };
}

function listCandidates({ all, placed, unplaced }: SendGroup, { offset }: Message): Send[] {
  if (offset === null) return all.filter(({ writer }) => writer.outcome !== 'fail');
  const exact = placed.get(offset);
  if (exact !== undefined) return [exact];
  if (unplaced.length > 0) return unplaced;
  // Every send is known to be elsewhere, so any one of them shows the conflict.
  const [first] = placed.values();
  return first === undefined ? [] : [first];
}

function groupSends(transactions: readonly Transaction[]): ReadonlyMap<string, SendGroup> {
  const groups = new Map<string, SendGroup>();
  for (const writer of transactions) {
    for (const message of writer.sends) {
      const id = identify(message);
      const group: SendGroup = groups.get(id) ?? { all: [], placed: new Map(), unplaced: [] };
      groups.set(id, group);
      const send = { message, writer };
      group.all.push(send);
      if (writer.outcome === 'ok' && message.offset !== null)
        group.placed.set(message.offset, send);
      else if (writer.outcome !== 'fail') group.unplaced.push(send);
    }
  }
  return groups;
}

function findCommits(
  transactions: readonly Transaction[],
  sources: Log['sources'],
): Log['commits'] {
  const commits = new Map<Transaction, OpEvent>();
  for (const each of transactions) if (each.outcome === 'ok') commits.set(each, each.event);
  for (const reader of transactions) {
    for (const message of listPolledMessages(reader)) {
      const writer = findOnlySource(sources, message)?.writer;
      if (writer?.outcome !== 'info') continue;
      const earliest = commits.get(writer)?.index ?? Infinity;
      if (reader.event.index < earliest) commits.set(writer, reader.event);
    }
  }
  return commits;
}

/** Maps each offset to the next one. Offsets can be arbitrarily far apart. */
function linkOffsets(offsets: Iterable<ExactNumber>): ReadonlyMap<ExactNumber, ExactNumber> {
  const sorted = [-Infinity, ...[...offsets].sort(compareExact)];
  return new Map(sorted.map((offset, at) => [offset, sorted[at + 1] ?? Infinity]));
}

function identify({ key, value }: Message): string {
  return JSON.stringify([key, valueKey(value)]);
}
