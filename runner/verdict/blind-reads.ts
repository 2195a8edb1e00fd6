import { type OpEvent, isFaultEvent } from '../../core/history/event.ts';
import type { History } from '../../core/history/history.ts';
import type { Json } from '../../core/json.ts';
import { isError } from '../../core/history/reason.ts';
import { isEmpty } from '../clients/empty-value.ts';
import { isTransaction, isUpdate, listReads } from '../clients/operation-kinds.ts';

/** Reads that never returned a written value, while other reads failed. */
export interface BlindReads {
  readonly ops: ReadonlySet<string>;
  readonly summary: string;
}

/**
 * Detects a run in which no read returned a value. If reads of written keys fail, for example
 * because of a wrong field name, only empty reads remain, and those are consistent with any loss of
 * writes. Returns null if a read found a value, none failed, or nothing was written.
 */
export function detectBlindReads(
  history: History,
  reads: readonly string[] = [],
): BlindReads | null {
  const ops = listReads(reads);
  let [empty, failed, changes] = [0, 0, 0];
  for (const event of history.events()) {
    if (isFaultEvent(event) || event.phase === 'invoke') continue;
    const found = ops.has(event.op) ? listReadResults(event) : [];
    if (event.phase === 'ok') {
      if (found.some((value) => !isEmpty(value))) return null;
      if (found.length > 0) empty += 1;
      if (isUpdate(event, ops)) changes += 1;
    } else if (found.length > 0 && isError(event)) failed += 1;
  }
  if (failed === 0 || changes === 0) return null;
  return {
    ops,
    summary: `${changes} changes were acknowledged, but no read ever found a value (${empty} found nothing, ${failed} failed)`,
  };
}

/** Returns the results of the event's reads. */
function listReadResults({ op, value }: OpEvent): readonly Json[] {
  if (!isTransaction(op, value)) return [value];
  return value.filter(([kind]) => kind === 'r').map(([, , read]) => read);
}
