import { type OpEvent, isFaultEvent } from '../../core/history/event.ts';
import type { History } from '../../core/history/history.ts';
import { signatures } from '../../core/verdict/signatures.ts';
import { type JudgedVerdict, summarizeFindings } from '../findings/findings.ts';
import { judge } from '../findings/judge.ts';

/**
 * A read that dtest cannot parse has no result, so no checker sees it. If its status says that it succeeded,
 * the node may have returned corrupt data. Returns null if there was no such read.
 */
export function checkUnparsedReads(history: History): JudgedVerdict | null {
  let first: OpEvent | undefined;
  let reads = 0;
  for (const event of history.events()) {
    if (isFaultEvent(event) || event.isUnparsed !== true) continue;
    first ??= event;
    reads++;
  }
  if (first === undefined) return null;
  const { timeNs: atNs, node, error = '' } = first;
  const count = reads === 1 ? 'a successful read' : `${reads} successful reads`;
  const kind = 'unparsed-read';
  return summarizeFindings('responses', [
    {
      kind,
      signature: signatures.unparsedRead,
      summary: `${count} returned something that no client wrote, first at ${(atNs / 1e9).toFixed(1)} s: ${error}`,
      atNs,
      ...(node !== undefined && { node }),
      ...judge({ kind }),
    },
  ]);
}
