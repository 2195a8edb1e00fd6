import type { HistoryEvent } from '../../core/event.ts';
import type { History } from '../../core/history.ts';
import type { Run } from '../../core/run.ts';
import { sameData } from '../../core/same-data.ts';
import { nodeIds } from '../../core/node-id.ts';
import { getNodeTraits } from '../../core/world-traits.ts';
import type { MessageRecord } from '../../reports/messages/message-record.ts';
import { type MessageCollector, createMessageCollector } from '../../reports/messages/collect.ts';
import { findEvidenceRegions } from '../../reports/operations/evidence-regions.ts';
import type { Trace } from '../../worlds/simulator/trace.ts';
import { simulate } from '../plan/simulate.ts';

/** Messages are recorded only for the first violations, to keep the run's directory small. */
const maxWindows = 3;

/**
 * Records the messages around the violations of a simulated run by rerunning its seed with tracing.
 * Returns null if there is nothing to record, or if the seed no longer gives the same history
 * because the code has changed.
 */
export async function traceViolationMessages(run: Run): Promise<MessageRecord | null> {
  const { plan, results } = run;
  if (!getNodeTraits(plan).hasVisibleState || results.valid !== 'invalid') return null;
  const suspicions = findEvidenceRegions(run).slice(0, maxWindows);
  if (suspicions.length === 0) return null;
  const collector = createMessageCollector(suspicions, nodeIds(plan.nodes));
  const { execution } = await simulate(plan, { trace: createCollectingTrace(collector) });
  return isSameHistory(execution.history, run.history) ? collector.finish() : null;
}

/** The simulation starts before the run; the first history event gives the offset. */
function createCollectingTrace(collector: MessageCollector): Trace {
  let nowNs = 0;
  let startNs: number | null = null;
  const runNs = (): number => nowNs - (startNs ?? Infinity);
  return {
    event: (_, timeNs) => void (nowNs = timeNs),
    draw: () => undefined,
    note(who, what, content) {
      if (typeof content !== 'string') return;
      if (what === 'gets') startNs ??= nowNs - (JSON.parse(content) as HistoryEvent).timeNs;
      if (what === 'logs') collector.logs(who, runNs(), content);
    },
    carries(from, to, message) {
      const arrived = collector.sends({ from, to }, runNs(), message);
      return () => arrived(runNs());
    },
  };
}

export function isSameHistory(again: History, saved: History): boolean {
  const others = saved.events()[Symbol.iterator]();
  for (const event of again.events()) {
    const other = others.next();
    if (other.done === true || !sameData(event, other.value)) return false;
  }
  return others.next().done === true;
}
