import type { Checker } from '../../core/verdict/checker.ts';
import { type HistoryEvent, isFaultEvent } from '../../core/history/event.ts';
import { type History, historyOf } from '../../core/history/history.ts';
import { type Verdict, mergeValidity } from '../../core/verdict/verdict.ts';

/**
 * Applies a checker to the reads of each node separately. Every node must converge, so one node's
 * reads must not excuse another's.
 */
export function onEveryNode(checker: Checker): Checker {
  return {
    name: checker.name,
    summary: `on each node ${checker.summary}`,
    async check(history, context) {
      const parts: Verdict[] = [];
      const nodes = nodesIn(history);
      for (const node of nodes) {
        const verdict = await checker.check(readsOn(history, node), context);
        parts.push({ ...verdict, summary: `${node}: ${verdict.summary}` });
      }
      const valid = mergeValidity(parts.map((part) => part.valid));
      const first = parts.find((part) => part.valid === valid);
      if (first === undefined || valid !== 'valid') return first ?? checker.check(history, context);
      const summary = `all ${nodes.length} nodes came to know everything; ${first.summary}`;
      return { ...first, summary };
    },
  };
}

function isRead(event: HistoryEvent): boolean {
  return !isFaultEvent(event) && event.op === 'read';
}

function nodesIn(history: History): readonly string[] {
  const nodes = new Set<string>();
  for (const event of history.events()) {
    if (!isFaultEvent(event) && isRead(event) && event.node !== undefined) nodes.add(event.node);
  }
  return [...nodes].sort();
}

function readsOn(history: History, node: string): History {
  const events = [...history.events()].filter(
    (event) => !isFaultEvent(event) && (!isRead(event) || event.node === node),
  );
  return historyOf(events);
}
