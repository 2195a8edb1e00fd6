import type { Checker } from '../../core/checker.ts';
import { type Op, isFaultEvent } from '../../core/event.ts';
import type { OpGenerator } from '../../core/generator.ts';
import { type History, historyOf } from '../../core/history.ts';
import type { Json } from '../../core/json.ts';
import type { Workload, WorkloadOptions } from '../../core/workload.ts';
import { createNamedChecker } from '../checked-by.ts';
import { convergingReads } from './converging-reads.ts';
import { onEveryNode } from './every-node.ts';
import { withDefaultRateLimit } from '../generators/default-rate.ts';

/**
 * Creates a workload on one shared set, to which clients add integers with the operation `adding`.
 */
export function growingSet(
  adding: string,
): Pick<Workload, 'operations' | 'generator' | 'finalGenerator' | 'checker'> {
  return {
    operations: [adding, 'read'],
    generator: (options) => withDefaultRateLimit(additions(adding, options, 0)),
    finalGenerator({ concurrency }, history) {
      const added = acknowledged(history, adding);
      return convergingReads(concurrency, (value) => hasAll(value, added));
    },
    checker: () => allAdded(adding),
  };
}

function additions(adding: string, options: WorkloadOptions, next: number): OpGenerator {
  const self: OpGenerator = {
    next({ rng }) {
      const isRead = rng.float() < options.readRatio;
      const op: Op = isRead ? { op: 'read', value: null } : { op: adding, value: next };
      return {
        kind: 'op',
        draw: { op },
        then: additions(adding, options, isRead ? next : next + 1),
      };
    },
    update: () => self,
  };
  return self;
}

function acknowledged(history: History, adding: string): ReadonlySet<Json> {
  const added = new Set<Json>();
  for (const event of history.events()) {
    if (!isFaultEvent(event) && event.op === adding && event.phase === 'ok') added.add(event.value);
  }
  return added;
}

function hasAll(value: Json, added: ReadonlySet<Json>): boolean {
  return Array.isArray(value) && added.isSubsetOf(new Set(value as readonly Json[]));
}

/**
 * Checks that every acknowledged element eventually reaches every node. Earlier reads may be stale.
 */
function allAdded(adding: string): Checker {
  const checker = onEveryNode(createNamedChecker('set-full', { staleReads: 'allow' }));
  if (adding === 'add') return checker;
  return {
    ...checker,
    check(history, context) {
      const events = [...history.events()].map((event) =>
        !isFaultEvent(event) && event.op === adding ? { ...event, op: 'add' } : event,
      );
      return checker.check(historyOf(events), context);
    },
  };
}
