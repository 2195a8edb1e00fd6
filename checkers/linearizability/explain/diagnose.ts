import type { AnomalyName } from '../../../core/verdict/anomaly.ts';
import { describeFault, overlapsSpan } from '../../../core/faults/fault-spans.ts';
import type { Json } from '../../../core/json.ts';
import { type Operation, findRespondingNode } from '../../../core/history/history.ts';
import { hasUsableTimes } from '../../event-times.ts';
import { defaultSettleMs, isPastDeadline } from '../../final-reads.ts';
import type { Model } from '../../models/model.ts';
import { type TimeFormatter, describePlace } from '../format.ts';
import { type Contradiction, missedWrite } from './contradiction.ts';
import {
  type KeyHistory,
  type KeyOperation,
  hasFailed,
  hasSucceeded,
  isFinalRead,
} from './key-history.ts';
import { findSeparatingFault } from './partitions.ts';
import {
  type Observation,
  type WriteTrace,
  findWriters,
  findsSameValue,
  traceWrite,
} from './trace-write.ts';

/** The name of a violation, with the operations that justify the name. */
interface Diagnosis {
  readonly anomaly: AnomalyName;
  /** A more specific name for the sentence. */
  readonly title?: string;
  /** A clause that says why the name applies. */
  readonly proof: string;
  readonly related: readonly RelatedOperation[];
}

export interface RelatedOperation {
  readonly operation: KeyOperation;
  /** Its role in a few words, such as `returns the missed write`. */
  readonly note: string;
}

interface Case {
  readonly history: KeyHistory;
  readonly culprit: KeyOperation;
  /** Describes an operation with its node, such as `write 5 on n2`. */
  readonly name: (operation: KeyOperation) => string;
  /** Describes the time at which an operation ended. */
  readonly end: (operation: KeyOperation) => string;
}

/** The case of a missed write. */
interface MissCase extends Case, Omit<WriteTrace, 'observe'> {
  /** The successful operations that ended after the write began, in order of invocation. */
  readonly observed: readonly Observed[];
}

type Observed = Observation & { readonly operation: KeyOperation };

/**
 * Names a contradiction from the whole history of its key, if that shows which anomaly it is. A
 * missed write is a split brain, a repeated write, a lost write or a stale read.
 */
export function diagnose(
  { violation, unwritten }: Contradiction,
  {
    model,
    times,
    history,
    culprit,
  }: Pick<Case, 'history' | 'culprit'> & { model: Model; times: TimeFormatter },
  witness: KeyOperation | undefined,
): Diagnosis | null {
  const known: Case = {
    history,
    culprit,
    name: ({ operation, record }) =>
      `${model.describeOperation({ ...operation, phase: 'ok' })} ${describePlace(record)}`,
    end: ({ record }) => times.at(record.complete ?? record.invoke),
  };
  if (unwritten !== undefined) return diagnoseUnwritten(known, unwritten);
  if (violation !== missedWrite || witness === undefined) return null;
  const trace = traceWrite(history.operations, { culprit, witness, init: model.init });
  if (trace === null) return null;
  const observed = history.operations
    .filter((each) => hasSucceeded(each) && each.returnedAt > trace.write.calledAt)
    .map((operation) => ({ ...trace.observe(operation), operation }));
  const miss = { ...known, ...trace, observed };
  return (
    findSplitBrain(miss) ??
    findRepeatedWrite(miss) ??
    findLostWrite(miss) ??
    findStaleRead(miss) ??
    findOpenWrite(miss)
  );
}

/**
 * Diagnoses a value that no write could have provided: a read from the future if its only write
 * began later, and a dirty read if all of its writes failed.
 */
function diagnoseUnwritten({ history, culprit, name, end }: Case, value: Json): Diagnosis | null {
  const all = findWriters(history.operations, value);
  const writers = all.filter(({ calledAt }) => calledAt < culprit.returnedAt);
  const [later, another] = all;
  if (writers.length === 0 && later !== undefined && another === undefined) {
    return {
      anomaly: 'read from the future',
      proof: `that value comes only from ${name(later)}, which began later`,
      related: [{ operation: later, note: 'began after its value was read' }],
    };
  }
  const write = writers.at(-1);
  if (write === undefined || !writers.every(hasFailed)) return null;
  return {
    anomaly: 'dirty read',
    proof: `that value comes only from ${name(write)}, which was reported as failed ${end(write)}`,
    related: [{ operation: write, note: 'reported as failed' }],
  };
}

/**
 * The value of a write that may have been retried came back after it was overwritten. The history
 * cannot tell a retry that was not deduplicated from the loss of the newer write.
 */
