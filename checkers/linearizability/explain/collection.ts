import type { Json } from '../../../core/json.ts';
import type { Operation } from '../../../core/history.ts';
import type { Model } from '../../models/model.ts';
import { sameValue, valueKey, formatValue } from '../../models/value.ts';
import { viewsAs } from '../../models/view-as.ts';
import type { CollectionName, CollectionView } from '../../models/view.ts';
import type { Partition } from '../partition.ts';
import { describeEarlierCompletion } from '../format.ts';
import {
  type Contradict,
  type Contradiction,
  type Culprit,
  findLastWitness,
} from './contradiction.ts';
import { completedBefore, wasInvokedBy } from './timing.ts';

/**
 * Creates a function that explains a non-linearizable removal from a queue or stack: its value was
 * not in the collection, or it skipped another value.
 */
export function contradictCollection(object: CollectionName): Contradict {
  return (model, part, culprit) => {
    const { at: stuck } = culprit;
    const views = viewsAs(model, object, part.operations);
    const view = views?.[stuck];
    const record = part.records()[stuck];
    if (views === null || view === undefined || record === undefined) return null;
    const { [stuck]: calledAt = 0 } = part.operations.calls;
    const { [stuck]: returnedAt = 0 } = part.operations.returns;
    const context: RemovalContext = {
      object,
      model,
      part,
      views,
      culprit,
      record,
      calledAt,
      returnedAt,
    };
    if (view.kind === 'empty') return contradictEmpty(context);
    if (view.kind !== 'remove') return null;
    return contradictOrigin(context, view.value) ?? contradictOrder(context, view.value);
  };
}

interface RemovalContext {
  readonly object: CollectionName;
  readonly model: Model;
  readonly part: Partition;
  readonly views: readonly CollectionView[];
  /** The removal to explain, with its record and times. */
  readonly culprit: Culprit;
  readonly record: Operation;
  readonly calledAt: number;
  readonly returnedAt: number;
}

const insertionVerbs = {
  queue: { infinitive: 'enqueue', participle: 'enqueued' },
  stack: { infinitive: 'push', participle: 'pushed' },
  'priority-queue': { infinitive: 'enqueue', participle: 'enqueued' },
} as const;

function contradictEmpty(context: RemovalContext): Contradiction | null {
  const { model, part, views, record, calledAt } = context;
  const left = findRemaining(context, (at) => completedBefore(part.operations, at, calledAt));
  if (left === null) return null;
  const before = describeEarlierCompletion(model, part, left, record.invoke);
  return {
    violation: 'returned nothing although there was an element',
    moment: 'began',
    reason: `${before}, and ${formatValue(insertedBy(views[left]))} was still there`,
    witness: left,
  };
}

/** Detects a value that was never inserted or was already removed. */
function contradictOrigin(context: RemovalContext, value: Json): Contradiction | null {
  const { object, model, part, views, culprit, record, returnedAt } = context;
  const { infinitive, participle } = insertionVerbs[object];
  const words = formatValue(value);
  const insertions = findInsertions(context, value);
  if (insertions.length === 0) {
    const violation = `returned a value that was never ${participle}`;
    const reason = `no ${infinitive} of ${words} had begun`;
    return { violation, moment: 'ended', reason, witness: null, unwritten: value };
  }
  if (insertions.length > 1) return null;
  const otherRemoval = findLastWitness(part, culprit, (at) => {
    const other = views[at];
    if (at === culprit.at || other?.kind !== 'remove' || !sameValue(other.value, value))
      return false;
    return (part.operations.returns[at] ?? Infinity) <= returnedAt;
  });
  if (otherRemoval < 0) return null;
  const before = describeEarlierCompletion(
    model,
    part,
    otherRemoval,
    record.complete ?? record.invoke,
  );
  const reason = `${before}, and ${words} had been ${participle} only once`;
  return {
    violation: 'returned a value twice',
    anomaly: 'duplicate',
    moment: 'ended',
    reason,
    witness: otherRemoval,
  };
}

/** Detects that another value should have been removed first. */
function contradictOrder(context: RemovalContext, value: Json): Contradiction | null {
  const { part, views, calledAt } = context;
  const { operations } = part;
  const [inserted, second] = findInsertions(context, value);
  if (inserted === undefined || second !== undefined) return null;
  const { [inserted]: insertCalledAt = 0 } = operations.calls;
  const { [inserted]: insertReturnedAt = Infinity } = operations.returns;
  const wasThere = (at: number): boolean => completedBefore(operations, at, calledAt);
  const orderRules = {
    queue: {
      isFirst: (at: number) => completedBefore(operations, at, insertCalledAt),
      because: `enqueued before ${formatValue(value)}`,
    },
    stack: {
      isFirst: (at: number) => wasThere(at) && (operations.calls[at] ?? 0) > insertReturnedAt,
      because: `pushed after ${formatValue(value)}`,
    },
    'priority-queue': {
      isFirst: (at: number) => wasThere(at) && Number(insertedBy(views[at])) < Number(value),
      because: 'which is smaller',
    },
  };
  const { isFirst, because } = orderRules[context.object];
  const other = findRemaining(context, isFirst);
  if (other === null) return null;
  const reason = `${formatValue(insertedBy(views[other]))}, ${because}, was still there`;
  return { violation: 'returned a value out of order', moment: 'ended', reason, witness: other };
}

function insertedBy(view: CollectionView | undefined): Json {
  return view?.kind === 'insert' ? view.value : null;
}

/** Returns the operations that may have inserted the value. */
function findInsertions(
  { part, views, returnedAt }: RemovalContext,
  value: Json,
): readonly number[] {
  return [...views.keys()].filter((at) => {
    const view = views[at];
    if (view?.kind !== 'insert' || !sameValue(view.value, value)) return false;
    return wasInvokedBy(part.operations, at, returnedAt);
  });
}

/**
 * Finds the last candidate insertion whose value was definitely still present when the removal
 * ended, because no removal of it had begun. Returns null if there is none.
 */
function findRemaining(
  { part, culprit, views, returnedAt }: RemovalContext,
  isCandidate: (at: number) => boolean,
): number | null {
  const taken = new Set<string | number>();
  for (const [at, view] of views.entries()) {
    if (!wasInvokedBy(part.operations, at, returnedAt)) continue;
    if (view.kind === 'take') return null;
    if (view.kind === 'remove') taken.add(valueKey(view.value));
  }
  const found = findLastWitness(part, culprit, (at) => {
    const view = views[at];
    return view?.kind === 'insert' && !taken.has(valueKey(view.value)) && isCandidate(at);
  });
  return found < 0 ? null : found;
}
