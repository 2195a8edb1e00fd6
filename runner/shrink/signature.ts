import type { Verdict } from '../../core/verdict.ts';
import { classifyFailure } from '../verdict/failure-kind.ts';

/**
 * Returns a string that identifies the kind of failure, so that shrinking can tell whether a
 * smaller run fails the same way: the violated invariant, or the checker and its anomaly, without
 * parenthesized details. For linearizability it is only the model, because the offending operation
 * changes as others are removed; it is null if the verdict is not invalid.
 */
export function getFailureSignature(verdict: Verdict): string | null {
  const kind = classifyFailure(verdict);
  if (kind === null) return null;
  if (kind.checker === 'linearizable') return kind.signature.split(': ')[0] ?? '';
  return kind.signature.replaceAll(/ ?\([^)]*\)?/gu, '');
}
