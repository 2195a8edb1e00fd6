import type { Statement, StatementAction, StatementMoment } from '../core/system/statement.ts';

/**
 * Returns what the proxy does for a fault of a run or an exploration. It is undefined if the fault
 * is impossible at this statement, or is not one that the proxy applies.
 */
export function findStatementAction(
  fault: string,
  { failures, canDuplicate }: Statement,
  moment: StatementMoment,
): StatementAction | undefined {
  switch (fault) {
    case 'reset':
      return { kind: 'reset' };
    case 'fin':
    case 'close':
      return { kind: 'close' };
    case 'failover':
    case 'conflict':
    case 'read-only':
      return failures[moment].includes(fault) ? { kind: 'fail', failure: fault } : undefined;
    case 'duplicate':
      return moment === 'before' && canDuplicate ? { kind: 'duplicate' } : undefined;
    default:
      return undefined;
  }
}

/** One fault has two names: plans save it as `fin`, and pins as `close`. Returns the known one. */
export function resolveStatementFault(name: string, known: readonly string[]): string {
  const synonyms = ['fin', 'close'];
  return synonyms.includes(name) ? (known.find((each) => synonyms.includes(each)) ?? name) : name;
}
