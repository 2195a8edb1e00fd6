import type { Op } from '../core/history/event.ts';
import type { OpGenerator } from '../core/workload/generator.ts';
import { none } from './generators/combinators.ts';

/**
 * Makes every worker perform all of these operations on its node, because some nodes may reject
 * them.
 */
export function byEachWorker(ops: readonly Op[], concurrency: number, from = 0): OpGenerator {
  const worker = from % concurrency;
  const op = ops[Math.floor(from / concurrency)];
  if (op === undefined) return none;
  const self: OpGenerator = {
    next({ free }) {
      if (!free.includes(worker)) return { kind: 'pending', then: self };
      const then = byEachWorker(ops, concurrency, from + 1);
      return { kind: 'op', draw: { op, worker }, then };
    },
    update: () => self,
  };
  return self;
}
