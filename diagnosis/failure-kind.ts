import type { Evidence } from '../core/verdict/evidence.ts';
import { isObject } from '../core/json.ts';
import { type Verdict, findDecidingPart } from '../core/verdict/verdict.ts';
import { dropTimestamp } from '../core/cluster/log-line.ts';
import { tryParseExactJson } from '../core/exact-json.ts';
import { getVerdictEvidence, listCounterexamples } from './evidence/derive-evidence.ts';

/** What all failures of one kind have in common, regardless of values, nodes and times. */
export interface FailureKind {
  /** The checker that found it, or `invariants`. */
  readonly checker: string;
  /**
   * The same for every failure with one cause, such as `linearizable cas-register`. Campaigns,
   * replays and shrinking all take it for "the same failure".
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
  const deciding = findDecidingPart(verdict);
  if (deciding === null) return null;
  const { checker } = deciding;
  const evidence = getVerdictEvidence(deciding);
  const [quoted] = listCounterexamples(deciding);
  const endsNs = listEndsNs(evidence);
  return {
    checker,
    signature: evidence.cause ?? formatSignature(deciding, evidence),
    summary: quoted?.summary ?? deciding.summary,
    atNs: endsNs.length === 0 ? null : Math.min(...endsNs),
  };
}

/** Returns the signature of an invalid verdict, or null for another. */
export function getFailureSignature(verdict: Verdict): string | null {
  return classifyFailure(verdict)?.signature ?? null;
}

function formatSignature({ checker, summary }: Verdict, evidence: Evidence): string {
  switch (evidence.kind) {
    case 'counterexamples':
      return `${checker} ${evidence.model}`;
    case 'cycles':
    case 'examples':
      return `${checker}: ${evidence.worstKind ?? classifyReason(summary)}`;
    case 'invariants':
      return `${checker}: ${evidence.violations[0]?.invariant}`;
    case 'script':
    case 'custom':
      return `${checker}: ${evidence.rule ?? nameRule(summary)}`;
    case 'statement':
      return `${checker}: ${classifyReason(evidence.wording ?? summary)}`;
    // Only results that were stored before findings were judged have these without a cause.
    case 'crashes':
    case 'exceptions':
    case 'reports':
      return `${checker}: ${classifyReason(summary)}`;
  }
}

/** Any word of a user's sentence may tell two rules apart, and a bug that is listed twice is safer than a hidden one. */
function nameRule(summary: string): string {
  return maskNumbersAndNodes(summary).replaceAll(/#(?:,? ?#)+/gu, '#');
}

/** Lists when the failures of the worst kind were complete, as far as the evidence says. */
function listEndsNs(evidence: Evidence): number[] {
  if (evidence.kind === 'invariants')
    return evidence.violations.slice(0, 1).map(({ timeNs }) => timeNs);
  if (evidence.kind === 'counterexamples')
    return evidence.failures.map(({ window }) => window.toNs);
  if (evidence.kind !== 'cycles') return [];
  return evidence.cycles
    .filter(({ anomaly }) => anomaly === evidence.worstKind)
    .map(({ transactions }) =>
      Math.max(...transactions.map(({ callNs, returnNs }) => returnNs ?? callNs)),
    );
}

/** Whether a verdict is in the words of a custom checker. */
export function isCustom(verdict: Verdict): boolean {
  return getVerdictEvidence(verdict).kind === 'custom';
}

const maxLength = 240;

/** Reduces one of dtest's own sentences to its kind. Its parentheses hold only details. */
export function classifyReason(text: string): string {
  let depth = 0;
  const outside = maskQuotes(text)
    .split(/( ?\(|\))/u)
    .filter((part) => {
      if (part.endsWith('(')) depth++;
      const isOutside = depth === 0;
      if (part === ')' && !isOutside) depth--;
      return isOutside;
    });
  return maskValues(outside.join(''));
}

/** Reduces a line of a node's log to its kind. A structured logger puts the message in quotes. */
export function classifyLogLine(whole: string): string {
  const line = extractMessage(whole) ?? dropTimestamp(whole);
  const withoutIds = line
    // Two plain words around a slash, as in `input/output`, are no path.
    .replaceAll(/\S+/gu, (word) =>
      /^[a-z]+\/[a-z]+$/iu.test(word) ? word : word.replace(/^.*\/(?=[\w.-])/u, ''),
    )
    .replaceAll(/\b(?:0x)?(?=[a-f]*\d)[\da-f]{6,}\b/giu, '0')
    .replaceAll(/(?<=[a-z])(?<!\bn)\d+/giu, '');
  const isStructured = /"[:=]|[:=]"/u.test(line);
  // What precedes the first word is a timestamp.
  return maskValues(isStructured ? withoutIds : maskQuotes(withoutIds)).replace(
    /^[#\s:.,TZ-]*\s/u,
    '',
  );
}

/** Returns the message and the error of a line in JSON, without its time, caller and stack. */
function extractMessage(line: string): string | undefined {
  if (!line.startsWith('{')) return undefined;
  // If the line is truncated, drop its last field, which is usually the stack.
  const record =
    tryParseExactJson(line) ?? tryParseExactJson(`${line.slice(0, line.lastIndexOf(',"'))}}`);
  if (!isObject(record)) return undefined;
  const { msg, message = msg, error } = record;
  if (typeof message !== 'string') return undefined;
  return typeof error === 'string' ? `${message}: ${error}` : message;
}

/** Reduces the stack trace of a JavaScript exception to its message and its innermost function. */
export function classifyException(stack: string): string {
  const [first = stack] = stack.split('\n');
  const [, where = ''] = /\n\s+at (?:async )?([^\n(]*?) ?\(?[^\n(]*\)?(?:\n|$)/u.exec(stack) ?? [];
  return `${maskValues(maskQuotes(first))}${where === '' ? '' : `, in ${where}`}`;
}

/** A quoted word is a name, such as that of a fault. */
function maskQuotes(text: string): string {
  return text.replaceAll(/"(?:[^"\\]|\\.)*"/gu, (quote) =>
    /^"[a-z-]{4,}"$/u.test(quote) ? quote : '…',
  );
}

/** Removes values, keys, nodes, processes and times, which differ between failures of one kind. */
function maskValues(text: string): string {
  const plain = maskNumbersAndNodes(text.replaceAll(/\[[^\]]*\]/gu, '…'));
  return plain.length > maxLength ? `${plain.slice(0, maxLength)}…` : plain;
}

function maskNumbersAndNodes(text: string): string {
  return text
    .replaceAll(/\bn\d+\b/gu, 'a node')
    .replaceAll(/-?\b\d[\d,]*(?:\.\d+)?(?:e[+-]?\d+)?/gu, '#')
    .replaceAll(/a node(?:(?:, | and )a node)+/gu, 'nodes')
    .replaceAll(/\s+/gu, ' ');
}

/** Returns the first of the reasons that are alike most often, or undefined if there is none. */
export function findCommonestReason(reasons: readonly string[]): string | undefined {
  const groups = [...Map.groupBy(reasons, (reason) => classifyReason(reason)).values()];
  return groups.sort((one, other) => other.length - one.length)[0]?.[0];
}
