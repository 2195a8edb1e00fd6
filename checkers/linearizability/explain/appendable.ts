import type { Model } from '../../models/model.ts';
import { valueKey, formatValue } from '../../models/value.ts';
import { viewAs } from '../../models/view-as.ts';
import type { AppendableView } from '../../models/view.ts';
import type { Json } from '../../../core/json.ts';
import type { Partition } from '../partition.ts';
import { describeEarlierCompletion } from '../format.ts';
import { type Contradiction, type Culprit, missedWrite, unwritten } from './contradiction.ts';
import { countPiece } from './pieces.ts';
import { completedBefore, wasInvokedBy } from './timing.ts';

/** Detects a read of a list or string that has an extra element or lacks an acknowledged one. */
export function contradictAppendable(
  model: Model,
  part: Partition,
  culprit: Culprit,
): Contradiction | null {
  const { operations } = part;
  const views = Array.from(operations.calls, (_, at) =>
    viewAs(model, 'appendable', operations.operation(at)),
  );
  const read = views[culprit.at];
  const record = part.records()[culprit.at];
  if (read?.kind !== 'read' || record === undefined) return null;
  const extra = findExtraElement(read.value, views);
  if (extra !== null) return extra;

  const calledAt = operations.calls[culprit.at] ?? 0;
  const returnedAt = operations.returns[culprit.at] ?? 0;
  const { value } = read;
  // A string starts with a piece that was written, or with the value of an operation without a view.
  const mayStartIt = (view: AppendableView | null, at: number): boolean =>
    view?.kind !== 'read' &&
    wasInvokedBy(operations, at, returnedAt) &&
    (typeof view?.piece !== 'string' || (value as string).startsWith(view.piece));
  if (typeof value === 'string' && !views.some(mayStartIt)) {
    const reason = `no write of ${formatValue(value)} had begun`;
    return { violation: unwritten, moment: 'ended', reason, witness: null, unwritten: value };
  }
  // An operation without a view, such as a delete, may replace the value too.
  const replacements = [...views.keys()].filter(
    (at) =>
      views[at]?.kind !== 'append' &&
      model.readOnly?.(operations.operation(at)) !== true &&
      wasInvokedBy(operations, at, returnedAt),
  );
  const witness = views.findIndex((view, at) => {
    if (view === null || view.kind === 'read' || !completedBefore(operations, at, calledAt)) {
      return false;
    }
    const writtenAt = operations.calls[at] ?? 0;
    return (
      countPiece(read.value, view) === 0 &&
      replacements.every((other) => other === at || completedBefore(operations, other, writtenAt))
    );
  });
  if (witness < 0) return null;
  const reason = describeEarlierCompletion(model, part, witness, record.invoke);
  return { violation: missedWrite, moment: 'began', reason, witness };
}

/** Finds a list element that was never appended, or that was appended once but appears twice. */
function findExtraElement(
  list: Json,
  views: readonly (AppendableView | null)[],
): Contradiction | null {
  if (!Array.isArray(list)) return null;
  const appends = Map.groupBy(views.keys(), (at) => {
    const view = views[at];
    return view?.kind === 'append' ? valueKey(view.piece) : null;
  });
  const seen = new Set<string | number>();
  for (const element of list as readonly Json[]) {
    const [append, another] = appends.get(valueKey(element)) ?? [];
    if (append === undefined) {
      const reason = `no append of ${formatValue(element)} had begun`;
      return { violation: unwritten, moment: 'ended', reason, witness: null, unwritten: element };
    }
    if (another === undefined && seen.has(valueKey(element))) {
      return {
        violation: 'returned an element twice',
        anomaly: 'duplicate',
        moment: 'ended',
        reason: `it contains ${formatValue(element)} twice, which was appended once`,
        witness: append,
      };
    }
    seen.add(valueKey(element));
  }
  return null;
}
