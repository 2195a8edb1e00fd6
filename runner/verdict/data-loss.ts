import { type Key, type OpEvent, isFaultEvent } from '../../core/history/event.ts';
import type { History } from '../../core/history/history.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { isUpdate, listReads } from '../clients/operation-kinds.ts';
import { attachEvidence } from '../../core/verdict/attach-evidence.ts';
import { statements } from '../../core/verdict/signatures.ts';

/** A client's report that data is gone, and the last write that had been acknowledged before it was invoked. */
interface Loss {
  readonly report: OpEvent;
  readonly write: OpEvent;
}

const maxReportedKeys = 16;

/**
 * Returns an invalid verdict if a client reported that data is gone after a write to its key was
 * acknowledged, and otherwise null. An unacknowledged write may be lost, also in part.
 */
export function checkDataLoss(
  history: History,
  reads: readonly string[] | undefined,
): Verdict | null {
  const losses = findLosses(history, listReads(reads));
  const [first] = losses;
  if (first === undefined) return null;
  const { op, key, node, error = '', timeNs } = first.report;
  const operation = `${op}${key === undefined ? '' : ` of key ${JSON.stringify(key)}`}`;
  const subject = node === undefined ? operation : `${operation} on ${node}`;
  const total = losses.length > 1 ? ` (keys: ${losses.length})` : '';
  const verdict: Verdict = {
    checker: 'data-loss',
    valid: 'invalid',
    summary: `data loss: ${subject} reported that data is gone, although a ${first.write.op} had been acknowledged: ${error}${total}`,
    details: {
      keys: losses.length,
      losses: losses.slice(0, maxReportedKeys).map(({ report, write }) => ({
        key: report.key ?? null,
        acknowledgedAtNs: write.timeNs,
        reportedAtNs: report.timeNs,
        error: report.error ?? '',
      })),
    },
  };
  return attachEvidence(verdict, {
    kind: 'statement',
    wording: statements.dataLoss(subject, first.write.op, error),
    site: {
      anomaly: 'data loss',
      atNs: timeNs,
      ...(key !== undefined && { key }),
      ...(node !== undefined && { node }),
    },
  });
}

/** Finds the first loss of each key. */
function findLosses(history: History, reads: ReadonlySet<string>): Loss[] {
  const lastWrites = new Map<Key | undefined, OpEvent>();
  const writeAtInvocation = new Map<number, OpEvent | undefined>();
  const losses = new Map<Key | undefined, Loss>();
  for (const event of history.events()) {
    if (isFaultEvent(event)) continue;
    const { phase, process, key } = event;
    if (phase === 'invoke') {
      writeAtInvocation.set(process, lastWrites.get(key));
    } else if (phase === 'ok' && isUpdate(event, reads)) {
      // An operation without a key may concern any of them.
      lastWrites.set(key, event).set(undefined, event);
    } else if (event.reason === 'data-loss' && !losses.has(key)) {
      const write = writeAtInvocation.get(process);
      if (write !== undefined) losses.set(key, { report: event, write });
    }
  }
  return [...losses.values()];
}
