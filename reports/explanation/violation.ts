import type { Operation } from '../../core/history.ts';
import type { InvariantViolation } from '../../core/invariant.ts';
import type { Witness } from '../../core/witness.ts';
import type { Counterexample } from '../evidence/witness.ts';

/** A counterexample in the form that the story and the steps need. */
export interface Violation {
  readonly witness: Witness;
  /** Infinity if the violation is a property of the whole run. */
  readonly atNs: number;
  /** The start of the counterexample's first operation or fault. Earlier node activity is irrelevant. */
  readonly fromNs: number;
  readonly brokenInvariant?: InvariantViolation;
  /** The events of each of the counterexample's operations. */
  readonly operations: readonly Operation[];
  /** The operations that exposed the violation. */
  readonly blamed: readonly Operation[];
  /** The keys involved, and log positions as `#7`. */
  readonly keys: readonly string[];
}

/**
 * Extracts the time range, operations, keys and violated invariant of a counterexample, from which
 * the report builds its account of what happened.
 */
export function toViolation({ witness, evidence, records }: Counterexample): Violation {
  const brokenInvariant = evidence.kind === 'invariant' ? evidence.brokenInvariant : undefined;
  const starts = [
    ...witness.operations.map(({ callNs }) => callNs),
    ...witness.faults.map(({ beginNs }) => beginNs),
  ];
  const keys = records.flatMap(({ invoke }) => invoke.key ?? []).map(String);
  const blamed = records.filter((_, at) => witness.operations[at]?.isCulprit === true);
  return {
    witness,
    atNs: witness.atNs ?? Infinity,
    fromNs: records.length === 0 ? -Infinity : Math.min(...starts),
    ...(brokenInvariant && { brokenInvariant }),
    operations: records,
    blamed,
    keys: [...new Set([...keys, ...listKeysNamedBy(brokenInvariant)])],
  };
}

/** An invariant reports keys and log positions only in its message. */
function listKeysNamedBy(brokenInvariant: InvariantViolation | undefined): string[] {
  const text = brokenInvariant?.summary ?? '';
  return [
    ...[...text.matchAll(/\bkey "?([\w:/-]+)/gu)].map(([, key = '']) => key),
    ...[...text.matchAll(/\b(?:slot|index|entry) (\d+)/gu)].map(([, at = '']) => `#${at}`),
  ];
}

/**
 * Returns an operation's completion time in nanoseconds, or its invocation time if it never
 * completed.
 */
export function getOperationEndNs({ invoke, complete = invoke }: Operation): number {
  return complete.timeNs;
}