function findRepeatedWrite(miss: MissCase): Diagnosis | null {
  const { culprit, previous, observed, name } = miss;
  const sign = previous && findSignOfRetry(previous, miss);
  if (previous === undefined || sign === undefined) return null;
  const seen = observed.flatMap(({ kind, operation }) => (kind === 'present' ? operation : []));
  if (seen.some(({ calledAt }) => calledAt > culprit.returnedAt)) return null;
  const mayLag = mayLagExplainReturn(miss, seen);
  const claim =
    mayLag && miss.mayBeOverwritten === true
      ? 'may have taken effect twice'
      : 'had already taken effect once';
  return {
    anomaly: mayLag ? 'not linearizable' : 'duplicate',
    title: `${mayLag ? 'stale read, ' : ''}write applied twice or a later one lost`,
    proof: `the ${sign} ${name(previous)} ${claim}`,
    related: [{ operation: previous, note: 'its value came back after it was overwritten' }],
  };
}

/**
 * Whether replication lag can explain that the older value came back after the operations `seen` had
 * found the newer one. A node that lags still returns values in the order of their writes.
 */
function mayLagExplainReturn(
  { history, culprit, mayBeOverwritten }: MissCase,
  seen: readonly KeyOperation[],
): boolean {
  const isOnSameNode = (one: KeyOperation, other: KeyOperation): boolean =>
    findRespondingNode(one.record) === findRespondingNode(other.record);
  const precedes = (read: KeyOperation, next: KeyOperation): boolean =>
    read.isRead && isOnSameNode(read, next) && read.returnedAt < next.calledAt;
  if (culprit.isRead && !seen.some((newer) => precedes(newer, culprit))) return true;
  if (mayBeOverwritten !== true) return false;
  // The updates leave the order of the two writes open, so only a node's reads can show it.
  const olderReads = history.operations.filter((each) => findsSameValue(each, culprit));
  return !seen.some((newer) => newer.isRead && olderReads.some((older) => precedes(older, newer)));
}

/** A retry follows a timeout, which is far longer than a usual response. */
const minRetryNs = 50e6;
const minRetryFactor = 10;

/** Returns an adjective that says why the client or the system may have sent a write again. */
function findSignOfRetry(write: KeyOperation, miss: MissCase): string | undefined {
  const { history, culprit, write: newer } = miss;
  if (write.record.complete?.timedOutNs !== undefined) return 'timed-out';
  if (write.operation.phase === 'info') return 'indeterminate';
  // Such a fault may have lost the newer write, which is the simpler explanation.
  const hasFault = history.faults.some((fault) =>
    overlapsSpan(fault, newer.calledAt, culprit.returnedAt),
  );
  if (hasFault || write.view?.kind !== 'write') return undefined;
  const measureNs = ({ record: { invoke, complete = invoke } }: KeyOperation): number =>
    complete.timeNs - invoke.timeNs;
  const latenciesNs = history.operations
    .filter((each) => !each.isRead && hasSucceeded(each))
    .map(measureNs)
    .sort((one, other) => one - other);
  const medianNs = latenciesNs[(latenciesNs.length - 1) >> 1] ?? Infinity;
  return measureNs(write) > Math.max(minRetryNs, minRetryFactor * medianNs) ? 'slow' : undefined;
}

/** A rival that shows the divergence itself comes first, because it needs no further operation. */
function listDivergences(observed: readonly Observed[]): Extract<Observed, { kind: 'diverged' }>[] {
  return observed
    .filter((each) => each.kind === 'diverged')
    .sort(
      (one, other) => Number(other.rival === other.operation) - Number(one.rival === one.operation),
    );
}

/** Two nodes that could not reach each other both acknowledged writes, and their states diverged. */
function findSplitBrain(miss: MissCase): Diagnosis | null {
  const { history, culprit, write, previous, observed, name } = miss;
  const conflicts = [
    ...(previous === undefined ? [] : [{ rival: previous, operation: culprit }]),
    ...listDivergences(observed),
  ];
  for (const { rival, operation } of conflicts) {
    if (write.isRead || !hasSucceeded(write) || !hasSucceeded(rival)) continue;
    const fault = findSeparatingFault(history, write, [rival, operation]);
    if (fault === undefined) continue;
    return {
      anomaly: 'split brain',
      proof: `${name(write)} and ${name(rival)} were both acknowledged during a partition between these nodes (${describeFault(fault.begin)})`,
      related: [
        { operation: write, note: 'conflicting write' },
        { operation: rival, note: 'conflicting write' },
        { operation, note: 'also misses the write' },
      ],
    };
  }
  return null;
}

/**
 * An acknowledged write is never returned again, and replication lag cannot be the reason: while no
 * fault was active, either another write had built on the state without it, or every node was read.
 */
