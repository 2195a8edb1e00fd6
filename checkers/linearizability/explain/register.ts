import type { Json } from '../../../core/json.ts';
import type { Model } from '../../models/model.ts';
import { formatValue } from '../../models/value.ts';
import { viewsAs } from '../../models/view-as.ts';
import type { Partition } from '../partition.ts';
import { describeEarlierCompletion, formatOperationAt } from '../format.ts';
import { type Contradiction, type Culprit, missedWrite, unwritten } from './contradiction.ts';
import { type Access, findOverwrite } from './overwritten.ts';
import { type StalenessProof, findSuperseding } from './superseded.ts';

/** Detects an operation that observed a value that was never written or already overwritten. */
export function contradictRegister(
  model: Model,
  part: Partition,
  culprit: Culprit,
): Contradiction | null {
  const views = viewsAs(model, 'register', part.operations);
  const view = views?.[culprit.at];
  const record = part.records()[culprit.at];
  if (views === null || view === undefined || record === undefined) return null;
  if (view.kind === 'write') return null;
  const accesses = views.map((each): Access => {
    if (each.kind === 'read') return { found: each.value };
    return each.kind === 'write' ? { left: each.value } : { found: each.from, left: each.to };
  });
  const init = model.init as Json;
  const against =
    findOverwrite(accesses, part, { culprit, init }) ??
    findSuperseding(accesses, part, { stuck: culprit.at, init });
  if (against === null) return null;
  const isRead = view.kind === 'read';
  if (against === 'nothing wrote it') {
    const value = isRead ? view.value : view.from;
    return {
      violation: isRead ? unwritten : 'replaced a value that was never written',
      unwritten: value,
      moment: 'ended',
      reason: `no write of ${formatValue(value)} had begun`,
      witness: null,
    };
  }
  const witness = typeof against === 'number' ? against : against.witness;
  const order = typeof against === 'number' ? '' : describeWriteOrder(model, part, against);
  return {
    violation: missedWrite,
    moment: 'began',
    reason: `${describeEarlierCompletion(model, part, witness, record.invoke)}${order}`,
    witness,
    ...(typeof against !== 'number' && { others: [against.earlier, against.later] }),
  };
}

function describeWriteOrder(
  model: Model,
  part: Partition,
  { newer, earlier, later }: StalenessProof,
): string {
  const [first, second] = [earlier, later].map((at) => formatOperationAt(model, part, at));
  return `, and ${formatValue(newer)} is the newer value, because ${second} began after ${first} had ended`;
}
