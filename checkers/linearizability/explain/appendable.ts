import type { Json } from '../../../core/json.ts';
import { valueKey, formatValue } from '../../models/value.ts';
import { viewAs } from '../../models/view-as.ts';
import type { AppendableView } from '../../models/view.ts';
import { type Contradiction, type Prefix, missedWrite, unwritten } from './contradiction.ts';
import { countPiece } from './pieces.ts';

/** Detects a read of a list or string that has an extra element or lacks an acknowledged one. */
export function contradictAppendable(prefix: Prefix): Contradiction | null {
  const { model, part, culprit, hasBegun, precedes, cite } = prefix;
  const { operations } = part;
  const views = Array.from(operations.calls, (_, at) =>
    viewAs(model, 'appendable', operations.operation(at)),
  );
  const read = views[culprit];
  if (read?.kind !== 'read') return null;
  const { value } = read;
  const extra = findExtraElement(value, views);
  if (extra !== null) return extra;

  // A string starts with a piece that was written, or with the value of an operation without a view.
  const mayStartIt = (view: AppendableView | null, at: number): boolean =>
    view?.kind !== 'read' &&
    hasBegun(at) &&
    (typeof view?.piece !== 'string' || (value as string).startsWith(view.piece));
  if (typeof value === 'string' && !views.some(mayStartIt)) {
    const reason = `no write of ${formatValue(value)} had begun`;
    return { violation: unwritten, moment: 'ended', reason, unwritten: value };
  }
  // An operation without a view, such as a delete, may replace the value too.
  const replacements = [...views.keys()].filter(
    (at) =>
      views[at]?.kind !== 'append' &&
      model.readOnly?.(operations.operation(at)) !== true &&
      hasBegun(at),
  );
  const witness = views.findIndex((view, at) => {
    if (view === null || view.kind === 'read' || !precedes(at)) return false;
    const isLatest = (other: number): boolean => other === at || precedes(other, at);
    return countPiece(value, view) === 0 && replacements.every(isLatest);
  });
  return witness < 0 ? null : { violation: missedWrite, ...cite(witness) };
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
      return { violation: unwritten, moment: 'ended', reason, unwritten: element };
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
