import type { LinearizabilityFailure, TransactionCycle } from '../../core/evidence.ts';
import type { InvariantViolation } from '../../core/invariant.ts';
import type { JsonObject } from '../../core/json.ts';
import { type Verdict, findDecidingPart } from '../../core/verdict.ts';
import { collectEvidence } from './evidence.ts';
import { isList, isObject } from './json.ts';
import { parseThrown } from './thrown.ts';

/** The piece of evidence that the headline of an invalid verdict quotes. */
export type SelectedEvidence = {
  /** The part of the verdict that it comes from. */
  readonly part: Verdict;
  readonly anomaly: string;
  readonly summary: string;
} & (
  | { readonly kind: 'failure'; readonly failure: LinearizabilityFailure }
  | { readonly kind: 'cycle'; readonly cycle: TransactionCycle }
  | { readonly kind: 'invariant'; readonly brokenInvariant: InvariantViolation }
  | { readonly kind: 'finding'; readonly example: JsonObject }
  /** The part has only its summary, and possibly `details.witness` with a node and a time. */
  | { readonly kind: 'other' }
);

/**
 * Selects the violation that all reports describe. It is the one that the verdict's summary quotes,
 * so the two agree for every checker and for runs saved by earlier versions. Returns null if the
 * verdict is not invalid.
 */
export function selectEvidence(verdict: Verdict): SelectedEvidence | null {
  const part = findDecidingPart(verdict);
  if (part === null) return null;
  const { failures = [], cycles = [], invariantViolations = [] } = collectEvidence(part)[0] ?? {};
  const isQuoted = ({ summary }: { readonly summary: string }): boolean =>
    part.summary.includes(summary);
  const { summary } = part;

  const brokenInvariant = invariantViolations.find(isQuoted);
  if (brokenInvariant !== undefined) {
    return { kind: 'invariant', part, anomaly: 'invariant violation', summary, brokenInvariant };
  }
  const failure = failures.find(isQuoted);
  if (failure !== undefined) {
    const unnamed =
      part.checker === 'sequential' ? 'not sequentially consistent' : 'not linearizable';
    const anomaly = failure.anomaly ?? unnamed;
    return { kind: 'failure', part, anomaly, summary: failure.summary, failure };
  }
  const finding = findQuotedFinding(part);
  const cycle = cycles.find(isQuoted);
  if (cycle !== undefined) {
    const anomaly = finding?.anomaly ?? cycle.anomaly;
    return { kind: 'cycle', part, anomaly, summary: cycle.summary, cycle };
  }
  if (finding !== undefined) return { kind: 'finding', part, ...finding };
  return { kind: 'other', part, anomaly: nameOtherAnomaly(part), summary };
}

/** Transaction anomalies that have one of the standard names. */
const standardNames: ReadonlyMap<string, string> = new Map([
  ['G1a', 'dirty read'],
  ['G1b', 'dirty read'],
  ['duplicate-elements', 'duplicate'],
]);

interface QuotedFinding {
  readonly anomaly: string;
  readonly summary: string;
  readonly example: JsonObject;
}

function findQuotedFinding({ summary, details = {} }: Verdict): QuotedFinding | undefined {
  const quoted = Object.entries(details).flatMap(([kind, found]) => {
    const examples = isObject(found) && isList(found.examples) ? found.examples : [];
    return examples.filter(isObject).flatMap((example) => {
      const { words } = example;
      return typeof words === 'string' && summary.includes(words) ? { kind, words, example } : [];
    });
  });
  // One cycle can be an example of several anomalies. The summary names one of them.
  const found =
    quoted.find(({ kind, words }) => summary.includes(`${kind}: ${words}`)) ?? quoted[0];
  if (found === undefined) return undefined;
  const { kind, words, example } = found;
  const anomaly =
    typeof details.anomaly === 'string' ? details.anomaly : (standardNames.get(kind) ?? kind);
  return { anomaly, summary: words, example };
}

function nameOtherAnomaly({ checker, details = {} }: Verdict): string {
  const { witness } = details;
  if (isObject(witness) && typeof witness.anomaly === 'string') return witness.anomaly;
  if (parseThrown(details).length > 0) return 'uncaught exception';
  return checker === 'linearizable' ? 'not linearizable' : `${checker} violation`;
}
