import type { Json } from '../../../core/json.ts';
import { sameValue, valueKey, formatValue } from '../../models/value.ts';
import { viewsAs } from '../../models/view-as.ts';
import type { CollectionName, CollectionView } from '../../models/view.ts';
import type { Contradict, Contradiction, Prefix } from './contradiction.ts';

/**
 * Creates a function that explains a non-linearizable removal from a queue or stack: its value was
 * not in the collection, or it skipped another value.
 */
export function contradictCollection(object: CollectionName): Contradict {
  return (prefix) => {
    const views = viewsAs(prefix.model, object, prefix.part.operations) ?? [];
    const view = views[prefix.culprit];
    const removal = { ...prefix, object, views };
    if (view?.kind === 'empty') return contradictEmpty(removal);
    return view?.kind === 'remove' ? contradictValue(removal, view.value) : null;
  };
}

interface Removal extends Prefix {
  readonly object: CollectionName;
  readonly views: readonly CollectionView[];
}

function contradictEmpty(removal: Removal): Contradiction | null {
  const { views, precedes, cite } = removal;
  const left = findRemaining(removal, precedes);
  if (left === undefined) return null;
  return {
    violation: 'returned nothing although there was an element',
    ...cite(left, `, and ${formatValue(insertedBy(views[left]))} was still there`),
  };
}

/** Detects a value that was never inserted, was already removed, or was not the next one. */
function contradictValue(removal: Removal, value: Json): Contradiction | null {
  const { object, part, views, culprit, hasBegun, findWitness, cite } = removal;
  const { returns } = part.operations;
  const verb = object === 'stack' ? 'push' : 'enqueue';
  const participle = object === 'stack' ? 'pushed' : 'enqueued';
  const words = formatValue(value);
  const hasValue = (at: number, kind: 'insert' | 'remove'): boolean => {
    const view = views[at];
    return view?.kind === kind && sameValue(view.value, value);
  };
  const [inserted, second] = [...views.keys()].filter(
    (at) => hasValue(at, 'insert') && hasBegun(at),
  );
  if (inserted === undefined) {
    const violation = `returned a value that was never ${participle}`;
    const reason = `no ${verb} of ${words} had begun`;
    return { violation, moment: 'ended', reason, unwritten: value };
  }
  if (second !== undefined) return null;
  const removed = findWitness(
    (at) => hasValue(at, 'remove') && (returns[at] ?? Infinity) <= (returns[culprit] ?? 0),
  );
  if (removed === undefined) return contradictOrder(removal, value, inserted);
  return {
    violation: 'returned a value twice',
    anomaly: 'duplicate',
    ...cite(removed, `, and ${words} had been ${participle} only once`, 'ended'),
  };
}

/** Detects that another value should have been removed first. `inserted` is the value's only insertion. */
function contradictOrder(removal: Removal, value: Json, inserted: number): Contradiction | null {
  const { object, views, precedes } = removal;
  const { isFirst, because } = {
    queue: {
      isFirst: (at: number) => precedes(at, inserted),
      because: `enqueued before ${formatValue(value)}`,
    },
    stack: {
      isFirst: (at: number) => precedes(at) && precedes(inserted, at),
      because: `pushed after ${formatValue(value)}`,
    },
    'priority-queue': {
      isFirst: (at: number) => precedes(at) && Number(insertedBy(views[at])) < Number(value),
      because: 'which is smaller',
    },
  }[object];
  const other = findRemaining(removal, isFirst);
  if (other === undefined) return null;
  const reason = `${formatValue(insertedBy(views[other]))}, ${because}, was still there`;
  return { violation: 'returned a value out of order', moment: 'ended', reason, witness: other };
}

function insertedBy(view: CollectionView | undefined): Json {
  return view?.kind === 'insert' ? view.value : null;
}

/**
 * Finds the last candidate insertion whose value was definitely still present when the removal
 * ended, because no removal of it had begun.
 */
function findRemaining(
  { views, hasBegun, findWitness }: Removal,
  isCandidate: (at: number) => boolean,
): number | undefined {
  const begun = views.filter((_, at) => hasBegun(at));
  if (begun.some(({ kind }) => kind === 'take')) return undefined;
  const taken = new Set(
    begun.flatMap((view) => (view.kind === 'remove' ? valueKey(view.value) : [])),
  );
  return findWitness((at) => {
    const view = views[at];
    return view?.kind === 'insert' && !taken.has(valueKey(view.value)) && isCandidate(at);
  });
}
