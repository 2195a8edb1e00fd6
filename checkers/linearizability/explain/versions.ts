import type { Operation } from '../../../core/history/history.ts';
import { formatValue } from '../../models/value.ts';
import { describePlace, formatOperationAt } from '../format.ts';
import { findVersionConflict } from '../versions/conflicts.ts';
import { buildVersionTable, collectHints } from '../versions/table.ts';
import { type Contradiction, type Prefix, missedWrite } from './contradiction.ts';

/** Detects a result that conflicts with the versions of other results, if the model guarantees them. */
export function contradictVersions({ model, part, culprit, cite }: Prefix): Contradiction | null {
  if (model.versioning?.isGuaranteed !== true) return null;
  const hints = collectHints(model, part.operations);
  const conflict = hints && findVersionConflict(buildVersionTable(model, part.operations, hints));
  if (conflict === null) return null;
  const { kind, version, row, read } = conflict;
  const ofKey = read?.key === undefined ? '' : ` of ${read.key}`;
  const value = `the value ${formatValue(read?.value ?? null)}${ofKey}`;
  const isCulprit = row.at === culprit;
  if (!isCulprit && conflict.witness?.at !== culprit) return null;
  const witness = isCulprit ? conflict.witness?.at : row.at;
  if (witness === undefined) {
    const reason = `no available update can have created version ${version}${read ? ` with ${value}` : ''}`;
    return { violation: 'returned a version that no update explains', moment: 'ended', reason };
  }
  if (kind === 'regression') return { violation: missedWrite, ...cite(witness) };
  const other = `${formatOperationAt(model, part, witness)} ${describePlace(part.records()[witness] as Operation)}`;
  const blame = (violation: string, claim: string): Contradiction => {
    return { violation, moment: 'ended', reason: `${other} ${claim}`, witness };
  };
  if (kind === 'duplicate')
    return blame('assigned a version twice', `also created version ${version}`);
  if (kind === 'replaced')
    return blame(
      'replaced a version twice',
      `shows that another update followed version ${version}`,
    );
  return kind === 'overwritten' && isCulprit
    ? blame(missedWrite, `shows that version ${version} had replaced ${value}`)
    : blame(
        'returned conflicting results',
        `disagrees about the value${ofKey} at version ${version}`,
      );
}
