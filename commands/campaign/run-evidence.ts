import { type RecordEntry, getObligationId } from '../../core/verdict/obligations.ts';
import { toClientName } from '../../systems/custom/clients/client-call.ts';
import { getSourceOperation } from '../../systems/ordered-maps.ts';

/** The record of one run in few bytes, by the IDs of its entries. */
export interface RunEvidence {
  readonly tried?: readonly string[];
  /** The reason for each open entry. */
  readonly untried?: Readonly<Record<string, string>>;
}

/** A campaign counts operations by the names in the system file, which several workloads may share. */
export function nameOperation(op: string): string {
  return toClientName(getSourceOperation(op));
}

export function digestRecord(record: readonly RecordEntry[]): RunEvidence {
  const tried = new Set<string>();
  const untried: Record<string, string> = {};
  for (const entry of record) {
    const { kind, exercised, isRequired, reason = '' } = entry;
    const id = getObligationId(
      kind === 'operation' ? { kind, name: nameOperation(entry.name) } : entry,
    );
    if (exercised > 0) tried.add(id);
    // That another workload has an operation is no reason for its absence from the campaign.
    else if (kind !== 'operation' || isRequired) untried[id] = reason;
  }
  return { tried: [...tried], untried };
}
