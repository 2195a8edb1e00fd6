import type { OpGenerator } from '../../core/workload/generator.ts';

/** The part of each period in which operations fall due. */
const busyShare = 0.05;

/**
 * Moves the operations of each period to its start. At a steady, low rate, requests rarely overlap or
 * fill a batch, and yet the program is never idle.
 */
export function sendInBursts(inner: OpGenerator, periodMs: number): OpGenerator {
  const wrap = (next: OpGenerator): OpGenerator =>
    next === inner ? self : sendInBursts(next, periodMs);
  const self: OpGenerator = {
    next(context) {
      const next = inner.next(context);
      if (next.kind === 'done') return next;
      const then = wrap(next.then);
      if (next.kind === 'pending' || next.draw.dueNs === undefined) return { ...next, then };
      const intoPeriodNs = next.draw.dueNs % (1e6 * periodMs);
      const dueNs = next.draw.dueNs - (1 - busyShare) * intoPeriodNs;
      return { kind: 'op', draw: { ...next.draw, dueNs }, then };
    },
    update: (event) => wrap(inner.update(event)),
  };
  return self;
}
