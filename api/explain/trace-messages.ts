import type { History } from '../../core/history/history.ts';
import type { Run } from '../../core/run/run.ts';
import { sameData } from '../../core/collections/same-data.ts';
import { nodeIds } from '../../core/cluster/node-id.ts';
import { getNodeKind } from '../../core/cluster/world-traits.ts';
import type { MessageRecord } from '../../reports/messages/message-record.ts';
import { createMessageCollector } from '../../reports/messages/collect.ts';
import { findEvidenceRegions } from '../../reports/operations/evidence-regions.ts';
import { simulate } from '../evaluate/simulate.ts';
import type { TimelineEvent } from '../../core/run/timeline.ts';
import { findFocus } from '../../diagnosis/focus.ts';
import { TimelineRecorder } from './timeline-recorder.ts';

/** Messages are recorded only for the first violations, to keep the run's directory small. */
const maxWindows = 3;

/** What the second run of a simulated protocol has recorded. */
export interface ProtocolRecording {
  readonly events: readonly TimelineEvent[];
  /** Null if no violation has a time. */
  readonly messages: MessageRecord | null;
}

/**
 * Records a failed run of a simulated protocol by rerunning its seed. Returns null for other runs,
 * and if the seed no longer gives the same history because the code has changed.
 */
export async function recordProtocol(run: Run): Promise<ProtocolRecording | null> {
  const { plan, results } = run;
  if (getNodeKind(plan) !== 'protocol' || results.valid !== 'invalid') return null;
  const regions = findEvidenceRegions(run).slice(0, maxWindows);
  const collector = createMessageCollector(regions, nodeIds(plan.nodes));
  const recorder = new TimelineRecorder(findFocus(run), collector);
  const { execution } = await simulate(plan, { trace: recorder });
  if (!isSameHistory(execution.history, run.history)) return null;
  return { events: recorder.finish(), messages: regions.length > 0 ? collector.finish() : null };
}

export function isSameHistory(again: History, saved: History): boolean {
  const others = saved.events()[Symbol.iterator]();
  for (const event of again.events()) {
    const other = others.next();
    if (other.done === true || !sameData(event, other.value)) return false;
  }
  return others.next().done === true;
}
