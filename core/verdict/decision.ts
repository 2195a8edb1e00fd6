import type { Validity } from './verdict.ts';

// This file is the definition of VALID. Runs, explorations, campaigns and benchmark rounds each
// have a list of conditions, and `decide` derives their verdict from it.

/** One requirement of a valid result. */
export interface Condition<Facts, Result extends Assessment = Assessment> {
  /** The name of the condition in the manual. */
  readonly id: string;
  /** Must be pure. Evidence that was cut off, could not be read or did not recur is never `met`. */
  assess(facts: Facts): Result;
}

export type Assessment = { readonly status: 'met' } | Unmet;

/** `violated` needs proof that the system is wrong. Anything less is `not-established`. */
interface Unmet {
  readonly status: 'violated' | 'not-established';
  /** One sentence without a full stop. It is for readers: no code may branch on it. */
  readonly reason: string;
}

export const met: Assessment = { status: 'met' };

export function violated(reason: string): Assessment {
  return { status: 'violated', reason };
}

export function notEstablished(reason: string): Assessment {
  return { status: 'not-established', reason };
}

/** Defines a condition that cannot be violated. `listMissing` has a sentence for each thing that is missing. */
export function requireEvidence<Facts>(
  id: string,
  listMissing: (facts: Facts) => readonly string[],
): Condition<Facts> {
  return {
    id,
    assess(facts) {
      const missing = listMissing(facts);
      return missing.length === 0 ? met : notEstablished(missing.join('; '));
    },
  };
}

/** Applies a shared condition to the facts of one command, which may give it another ID. */
export function adaptCondition<Facts, Shared, Result extends Assessment>(
  condition: Condition<Shared, Result>,
  select: (facts: Facts) => Shared,
  id: string = condition.id,
): Condition<Facts, Result> {
  return { id, assess: (facts) => condition.assess(select(facts)) };
}

export interface Decision<Result extends Assessment = Assessment> {
  readonly valid: Validity;
  /** One for each condition, in the order of the list. */
  readonly assessments: readonly (Result & { readonly id: string })[];
  /** The violated conditions, then those that are not established. The first explains the verdict. */
  readonly unmet: readonly (Unmet & { readonly id: string })[];
}

/** A result is valid if every condition is met, invalid if one is violated, and otherwise unknown. */
export function decide<Facts, Result extends Assessment = Assessment>(
  conditions: readonly Condition<Facts, Result>[],
  facts: Facts,
): Decision<Result> {
  if (conditions.length === 0) throw new Error('expected at least one condition, got none');
  const assessments = conditions.map((each) => ({ ...each.assess(facts), id: each.id }));
  const select = (status: Unmet['status']): Decision['unmet'] =>
    assessments.filter((each): each is typeof each & Unmet => each.status === status);
  const violations = select('violated');
  const unmet = [...violations, ...select('not-established')];
  if (violations.length > 0) return { valid: 'invalid', assessments, unmet };
  return { valid: unmet.length > 0 ? 'unknown' : 'valid', assessments, unmet };
}
