import type {
  EvidenceDependency,
  EvidenceTransaction,
  TransactionCycle,
} from '../../core/verdict/evidence.ts';
import { classifyCycle } from './anomaly.ts';
import type { Cycle } from './path-finder.ts';
import { type Transactions, never, outcome } from './transaction.ts';

/**
 * Describes a checker's transactions and the reasons for their data dependencies (Elle's
 * explainer).
 */
export interface Explainer {
  /** Formats a transaction's operations: `append x 3, read y [1, 2]`. */
  readonly label: (transaction: number) => string;
  /** Explains a data dependency: `T1 appended 3 to x, and T2 read it`. */
  readonly why: (link: Link) => string;
}

/** A dependency of one transaction on another, with their names. */
export interface Link {
  readonly from: number;
  readonly to: number;
  readonly names: readonly [string, string];
  readonly kind: 'ww' | 'wr' | 'rw';
}

/** A summary lists at most this many reasons. `dependencies` has all of them. */
const maxReasons = 6;

/**
 * Builds the evidence for a cycle: its transactions, their operations, and why each precedes the
 * next.
 */
export function cycleEvidence(
  transactions: Transactions,
  explainer: Explainer,
  { cycle, anomaly = classifyCycle(cycle) }: { readonly cycle: Cycle; readonly anomaly?: string },
): TransactionCycle {
  return {
    anomaly,
    summary: describeCycle(transactions, explainer, cycle),
    transactions: cycle.map(({ transaction }, at) => ({
      name: nameAt(cycle, at),
      ...transactionEvidence(transactions, transaction),
      label: explainer.label(transaction),
    })),
    dependencies: cycle.map((_, at) => dependencyAt(transactions, explainer, cycle, at)),
  };
}

/** Explains a cycle in one sentence without a full stop. */
export function describeCycle(
  transactions: Transactions,
  explainer: Explainer,
  cycle: Cycle,
): string {
  const shown = cycle.slice(0, maxReasons);
  const reasons = shown.map((_, at) => dependencyAt(transactions, explainer, cycle, at).why);
  const more = cycle.length - reasons.length;
  return `${reasons.join('; ')}${more > 0 ? `; and ${more} more such steps` : ''}: ${describeConclusion(cycle)}`;
}

const nameAt = ({ length }: Cycle, at: number): string => `T${(at % length) + 1}`;

function dependencyAt(
  transactions: Transactions,
  explainer: Explainer,
  cycle: Cycle,
  at: number,
): EvidenceDependency {
  const from = cycle[at]?.transaction ?? 0;
  const to = cycle[(at + 1) % cycle.length]?.transaction ?? 0;
  const kind = cycle[at]?.kind ?? 'ww';
  const names = [nameAt(cycle, at), nameAt(cycle, at + 1)] as const;
  if (kind === 'process') return { kind, why: explainProcessEdge(transactions, from, names) };
  if (kind === 'realtime')
    return { kind, why: explainRealTimeEdge(transactions, [from, to], names) };
  return { kind, why: explainer.why({ from, to, names, kind }) };
}

function describeConclusion(cycle: Cycle): string {
  const last = nameAt(cycle, cycle.length - 1);
  if (cycle.length <= 2) return `so T1 comes before ${last}, and ${last} before T1`;
  return `so each comes before the next, and ${last} before T1`;
}

/**
 * Returns the process, node, outcome and call and return times of the transaction at index `at`,
 * for display in a counterexample.
 */
export function transactionEvidence(
  transactions: Transactions,
  at: number,
): Omit<EvidenceTransaction, 'name' | 'label'> {
  const how = transactions.outcome[at];
  return {
    process: transactions.process[at] ?? 0,
    node: transactions.nodeOf(at),
    phase: how === outcome.ok ? 'ok' : how === outcome.fail ? 'fail' : 'info',
    callNs: transactions.callNs[at] ?? 0,
    returnNs: transactions.returnAt[at] === never ? null : (transactions.returnNs[at] ?? 0),
  };
}

/**
 * Formats a time as seconds since the start, or as an event index if the history has no usable
 * times.
 */
export function formatTime({ timed }: Transactions, timeNs: number): string {
  return timed ? `${(timeNs / 1e9).toFixed(3)} s` : `event ${timeNs}`;
}

/** Formats a transaction: `the transaction of process 3 at 0.120 s`. */
export function describeTransaction(transactions: Transactions, at: number): string {
  const moment = formatTime(transactions, transactions.callNs[at] ?? 0);
  return `the transaction of process ${transactions.process[at] ?? 0} at ${moment}`;
}

function explainProcessEdge(
  { process }: Transactions,
  from: number,
  [one, other]: readonly [string, string],
): string {
  return `process ${process[from] ?? 0} did ${one} before ${other}`;
}

function explainRealTimeEdge(
  transactions: Transactions,
  [from, to]: readonly [number, number],
  [one, other]: readonly [string, string],
): string {
  const over = formatTime(transactions, transactions.returnNs[from] ?? 0);
  const began = formatTime(transactions, transactions.callNs[to] ?? 0);
  return `${one} ended at ${over}, before ${other} began at ${began}`;
}

/** The error of an explainer that cannot justify an edge of the dependency graph. */
export function missingReason(): Error {
  return new Error('expected a reason for a dependency, found none; this is a bug in dtest');
}
