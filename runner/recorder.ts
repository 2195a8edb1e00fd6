import type { Clock } from '../core/time/clock.ts';
import type {
  FaultEvent,
  HistoryEvent,
  Op,
  OpEvent,
  OpStage,
  Outcome,
} from '../core/history/event.ts';
import type { FaultCounts } from '../core/workload/generator.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import { reasonOf } from '../core/history/reason.ts';
import { maskData, maskSecrets } from '../core/secrets/mask.ts';
import { type Paging, EventLog } from '../core/history/event-log.ts';
import type { EventSink } from './test.ts';

/** What the two events of an operation have in common. */
export interface Call {
  readonly process: number;
  readonly op: Op;
  readonly node: NodeId | undefined;
  readonly stage: OpStage | undefined;
}

/** Assigns each event its index and time, and stores it in the history and in the sink. */
export interface Recorder {
  /** Nanoseconds since the run's start. */
  readonly nowNs: () => number;
  invocation(call: Call, dueNs: number | undefined): OpEvent;
  completion(call: Call, outcome: Outcome, timedOutNs?: number): OpEvent;
  /** Adds an event that was recorded elsewhere, with its time. It must not precede the last one. */
  append(event: OpEvent): void;
  fault(event: Omit<FaultEvent, 'index' | 'timeNs' | 'process'>): FaultEvent;
  /** Resolves when all recorded events are durable. */
  flush(): Promise<void>;
  readonly counts: {
    readonly ok: number;
    readonly fail: number;
    readonly info: number;
    /** The failures that were regular responses, such as a failed comparison. */
    readonly mismatch: number;
  };
  readonly countFaults: () => FaultCounts;
  /** The number of events so far. */
  countEvents(): number;
  history(): EventLog;
  /** Returns the events from this index on. They must fit into memory. */
  since(index: number): readonly HistoryEvent[];
}

/** The sink of a recorder whose events are not part of the run's history. */
export const noSink: EventSink = { append: () => undefined, flush: () => Promise.resolve() };

/** Creates the recorder of a run's history. Without `paging`, all events stay in the heap. */
export function createRecorder(
  sink: EventSink,
  clock: Clock,
  onEvent: (event: HistoryEvent) => void = () => undefined,
  paging?: Paging,
): Recorder {
  const startNs = clock.nowNs();
  const events = new EventLog(paging);
  const counts = { ok: 0, fail: 0, info: 0, mismatch: 0 };
  let faults: FaultCounts = { injected: 0, healed: 0 };
  const keep = <Kept extends HistoryEvent>(event: Kept): Kept => {
    events.append(event);
    sink.append(event);
    onEvent(event);
    return event;
  };
  const count = (event: OpEvent): void => {
    if (event.phase === 'invoke') return;
    counts[event.phase]++;
    if (reasonOf(event) === 'mismatch') counts.mismatch++;
  };
  const nowNs = (): number => clock.nowNs() - startNs;
  return {
    nowNs,
    invocation(call, dueNs) {
      const event = beginEvent(events.length, nowNs(), call);
      event.phase = 'invoke';
      event.value = call.op.value;
      if (dueNs !== undefined) event.dueNs = Math.round(dueNs);
      return keep(event);
    },
    completion(call, outcome, timedOutNs) {
      const event = beginEvent(events.length, nowNs(), call);
      event.phase = outcome.phase;
      event.value = outcome.phase === 'ok' ? outcome.value : call.op.value;
      if (outcome.phase !== 'ok') {
        event.reason = outcome.reason;
        event.error = maskSecrets(outcome.error);
      }
      if (outcome.phase === 'fail' && outcome.mayBeRefusal) event.mayBeRefusal = true;
      if (outcome.phase === 'ok' && outcome.isFromLeader) event.isFromLeader = true;
      if (outcome.phase !== 'ok' && outcome.isUnparsed) event.isUnparsed = true;
      if (timedOutNs !== undefined) event.timedOutNs = timedOutNs;
      if (outcome.raw !== undefined) event.raw = maskData(outcome.raw);
      count(event);
      return keep(event);
    },
    append(event) {
      count(event);
      keep({ ...maskData(event), index: events.length });
    },
    fault(event) {
      if (event.phase === 'active') faults = { ...faults, injected: faults.injected + 1 };
      if (event.phase === 'heal') faults = { ...faults, healed: faults.healed + 1 };
      return keep({
        index: events.length,
        timeNs: nowNs(),
        process: 'nemesis',
        ...maskData(event),
      });
    },
    countFaults: () => faults,
    flush: () => sink.flush(),
    counts,
    countEvents: () => events.length,
    history: () => events,
    since: (index) => events.since(index),
  };
}

type DraftEvent = { -readonly [Field in keyof OpEvent]: OpEvent[Field] };

/**
 * Returns an event without its phase and value. Fields are assigned in their serialized order, which
 * is several times faster than spreading optional ones.
 */
function beginEvent(index: number, timeNs: number, call: Call): DraftEvent {
  const { op, key } = call.op;
  const event = { index, timeNs, process: call.process, op } as DraftEvent;
  if (key !== undefined) event.key = key;
  if (call.node !== undefined) event.node = call.node;
  if (call.stage !== undefined) event.stage = call.stage;
  return event;
}
