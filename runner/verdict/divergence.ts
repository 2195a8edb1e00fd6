import { defaultSettleMs } from '../../checkers/final-reads.ts';
import { formatValue, toCanonicalJson } from '../../checkers/models/value.ts';
import { type OpEvent, isFaultEvent } from '../../core/history/event.ts';
import type { History } from '../../core/history/history.ts';
import type { Json } from '../../core/json.ts';

/**
 * Describes a key on which idle nodes of a healed cluster kept disagreeing, or returns null. Each
 * must have returned the same value in final reads that were far enough apart to rule out lag.
 */
export function describeDivergence(history: History): string | null {
  const finalReads = Iterator.from(history.events()).filter(
    (event): event is OpEvent =>
      !isFaultEvent(event) &&
      event.stage === 'recovery' &&
      event.op === 'read' &&
      event.phase === 'ok',
  );
  for (const [key, reads] of Map.groupBy(finalReads, (read) => read.key)) {
    const lasting = [...Map.groupBy(reads, ({ node }) => node).values()].flatMap(findLastingRead);
    const groups = [...Map.groupBy(lasting, identifyResult).values()];
    if (groups.length < 2) continue;
    const results = groups.slice(0, 2).map((group) => {
      const nodes = group.map(({ node = '' }) => node).sort();
      return `${formatValue(group[0]?.value ?? null)} on ${nodes.join(', ')}`;
    });
    return `diverged replicas: after ${defaultSettleMs / 1000} s without faults or updates, key ${JSON.stringify(key)} was still ${results.join(' but ')}`;
  }
  return null;
}

function findLastingRead(reads: readonly OpEvent[]): OpEvent | [] {
  const [first] = reads;
  const last = reads.at(-1);
  if (first === undefined || last === undefined) return [];
  const isLasting =
    last.timeNs - first.timeNs >= defaultSettleMs * 1e6 &&
    identifyResult(first) === identifyResult(last);
  return isLasting ? last : [];
}

/** The elements of a set may come in any order. */
function identifyResult({ value }: OpEvent): string {
  const elements =
    Array.isArray(value) || value === null ? ((value ?? []) as readonly Json[]) : [value];
  return elements
    .map((each) => toCanonicalJson(each))
    .sort()
    .join();
}
