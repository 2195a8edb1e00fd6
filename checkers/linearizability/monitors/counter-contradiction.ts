import type { Model } from '../../models/model.ts';
import { viewsAs } from '../../models/view-as.ts';
import { type Decider, createRefutation } from '../decider.ts';
import type { Operations } from '../operations.ts';
import { sweepUntilViolation } from './sweep.ts';

/**
 * Detects a read outside the bounds of a counter, in O(n log n). Returns null if there is none, which
 * leaves the decision to the search. A read includes every addition that had completed before it
 * began, and none that began after it. Until something is subtracted, it is also at least as large as
 * every earlier read.
 */
export function findCounterContradiction(model: Model, operations: Operations): Decider | null {
  const views = viewsAs(model, 'counter', operations);
  const { init } = model;
  if (views === null || typeof init !== 'number') return null;
  const amounts = views.map((view) => (view.kind === 'add' ? view.amount : 0));
  if (!areSumsExact([init, ...amounts])) return null;
  const begun = { added: 0, subtracted: 0 };
  const completed = { added: 0, subtracted: 0, maxRead: -Infinity };
  const count = (sums: typeof begun, at: number): void => {
    const amount = amounts[at] as number;
    sums[amount > 0 ? 'added' : 'subtracted'] += Math.abs(amount);
  };
  const completedAtCall = new Map<number, typeof completed>();
  const culprit = sweepUntilViolation(operations, {
    called(at) {
      count(begun, at);
      if (views[at]?.kind === 'read') completedAtCall.set(at, { ...completed });
    },
    returned(at) {
      count(completed, at);
      const view = views[at];
      const before = completedAtCall.get(at);
      if (view?.kind !== 'read' || before === undefined) return true;
      completedAtCall.delete(at);
      completed.maxRead = Math.max(completed.maxRead, view.sum);
      if (begun.subtracted === 0 && view.sum < before.maxRead) return false;
      const min = init + before.added - begun.subtracted;
      const max = init + begun.added - before.subtracted;
      return view.sum >= min && view.sum <= max;
    },
  });
  return culprit === null ? null : createRefutation('contradicted-counter', operations, culprit);
}

/** A rounded sum depends on the order of its terms. */
function areSumsExact(terms: readonly number[]): boolean {
  const maxSum = terms.reduce((sum, term) => sum + Math.abs(term), 0);
  return terms.every(Number.isInteger) && Number.isSafeInteger(maxSum);
}
