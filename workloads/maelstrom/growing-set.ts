import type { Checker } from '../../core/verdict/checker.ts';
import { isFaultEvent } from '../../core/history/event.ts';
import type { OpGenerator } from '../../core/workload/generator.ts';
import { type History, historyOf } from '../../core/history/history.ts';
import type { Json } from '../../core/json.ts';
import type { Workload, WorkloadOptions } from '../../core/workload/workload.ts';
import { createNamedChecker } from '../checked-by.ts';
import { withDefaultRateLimit, unfold } from '../generators/combinators.ts';
import { convergingReads } from './converging-reads.ts';
import { onEveryNode } from './every-node.ts';

/**
 * Every node must eventually receive every message. Each first gets its neighbors in a `topology`
 * message.
 */
export const broadcast: Workload = {
  ...growingSet('broadcast'),
  name: 'broadcast',
  summary: 'messages sent to one node, which every node must eventually receive',
};

export const gSet: Workload = {
  ...growingSet('add'),
  name: 'g-set',
  summary: 'a grow-only set, on which all nodes must converge',
};

/**
 * Creates a workload on one shared set, to which clients add integers with the operation `adding`.
 */
function growingSet(adding: string): Omit<Workload, 'name' | 'summary'> {
  return {
    operations: [adding, 'read'],
    dialect: 'maelstrom',
    defaultFaults: ['partition'],
    generator: (options) => withDefaultRateLimit(additions(adding, options)),
    finalGenerator({ concurrency }, history) {
      const added = acknowledged(history, adding);
      return convergingReads(concurrency, (value) => hasAll(value, added));
    },
    checker: () => allAdded(adding),
  };
}

function additions(adding: string, { readRatio }: WorkloadOptions): OpGenerator {
  return unfold(0, (next, rng) =>
    rng.float() < readRatio
      ? [{ op: 'read', value: null }, next]
      : [{ op: adding, value: next }, next + 1],
  );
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
