// Each client moves forward through a log, both as a producer and as a consumer.
import { type ExactNumber, compareExact } from '../../core/exact-json.ts';
import type { OpEvent } from '../../core/history/event.ts';
import { type Anomalies, type AnomalyKind, type Observation, seekAdvice } from './anomalies.ts';
import type { Log } from './log.ts';
import { type Transaction, parseAssignment } from './transactions.ts';

/** The last message of a key that a client sent or polled. */
interface Position {
  readonly offset: ExactNumber;
  readonly event: OpEvent;
  /** Whether an `assign` followed, which may seek to the beginning without the history showing it. */
  readonly mayRestart?: boolean;
  /** How far an aborted transaction had polled, if the consumer should have moved back from there. */
  readonly abortedAt?: Position;
}

/** By key. A key is absent if the position is unknown. */
type Positions = Map<string, Position>;

/** Jepsen's `nonmonotonic-send` and `int-nonmonotonic-send`. */
export function checkProducers(
  transactions: readonly Transaction[],
  log: Log,
  anomalies: Anomalies,
): void {
  for (const own of groupByProcess(transactions)) {
    const acknowledged: Positions = new Map();
    for (const { sends, event, outcome } of own.filter((each) => log.commits.has(each))) {
      // A send that timed out may arrive after the client's later sends.
      const positions: Positions = outcome === 'ok' ? acknowledged : new Map();
      for (const message of sends) {
        const offset = log.offsetOf(message);
        if (offset === null) continue;
        const last = positions.get(message.key) ?? acknowledged.get(message.key);
        positions.set(message.key, { offset, event });
        if (last === undefined || compareExact(offset, last.offset) >= 0) continue;
        anomalies.report(
          'reordered',
          { message: { ...message, offset }, event, verb: 'sent', related: [last.event] },
          `after its previous send got offset ${last.offset}: a non-monotonic send`,
        );
      }
    }
  }
}

/**
 * Jepsen's `nonmonotonic-poll` and `poll-skip`, within one transaction and between transactions.
 * Each poll continues at the consumer's position, whatever the outcome of its transaction. After an
 * abort, the client must seek back, so that the messages are processed again.
 */
export function checkConsumers(
  transactions: readonly Transaction[],
  log: Log,
  anomalies: Anomalies,
): void {
  const hasSubscribers = transactions.some(({ invoke }) => invoke.op === 'subscribe');
  for (const own of groupByProcess(transactions)) {
    let committed: Positions = new Map();
    let isSubscriber = hasSubscribers;
    for (const transaction of own) {
      const { invoke, outcome, polls } = transaction;
      const keys = parseAssignment(transaction);
      if (keys !== null && outcome !== 'fail') {
        isSubscriber = invoke.op === 'subscribe' || (isSubscriber && outcome === 'info');
        committed = reassign(committed, keys);
      }
      if (isSubscriber || invoke.op === 'crash') committed.clear();
      if (polls.length === 0) continue;
      const positions = outcome === 'fail' ? new Map(committed) : committed;
      checkPolls({ transaction, positions, isSubscriber }, log, anomalies);
      if (outcome === 'fail') recordAbort(committed, positions);
      // A subscriber can be rebalanced, and an indeterminate transaction may or may not have aborted.
      if (isSubscriber || outcome === 'info') committed.clear();
    }
  }
}

function recordAbort(committed: Positions, aborted: Positions): void {
  for (const [key, position] of committed) {
    const abortedAt = aborted.get(key);
    if (abortedAt !== undefined && abortedAt !== position)
      committed.set(key, { ...position, abortedAt });
  }
}

/** A consumer keeps its positions in the keys that remain assigned to it. */
function reassign(positions: Positions, keys: ReadonlySet<string>): Positions {
  const kept = [...positions].filter(([key]) => keys.has(key));
  return new Map(kept.map(([key, position]) => [key, { ...position, mayRestart: true }]));
}

interface Polling {
  readonly transaction: Transaction;
  /** The polls advance them. */
  readonly positions: Positions;
  readonly isSubscriber: boolean;
}

function checkPolls(polling: Polling, log: Log, anomalies: Anomalies): void {
  const { transaction, positions, isSubscriber } = polling;
  const { event, polls } = transaction;
  for (const messages of polls) {
    if (messages === null) positions.clear();
    const polledKeys = new Set<string>();
    for (const message of messages ?? []) {
      const { key } = message;
      const mayBeRebalanced = isSubscriber && !polledKeys.has(key);
      polledKeys.add(key);
      const last = positions.get(key);
      const offset = log.offsetOf(message);
      if (offset === null) positions.delete(key);
      else positions.set(key, { offset, event });
      if (last === undefined || offset === null) continue;
      const jump = describeJump(log, { key, last, offset });
      if (jump === null) continue;
      const related = [last.event, ...(jump.abort === undefined ? [] : [jump.abort])];
      const skipped =
        jump.kind === 'skipped'
          ? log.findSighting(key, log.nextOffset(key, last.offset))
          : undefined;
      const premises = skipped === undefined ? [] : [skipped];
      const observation: Observation = { message, event, verb: 'polled', related, premises };
      anomalies.report(mayBeRebalanced ? 'rebalanced' : jump.kind, observation, jump.reason);
    }
  }
}

interface Move {
  readonly key: string;
  readonly last: Position;
  readonly offset: ExactNumber;
}

interface Jump {
  readonly kind: AnomalyKind;
  readonly reason: string;
  /** The abort after which the consumer kept its position. */
  readonly abort?: OpEvent;
}

/** Returns null if the offset is the one that the consumer should receive next. */
function describeJump(log: Log, { key, last, offset }: Move): Jump | null {
  const next = log.nextOffset(key, last.offset);
  const isRestart = last.mayRestart === true && offset === log.nextOffset(key, -Infinity);
  if (offset === next || isRestart) return null;
  const { abortedAt } = last;
  if (
    abortedAt !== undefined &&
    offset === log.nextOffset(key, abortedAt.offset) &&
    compareExact(offset, next) > 0
  ) {
    const reason = `after offset ${last.offset}, skipping offset ${next}, which it had polled in an aborted transaction; ${seekAdvice}`;
    return { kind: 'skipped', reason, abort: abortedAt.event };
  }
  return compareExact(offset, last.offset) <= 0
    ? { kind: 'backwards', reason: `after offset ${last.offset}: a non-monotonic poll` }
    : { kind: 'skipped', reason: `after offset ${last.offset}, skipping offset ${next}` };
}

function groupByProcess(transactions: readonly Transaction[]): Iterable<Transaction[]> {
  return Map.groupBy(transactions, ({ invoke }) => invoke.process).values();
}
