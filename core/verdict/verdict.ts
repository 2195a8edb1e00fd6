import type { JsonObject } from '../json.ts';
import type { Evidence, LinearizabilityFailure } from './evidence.ts';

/** `unknown` means that the search gave up, or that the run proved nothing. */
export type Validity = 'valid' | 'invalid' | 'unknown';

/** A checker's result for a history, with its evidence. */
export interface Verdict {
  /** The checker's name. */
  readonly checker: string;
  readonly valid: Validity;
  /** One sentence without a full stop that says what was found, and where. */
  readonly summary: string;
  /** Counts and evidence as plain data, for `results.json` and the report. */
  readonly details?: JsonObject;
  /** @internal @hidden What it rests on. dtest reads this, and never the evidence in `details`. */
  readonly evidence?: Evidence;
  /** The verdicts that were merged into this one. */
  readonly parts?: readonly Verdict[];
}

/** Returns the evidence of a verdict itself, without that of its parts. */
export function getEvidence({ evidence = { kind: 'statement' } }: Verdict): Evidence {
  return evidence;
}

/** Lists the counterexamples of a verdict itself. It has none unless a search for an order has failed. */
export function listCounterexamples({ evidence }: Verdict): readonly LinearizabilityFailure[] {
  return evidence?.kind === 'counterexamples' ? evidence.failures : [];
}

/**
 * Finds the verdict that explains an invalid result, by descending into the first invalid
 * sub-verdict at each level. Returns null unless the verdict is invalid.
 */
export function findDecidingPart(verdict: Verdict): Verdict | null {
  if (verdict.valid !== 'invalid') return null;
  for (const part of verdict.parts ?? []) {
    const deciding = findDecidingPart(part);
    if (deciding !== null) return deciding;
  }
  return verdict;
}

/** Whether a verdict is this part, or has it at any depth. */
export function hasPart(verdict: Verdict, part: Verdict): boolean {
  return verdict === part || (verdict.parts ?? []).some((each) => hasPart(each, part));
}

const rank: Record<Validity, number> = { valid: 0, unknown: 1, invalid: 2 };

/** Returns the worst validity: invalid, then unknown, then valid. An empty input is valid. */
export function mergeValidity(all: Iterable<Validity>): Validity {
  let worst: Validity = 'valid';
  for (const each of all) if (rank[each] > rank[worst]) worst = each;
  return worst;
}
