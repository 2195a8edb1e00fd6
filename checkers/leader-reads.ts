import { operationsOf } from '../core/history/history.ts';
import type { Checker } from '../core/verdict/checker.ts';
import { omitOperations } from './stale-reads.ts';

/**
 * Checks "fresh on the leader, possibly stale on followers": the updates must be linearizable together
 * with the reads of nodes that claimed to lead, and the whole history must pass `lenient`.
 */
export function checkLeaderReads(linearizable: Checker, lenient: Checker): Checker {
  return {
    name: linearizable.name,
    summary: `a leader's reads are linearizable; ${lenient.summary}`,
    isIrrevocable: () => true,
    async check(history, context) {
      const { fresh = [], others = [] } = Object.groupBy(
        operationsOf(history).filter(({ invoke }) => invoke.op === 'read'),
        ({ complete }) => (complete?.isFromLeader === true ? 'fresh' : 'others'),
      );
      const rest = omitOperations(history, others);
      const strict = await linearizable.check(rest, { ...context, unfiltered: history });
      // No later read can undo this, so a run need not wait for convergence.
      if (strict.valid === 'invalid')
        return { ...strict, details: { ...strict.details, isOfLeader: true } };
      const weak = await lenient.check(history, context);
      if (weak.valid !== 'valid') return weak;
      if (strict.valid === 'unknown') return strict;
      const summary = `${weak.summary}; all ${fresh.length} reads of a leader are linearizable`;
      return { ...weak, summary };
    },
  };
}