function findLostWrite(miss: MissCase): Diagnosis | null {
  const { history, culprit, write, observed, name, end } = miss;
  if (!hasSucceeded(write) || miss.mayBeOverwritten === true) return null;
  const lastSeen = observed
    .filter(({ kind }) => kind === 'present')
    .reduce(
      (last, { operation }) => (operation.returnedAt > last.returnedAt ? operation : last),
      write,
    );
  const lastSeenAt = lastSeen.returnedAt;
  const hasReturned = lastSeen !== write && lastSeen.calledAt > culprit.returnedAt;
  // What later reads miss is then another write, and this miss was only a stale read.
  if (hasReturned && isOverwrittenAfter(lastSeen, history)) return null;
  const sighting = hasReturned ? [{ operation: lastSeen, note: 'last sees the write' }] : [];
  const isConclusive = ({ calledAt, record }: KeyOperation): boolean =>
    calledAt > lastSeenAt &&
    record.complete !== undefined &&
    !history.faults.some((fault) => overlapsSpan(fault, calledAt, record.complete?.index ?? 0));
  const acknowledged = [...(write.isRead ? [] : [{ operation: write, note: 'lost' }]), ...sighting];
  const missing = hasReturned ? `seen again ${end(lastSeen)}, but was missing` : 'still missing';
  const lastMiss = findLastMissOnEveryNode(miss, isConclusive);
  if (lastMiss !== undefined) {
    return {
      anomaly: 'lost write',
      proof: `the write was ${missing} ${end(lastMiss)}, in the last read through every node that served one`,
      related: [...acknowledged, { operation: lastMiss, note: 'also misses the write' }],
    };
  }
  const diverged = listDivergences(observed).find(({ operation }) => isConclusive(operation));
  if (diverged === undefined) return null;
  return {
    anomaly: 'lost write',
    proof: `${name(diverged.rival)} was applied without that write, which ${hasReturned ? `was last seen ${end(lastSeen)}` : 'never reappeared'}`,
    related: [
      ...acknowledged,
      { operation: diverged.rival, note: 'applied without the write' },
      { operation: diverged.operation, note: 'also misses the write' },
    ],
  };
}

function isOverwrittenAfter(sighting: KeyOperation, { operations }: KeyHistory): boolean {
  return operations.some(
    (each) =>
      each.view?.kind === 'write' && hasSucceeded(each) && each.calledAt > sighting.returnedAt,
  );
}

/** The last read of the key, if the last read on each node missed the write or was not served. */
function findLastMissOnEveryNode(
  { history, write, observed }: MissCase,
  isConclusive: (operation: KeyOperation) => boolean,
): KeyOperation | undefined {
  // Clients abandon a key while the run continues, so its last ordinary reads may only show a lag.
  const isTimed = hasUsableTimes(history.operations.map(({ record }) => record));
  const isLate = (read: Operation): boolean =>
    !isTimed || isPastDeadline(read.invoke, write.record.complete?.timeNs ?? 0, defaultSettleMs);
  const reads = history.operations
    .filter((each) => each.isRead && isConclusive(each))
    .filter(({ record }) => (history.hasFinalReads ? isFinalRead(record) : isLate(record)));
  const byNode = Map.groupBy(reads, ({ record }) => record.invoke.node);
  if (![...history.nodes].every((node) => byNode.has(node))) return undefined;
  // A single read cannot tell a lost write from a stale read, unless it is declared final.
  if (reads.length < 2 && !history.hasFinalReads) return undefined;
  const misses = new Set(
    observed
      .filter(({ kind }) => kind === 'absent' || kind === 'diverged')
      .map(({ operation }) => operation),
  );
  const last = [...byNode.values()].flatMap((own) => own.findLast(hasSucceeded) ?? []);
  if (!last.every((read) => misses.has(read))) return undefined;
  return reads.findLast(hasSucceeded);
}

/** The write still existed: another operation saw it during or after the read that missed it, or in the same round of final reads. */
function findStaleRead({ culprit, observed, name, end }: MissCase): Diagnosis | null {
  const isConcurrentOrLater = ({ returnedAt, record }: KeyOperation): boolean =>
    returnedAt > culprit.calledAt ||
    (record.invoke.stage === 'recovery' && culprit.record.invoke.stage === 'recovery');
  const seen = observed.find(
    ({ kind, operation }) => kind === 'present' && isConcurrentOrLater(operation),
  );
  if (!culprit.isRead || seen === undefined) return null;
  return {
    anomaly: 'stale read',
    proof: `${name(seen.operation)} saw that write ${end(seen.operation)}`,
    related: [{ operation: seen.operation, note: 'sees the write' }],
  };
}

/**
 * The older write was still open when the newer one began. A node that relays it twice then brings
 * its value back without any sign of a retry, so the history fits all three anomalies and proves none.
 */
function findOpenWrite({ previous, write, name }: MissCase): Diagnosis | null {
  if (previous?.view?.kind !== 'write' || previous.returnedAt < write.calledAt) return null;
  return {
    anomaly: 'not linearizable',
    title: 'stale read, lost write or duplicate',
    proof: `${name(previous)} was still open when ${name(write)} began, and may have taken effect twice`,
    related: [],
  };
}
