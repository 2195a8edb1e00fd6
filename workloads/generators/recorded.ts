import { none, pending } from './combinators.ts';
import type { Draw, GeneratorContext, Next, OpGenerator } from '../../core/workload/generator.ts';
import type { PlannedOperation } from '../../core/run/run.ts';

/**
 * Replays planned operations, each on its worker and not before its time. Each worker has a
 * separate queue, so a slow one delays no other.
 */
export function recorded(
  operations: readonly PlannedOperation[],
  concurrency: number,
): OpGenerator {
  const queues: Recorded[][] = Array.from({ length: concurrency }, () => []);
  for (const { worker, atNs, stage: _, ...op } of operations) {
    const queue = queues[worker];
    if (queue === undefined)
      throw new Error(`expected one of ${concurrency} workers, got ${worker}`);
    queue.push({ draw: { op, worker }, timeNs: atNs - halfNs });
  }
  const heads = queues.map(() => 0);
  return fromQueues(queues, heads, operations.length);
}

/** Timers round up to whole nanoseconds, and must not fire one nanosecond late. */
const halfNs = 0.5;

interface Recorded {
  readonly draw: Draw;
  readonly timeNs: number;
}

function fromQueues(
  queues: readonly (readonly Recorded[])[],
  heads: readonly number[],
  left: number,
): OpGenerator {
  if (left === 0) return none;
  const self: OpGenerator = {
    next(context: GeneratorContext): Next {
      let untilNs = Infinity;
      // Overdue operations of busy workers do not affect when a free worker polls again.
      for (const worker of context.free) {
        const at = heads[worker] ?? 0;
        const head = queues[worker]?.[at];
        if (head === undefined) continue;
        untilNs = Math.min(untilNs, head.timeNs);
        if (head.timeNs > context.timeNs) continue;
        const then = fromQueues(queues, heads.with(worker, at + 1), left - 1);
        return { kind: 'op', draw: head.draw, then };
      }
      return pending(untilNs, self);
    },
    update: () => self,
  };
  return self;
}
