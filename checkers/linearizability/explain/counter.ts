import { viewsAs } from '../../models/view-as.ts';
import type { CounterView } from '../../models/view.ts';
import { type Contradiction, type Prefix, missedWrite } from './contradiction.ts';

/** Detects a sum outside the possible range, or a stale read of a grow-only counter. */
export function contradictCounter(prefix: Prefix): Contradiction | null {
  const { model, part, culprit, hasBegun, precedes, findWitness, cite } = prefix;
  const views = viewsAs(model, 'counter', part.operations) ?? [];
  const view = views[culprit];
  if (view?.kind !== 'read' || typeof model.init !== 'number') return null;
  const begun = views.filter((_, at) => hasBegun(at));
  const over = views.filter((_, at) => precedes(at));
  const onlyGrows = sumAmounts(begun, isDecrement) === 0;
  const min = model.init + sumAmounts(over, isIncrement) + sumAmounts(begun, isDecrement);
  const max = model.init + sumAmounts(begun, isIncrement) + sumAmounts(over, isDecrement);
  if (view.sum < min) {
    const reason = `the additions acknowledged by then sum to at least ${min}`;
    const last = views.findLastIndex((each, at) => each.kind === 'add' && precedes(at));
    return last >= 0 && onlyGrows
      ? { violation: missedWrite, moment: 'began', reason, witness: last }
      : { violation: 'returned a sum that is too small', moment: 'began', reason };
  }
  if (view.sum > max) {
    const reason = `all additions that had begun sum to at most ${max}`;
    return { violation: 'returned a sum that is too large', moment: 'ended', reason };
  }
  const greater = findWitness((at) => {
    const other = views[at];
    return other?.kind === 'read' && other.sum > view.sum && precedes(at);
  });
  if (greater === undefined || !onlyGrows) return null;
  return { violation: missedWrite, ...cite(greater, ', and nothing had been subtracted') };
}

function sumAmounts(views: readonly CounterView[], which: (amount: number) => boolean): number {
  const amounts = views.map((view) => (view.kind === 'add' ? view.amount : 0));
  return amounts.filter(which).reduce((sum, amount) => sum + amount, 0);
}

function isIncrement(amount: number): boolean {
  return amount > 0;
}

function isDecrement(amount: number): boolean {
  return amount < 0;
}
