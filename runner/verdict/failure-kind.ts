import type { Anomaly } from '../../checkers/transactions/anomaly.ts';
import { type Level, findRuledOutLevels } from '../../checkers/transactions/levels.ts';
import type { LinearizabilityFailure, TransactionCycle } from '../../core/evidence.ts';
import { findFirstCountedKind, omitGuarantees } from '../../core/old-verdicts.ts';
import type { InvariantViolation } from '../../core/invariant.ts';
import type { JsonObject } from '../../core/json.ts';
import { type Verdict, findDecidingPart } from '../../core/verdict.ts';

/** What all failures of one kind have in common, regardless of values, nodes and times. */
export interface FailureKind {
  /** The checker that found it, or `invariants`. */
  readonly checker: string;
  /**
   * A description that is the same for every failure of the kind: `linearizable cas-register: read
   * missed an earlier write`.
   */
  readonly signature: string;
  /** One failure of this kind in a sentence, with values, nodes and times. */
  readonly summary: string;
  /**
   * When the first failure of this kind was complete, on the run's clock; null if that is unknown.
   */
  readonly atNs: number | null;
}

/**
 * Classifies the failure that an invalid verdict reports, or returns null for other verdicts. The
 * `signature`, a key for grouping equal failures, omits the anomaly's name, because the same bug
 * shows as a stale read or as a lost write depending on the operations that happen to follow.
 */
export function classifyFailure(verdict: Verdict): FailureKind | null {
  const part = findDecidingPart(verdict);
  if (part === null) return null;
  const deciding = omitGuarantees(part);
  const { checker } = deciding;
  const { what, atNs, summary = deciding.summary } = classifyEvidence(deciding);
  return { checker, signature: `${checker}${what}`, summary, atNs };
}

interface Classification {
  /** The part of the signature after the checker's name. */
  readonly what: string;
  readonly atNs: number | null;
  /** Present if the verdict's own sentence is about another failure. */
  readonly summary?: string;
}

/** Each reader handles one form of evidence, and returns null for others. */
function classifyEvidence(verdict: Verdict): Classification {
  for (const reader of [findInvariantViolation, violationIn, anomalyIn, findingIn]) {
    const found = reader(verdict, verdict.details ?? {});
    if (found !== null) return found;
  }
  return { what: `: ${classifyReason(verdict.summary)}`, atNs: null };
}

function findInvariantViolation(_: Verdict, { breaches }: JsonObject): Classification | null {
  const [first] = listOf(breaches) as readonly InvariantViolation[];
  return first === undefined ? null : { what: `: ${first.invariant}`, atNs: first.timeNs };
}

function violationIn(_: Verdict, { failures }: JsonObject): Classification | null {
  const all = listOf(failures) as readonly LinearizabilityFailure[];
  const [first] = all;
  if (first === undefined) return null;
  const culprit = first.operations[first.stuck.at(-1) ?? -1]?.op ?? 'an operation';
  const { model, violation = 'cannot be linearized', summary } = first;
  const atNs = Math.min(...all.map(({ window }) => window.toNs));
  return { what: ` ${model}: ${culprit} ${violation}`, atNs, summary };
}

/** The anomalies of transactions are listed worst first. The level may allow some of them. */
function anomalyIn(_: Verdict, details: JsonObject): Classification | null {
  const { cycles, anomalies, consistency } = details;
  if (typeof consistency !== 'string' || cycles === undefined) return null;
  const anomaly = (Object.keys(anomalies ?? {}) as Anomaly[]).find((each) =>
    findRuledOutLevels([each]).has(consistency as Level),
  );
  if (anomaly === undefined) return null;
  const drawn = listOf(cycles) as readonly TransactionCycle[];
  const own = drawn.filter((cycle) => cycle.anomaly === anomaly);
  const ends = own.map(({ transactions }) =>
    Math.max(...transactions.map(({ callNs, returnNs }) => returnNs ?? callNs)),
  );
  return { what: `: ${anomaly}`, atNs: ends.length === 0 ? null : Math.min(...ends) };
}

/** A checker that counts findings by kind names the worst. In older runs, only its summary does. */
function findingIn(verdict: Verdict, details: JsonObject): Classification | null {
  const worst =
    typeof details.worstKind === 'string' ? details.worstKind : findFirstCountedKind(verdict);
  return worst === undefined || details[worst] === undefined
    ? null
    : { what: `: ${worst}`, atNs: null };
}

function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

const maxLength = 240;

/** Removes values, keys, nodes, processes and times, which differ between failures of one kind. */
export function classifyReason(text: string): string {
  const plain = text
    .replaceAll(/"(?:[^"\\]|\\.)*"/gu, '…')
    .replaceAll(/\[[^\]]*\]/gu, '…')
    .replaceAll(/\bn\d+\b/gu, 'a node')
    .replaceAll(/-?\b\d[\d,]*(?:\.\d+)?(?:e[+-]?\d+)?/gu, '#')
    .replaceAll(/a node(?:(?:, | and )a node)+/gu, 'nodes')
    .replaceAll(/\s+/gu, ' ');
  return plain.length > maxLength ? `${plain.slice(0, maxLength)}…` : plain;
}
