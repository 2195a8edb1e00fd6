// Repeats the failed run of a simulated protocol once, for its timeline, its messages and its story.
import { nodeIds } from '../../../core/cluster/node-id.ts';
import { getNodeKind } from '../../../core/cluster/world-traits.ts';
import { findMax } from '../../../core/collections/arrays.ts';
import { sameData } from '../../../core/collections/same-data.ts';
import type { HistoryEvent } from '../../../core/history/event.ts';
import type { Run } from '../../../core/run/run.ts';
import type { TimelineEvent } from '../../../core/run/timeline.ts';
import { isWrongResult } from '../../../diagnosis/bugs/identity.ts';
import { listBugsAndDoubts } from '../../../diagnosis/bugs/run-bugs.ts';
import { findFocus } from '../../../diagnosis/focus.ts';
import { type Scene, createScene } from '../../../diagnosis/scene.ts';
import type { RunTrace } from '../../../diagnosis/trace.ts';
import { createMessageCollector } from '../../../reports/messages/collect.ts';
import type { MessageRecord } from '../../../reports/messages/message-record.ts';
import { findEvidenceRegions } from '../../../reports/operations/evidence-regions.ts';
import type { Trace } from '../../../worlds/simulator/trace.ts';
import { simulate } from '../evaluate/simulate.ts';
import { loadParts } from '../../../plan/registry/parts.ts';
import { createStateSummarizer } from './state-summarizer.ts';
import { TimelineRecorder } from './timeline-recorder.ts';
import { createTraceRecorder } from './trace-recorder.ts';

/** Messages are recorded only for the first violations, to keep the run's directory small. */
const maxWindows = 3;

/** How much of the time after a wrong result is recorded. */
const aftermathNs = 250e6;
/** The run then goes on for this long, because a message counts as lost until it arrives. */
const deliveryNs = 1e9;

/** What the second run of a simulated protocol has recorded. */
export interface ProtocolRecording {
  readonly events: readonly TimelineEvent[];
  /** Null if no violation has a time. */
  readonly messages: MessageRecord | null;
  /** The steps of the nodes up to the violation. Absent if the verdict has no counterexample. */
  readonly trace: RunTrace | undefined;
}

/**
 * Records a failed run of a simulated protocol by rerunning its seed. Returns null for other runs,
 * and if the seed no longer gives the same history because the code has changed.
 */
export async function recordProtocol(run: Run): Promise<ProtocolRecording | null> {
  const { plan, results } = run;
  if (getNodeKind(plan) !== 'protocol' || results.valid !== 'invalid') return null;
  const parts = await loadParts(plan);
  const scene = createScene(run);
  const regions = findEvidenceRegions(run);
  const endNs = Math.max(findLastViolationNs(run, scene), regions[0]?.focusToNs ?? 0) + aftermathNs;
  const windows = regions.filter(({ focusToNs }) => focusToNs <= endNs).slice(0, maxWindows);
  const collector = createMessageCollector(windows, nodeIds(plan.nodes));
  const timeline = new TimelineRecorder(findFocus(run), collector);
  const summarize = scene && createStateSummarizer(parts.system, plan, scene);
  const steps = summarize ? createTraceRecorder(scene, summarize) : undefined;
  const follower = new HistoryFollower(run, endNs + deliveryNs);
  const trace = combineTraces([timeline, ...(steps ? [steps.trace] : []), follower]);
  await simulate(plan, { parts, trace }).catch((error: unknown) => {
    if (follower.ending === undefined) throw error;
  });
  if (!follower.hasRepeated()) return null;
  const events = timeline.finish();
  return {
    events: follower.ending === 'cut' ? cutEvents(events, endNs) : events,
    messages: windows.length > 0 ? collector.finish() : null,
    trace: steps?.finish(),
  };
}

/** Returns Infinity unless the run has only wrong results. What follows a crash or an outage is part of it. */
function findLastViolationNs({ results }: Run, scene: Scene | null): number {
  const times = listBugsAndDoubts(results).map(({ cause, atNs = Infinity }) =>
    cause !== undefined && isWrongResult(cause.violation) ? atNs : Infinity,
  );
  return findMax([scene?.toNs ?? Infinity, ...times]);
}

function cutEvents(events: readonly TimelineEvent[], endNs: number): TimelineEvent[] {
  const text = 'the events of the nodes are recorded only up to here';
  return [
    ...events.filter(({ timeNs }) => timeNs === null || timeNs <= endNs),
    { timeNs: endNs, node: '-', kind: 'omitted', text },
  ];
}

/** Compares a simulation with a saved history, and ends it at the first difference or after a time. */
class HistoryFollower implements Trace {
  ending: 'differed' | 'cut' | undefined;
  readonly #saved: Iterator<HistoryEvent>;
  readonly #untilNs: number;

  constructor({ history }: Run, untilNs: number) {
    this.#saved = history.events()[Symbol.iterator]();
    this.#untilNs = untilNs;
  }

  event(): void {
    if (this.ending !== undefined) throw new Error('the recording is over');
  }

  draw(): void {
    // A different number matters only if the history shows it.
  }

  note(_who: string, what: string, content: string | Uint8Array): void {
    if (what !== 'gets' || typeof content !== 'string' || this.ending !== undefined) return;
    const next = this.#saved.next();
    if (next.done === true || !isSameEvent(content, next.value)) this.ending = 'differed';
    else if (next.value.timeNs > this.#untilNs) this.ending = 'cut';
  }

  /** Must be called once, after the simulation. */
  hasRepeated(): boolean {
    const isWhole = this.#saved.next().done === true;
    this.#saved.return?.();
    return this.ending === undefined ? isWhole : this.ending === 'cut';
  }
}

/** An event that was read from a file may have its fields in another order. */
function isSameEvent(json: string, saved: HistoryEvent): boolean {
  return json === JSON.stringify(saved) || sameData(JSON.parse(json), saved);
}

function combineTraces(traces: readonly Trace[]): Trace {
  const { programs } = traces.find((each) => each.programs !== undefined) ?? {};
  const { insight } = traces.find((each) => each.insight !== undefined) ?? {};
  return {
    event(number, timeNs) {
      for (const each of traces) each.event(number, timeNs);
    },
    draw(stream, draw) {
      for (const each of traces) each.draw(stream, draw);
    },
    note(who, what, content) {
      for (const each of traces) each.note(who, what, content);
    },
    carries(from, to, message) {
      const watches = traces.map((each) => each.carries?.(from, to, message));
      return () => {
        for (const watch of watches) watch?.();
      };
    },
    ...(programs && { programs }),
    ...(insight && { insight }),
  };
}
