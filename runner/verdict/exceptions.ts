import type { Thrown } from '../../core/cluster.ts';
import type { Verdict } from '../../core/verdict.ts';

export const exceptionsChecker = 'exceptions';

/**
 * Returns an invalid verdict if a simulated protocol threw, even if the cluster continued without
 * that node. Returns null if none did, or if the run had faults outside the system's assumptions,
 * after which a node may stop.
 */
export function checkExceptions(
  thrown: readonly Thrown[],
  outside: readonly string[],
): Verdict | null {
  const [first] = thrown;
  if (first === undefined || outside.length > 0) return null;
  return {
    checker: exceptionsChecker,
    valid: 'invalid',
    summary: `${first.node} threw ${first.stack.split('\n')[0] ?? ''}`,
    details: { thrown: thrown.map((each) => ({ ...each })) },
  };
}
