import {
  type Tally,
  createEventTimeFormatter,
  createTally,
  successOf,
  createVerdict,
} from '../../checkers/violations.ts';
import { valueKey, formatValue } from '../../checkers/models/value.ts';
import type { Checker } from '../../core/verdict/checker.ts';
import type { OpEvent } from '../../core/history/event.ts';
import { type Operation, operationsOf } from '../../core/history/history.ts';
import type { Json } from '../../core/json.ts';
import { type Offsets, type Pair, listPolledMessages } from './kafka-values.ts';

/** The known contents of one log. */
interface Log {
  readonly messages: Map<number, Json>;
  readonly offsets: Map<string | number, number>;
}

interface Analysis {
  readonly at: (event: OpEvent) => string;
  readonly logs: Map<string, Log>;
  readonly changed: Tally;
  readonly twice: Tally;
  readonly disordered: Tally;
  readonly skipped: Tally;
  readonly overcommitted: Tally;
}

/**
 * Checks logs to which clients send each message once. An offset always has the same message, and a
 * message one offset. A poll returns messages in offset order from the requested offset, and skips
 * no known message, which a consumer would then never see. Offsets may have gaps, and the newest
 * messages may be missing. No committed offset exceeds those that clients committed. Based on
 * Jepsen's `kafka` checker; takes O(n log n) time.
 */
export const kafkaChecker: Checker = {
  name: 'kafka',
  summary: 'every poll returned all messages from its offset on, in one order that never changed',
  isIrrevocable: () => true,
  check(history) {
    const operations = operationsOf(history);
    const analysis: Analysis = {
      at: createEventTimeFormatter(operations),
      logs: new Map(),
      changed: createTally(),
      twice: createTally(),
      disordered: createTally(),
      skipped: createTally(),
      overcommitted: createTally(),
    };
    const sent = learnMessages(analysis, operations);
    const polls = checkPolls(analysis, operations);
    checkCommitted(analysis, operations);
    const { changed, twice, disordered, skipped, overcommitted } = analysis;
    return createVerdict({
      checker: 'kafka',
      violations: { skipped, changed, twice, disordered, overcommitted },
      inconclusiveReasons: [
        ...(polls === 0 ? ['no poll returned a message'] : []),
        ...(polls > 0 && sent === 0 ? ['no send returned its offset as a number'] : []),
      ],
      validSummary: `${sent} messages kept their places in ${analysis.logs.size} logs, and ${polls} polls left out none`,
      details: { sent, polls },
    });
  },
};

function learnMessages(analysis: Analysis, operations: readonly Operation[]): number {
  let sent = 0;
  for (const operation of operations) {
    const event = successOf(operation);
    const { op, key, value } = operation.invoke;
    if (event === null) continue;
    if (op === 'send' && typeof event.value === 'number') {
      sent++;
      learn(analysis, event, String(key), [event.value, value]);
    }
    if (op !== 'poll') continue;
    for (const [log, pairs] of listPolledMessages(event.value)) {
      for (const pair of pairs) learn(analysis, event, log, pair);
    }
  }
  return sent;
}

function learn(analysis: Analysis, event: OpEvent, key: string, [offset, message]: Pair): void {
  const log: Log = analysis.logs.get(key) ?? { messages: new Map(), offsets: new Map() };
  analysis.logs.set(key, log);
  const there = log.messages.get(offset);
  const place = log.offsets.get(valueKey(message));
  if (there !== undefined && valueKey(there) !== valueKey(message)) {
    analysis.changed.add({
      severity: 0,
      message: `offset ${offset} of ${key} held ${formatValue(there)}, and ${formatValue(message)} at ${analysis.at(event)}`,
      events: [event],
      evidence: { key, offset, index: event.index },
    });
  } else if (place !== undefined && place !== offset) {
    analysis.twice.add({
      severity: 0,
      message: `message ${formatValue(message)}, sent once to ${key}, stands at offsets ${place} and ${offset}`,
      events: [event],
      evidence: { key, offsets: [place, offset], index: event.index },
    });
  }
  log.messages.set(offset, there ?? message);
  log.offsets.set(valueKey(message), place ?? offset);
}

function checkPolls(analysis: Analysis, operations: readonly Operation[]): number {
  const known = new Map(
    [...analysis.logs].map(([key, { messages }]) => [
      key,
      [...messages.keys()].sort((one, other) => one - other),
    ]),
  );
  let polls = 0;
  for (const operation of operations) {
    const event = successOf(operation);
    if (event?.op !== 'poll') continue;
    const asked = operation.invoke.value as Offsets;
    const answers = listPolledMessages(event.value).filter(([, pairs]) => pairs.length > 0);
    if (answers.length > 0) polls++;
    for (const [key, pairs] of answers) {
      const offsets = pairs.map(([offset]) => offset);
      checkPoll(analysis, { event, key, offsets, from: asked[key] ?? 0 }, known.get(key) ?? []);
    }
  }
  return polls;
}

interface Poll {
  readonly event: OpEvent;
  readonly key: string;
  readonly from: number;
  readonly offsets: readonly number[];
}

function checkPoll(analysis: Analysis, poll: Poll, known: readonly number[]): void {
  const { event, key, from, offsets } = poll;
  const about = `process ${event.process} asked for ${key} from offset ${from} at ${analysis.at(event)}`;
  if (offsets.some((offset, at) => offset < (at === 0 ? from : (offsets[at - 1] ?? 0) + 1))) {
    analysis.disordered.add({
      severity: 0,
      message: `${about} and got offsets ${formatValue(offsets)}`,
      events: [event],
      evidence: { key, index: event.index },
    });
    return;
  }
  const last = offsets.at(-1) ?? from;
  const [first, end] = [lowerBound(known, from), lowerBound(known, last)];
  // Every returned offset is known, so equal counts mean that none was skipped.
  if (end - first + 1 === offsets.length) return;
  const returned = new Set(offsets);
  const missing = known.slice(first, end).filter((offset) => !returned.has(offset));
  analysis.skipped.add({
    severity: missing.length,
    message: `${about} and got messages up to offset ${last}, but not ${missing.slice(0, 5).join(', ')}, where there is one`,
    events: [event],
    evidence: { key, missing: missing.slice(0, 16), index: event.index },
  });
}

/** Returns the index of the first offset that is not below `offset`, by binary search. */
function lowerBound(sorted: readonly number[], offset: number): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] ?? Infinity) < offset) low = middle + 1;
    else high = middle;
  }
  return low;
}

function checkCommitted(analysis: Analysis, operations: readonly Operation[]): void {
  const most = new Map<string, number>();
  for (const { invoke } of operations) {
    if (invoke.op !== 'commit_offsets') continue;
    for (const [key, offset] of Object.entries(invoke.value as Offsets)) {
      most.set(key, Math.max(offset, most.get(key) ?? -1));
    }
  }
  for (const operation of operations) {
    const event = successOf(operation);
    if (event?.op !== 'list_committed_offsets') continue;
    for (const [key, offset] of Object.entries((event.value ?? {}) as Offsets)) {
      const limit = most.get(key) ?? -1;
      // Some programs report 0 if nothing is committed, which loses nothing.
      if (typeof offset !== 'number' || offset <= Math.max(0, limit)) continue;
      analysis.overcommitted.add({
        severity: offset - limit,
        message: `offset ${offset} of ${key} was told as committed at ${analysis.at(event)}, but clients committed ${limit < 0 ? 'none' : `no more than ${limit}`}`,
        events: [event],
        evidence: { key, offset, limit, index: event.index },
      });
    }
  }
}
