import type { HistoryEvent } from '../../core/event.ts';
import type { StateSummary } from '../../core/state-summary.ts';
import {
  type RunTrace,
  type Entry,
  type Message,
  type WriteChange,
  describeChanges,
} from '../../reports/explanation/run-trace.ts';
import type { Violation } from '../../reports/explanation/violation.ts';
import type { MachineObserver, Trace } from '../../worlds/simulator/trace.ts';
import { createMessageReader } from './message-reader.ts';
import type { WriteFollower } from './write-follower.ts';

/** Records the steps of a simulation up to its violation. */
export interface TraceRecorder {
  readonly trace: Trace;
  finish(): RunTrace;
}

/** The functions that read a node's state after each of its steps. */
export interface StateReaders {
  readonly summarize: (state: unknown) => StateSummary;
  readonly follow: WriteFollower;
}

/** Times are simulation times; the simulation starts before the run does. */
interface Recording {
  entries: Entry[];
  nowNs: number;
  /** Known once the history has its first event. */
  startNs: number | null;
  completeFromNs: number;
  isOver: boolean;
  readonly held: Map<string, StateSummary>;
  readonly inbox: Map<string, Message[]>;
  readonly writeChanges: WriteChange[];
  readonly down: Set<string>;
  readonly unsynced: Map<string, () => string | null>;
}

/** Above this many entries, the older half keeps only role changes, restarts and history events. */
const maxEntries = 60_000;

/**
 * Creates a recorder of the steps that a simulation takes up to a violation, for its explanation.
 */
export function createTraceRecorder(violation: Violation, readers: StateReaders): TraceRecorder {
  const recording: Recording = {
    entries: [],
    nowNs: 0,
    startNs: null,
    completeFromNs: 0,
    isOver: false,
    held: new Map(),
    inbox: new Map(),
    writeChanges: [],
    down: new Set(),
    unsynced: new Map(),
  };
  const read = createMessageReader(violation);
  const trace: Trace = {
    event(_, timeNs) {
      recording.nowNs = timeNs;
      if (recording.startNs !== null && timeNs - recording.startNs > violation.atNs)
        recording.isOver = true;
    },
    draw: () => undefined,
    note(node, what, text) {
      if (typeof text !== 'string') return;
      if (what === 'gets') recordEvent(recording, JSON.parse(text) as HistoryEvent);
      // Starts and role changes are already recorded as steps, and exits by `ended`.
      if (what !== 'logs' || /^(?:started|role is now)/u.test(text)) return;
      add(recording, { kind: 'note', timeNs: recording.nowNs, node, text });
    },
    carries(from, to, content) {
      if (recording.isOver) return () => undefined;
      const isUnsynced = (recording.unsynced.get(from)?.() ?? null) !== null;
      const message = {
        from,
        to,
        sentNs: recording.nowNs,
        isUnsynced,
        arrivals: 0,
        ...read(content),
      };
      add(recording, { kind: 'sent', timeNs: recording.nowNs, node: from, message });
      return () => void recording.inbox.get(to)?.push(message);
    },
    insight: createInsight(recording, readers, violation),
  };
  return { trace, finish: () => finish(recording) };
}

function createInsight(
  recording: Recording,
  { summarize, follow }: StateReaders,
  { brokenInvariant }: Violation,
): MachineObserver {
  return {
    made: (node, unsynced) => void recording.unsynced.set(node, unsynced),
    turned(node, state) {
      if (recording.isOver) return;
      recordStep(recording, node, summarize(state));
      for (const change of follow(node, state))
        recording.writeChanges.push({ ...change, timeNs: recording.nowNs });
    },
    disk: (node, text) => add(recording, { kind: 'disk', timeNs: recording.nowNs, node, text }),
    ended(node, reason) {
      if (recording.isOver) return;
      const last = recording.entries.at(-1);
      if (last?.kind === 'note' && last.text === reason) recording.entries.pop();
      const unsynced = recording.unsynced.get(node)?.() ?? null;
      const [first = ''] = reason.split('\n');
      const text = unsynced === null ? first : `${first}, with ${unsynced} not synced`;
      // The messages that it received last may be why it threw.
      const held = recording.held.get(node);
      if (held !== undefined && reason.includes('threw')) recordStep(recording, node, held);
      add(recording, { kind: 'ended', timeNs: recording.nowNs, node, text });
      recording.inbox.delete(node);
      recording.down.add(node);
    },
    violationSeen: () => void (recording.isOver ||= brokenInvariant !== undefined),
    over: () => void (recording.isOver = true),
  };
}

function recordEvent(recording: Recording, event: HistoryEvent): void {
  recording.startNs ??= recording.nowNs - event.timeNs;
  add(recording, { kind: 'event', timeNs: recording.nowNs, event });
}

function recordStep(recording: Recording, node: string, now: StateSummary): void {
  const before = recording.held.get(node);
  const got = recording.inbox.get(node) ?? [];
  const isRestart = recording.down.delete(node);
  const changes =
    before === undefined ? [`starts, ${now.role ?? ''}`] : describeChanges(before, now, isRestart);
  recording.held.set(node, now);
  recording.inbox.set(node, []);
  for (const message of got) message.arrivals++;
  if (got.length + changes.length === 0 && !isRestart) return;
  const roles = { role: now.role ?? '', isNewRole: before?.role !== now.role };
  // A step is recorded when it finishes, but belongs before the messages that it sent.
  const isOwn = (each: Entry): boolean =>
    each.kind === 'sent' && each.node === node && each.timeNs === recording.nowNs;
  const sent = recording.entries.splice(
    recording.entries.findLastIndex((each) => !isOwn(each)) + 1,
  );
  add(recording, {
    kind: 'turn',
    timeNs: recording.nowNs,
    node,
    got,
    changes,
    isRestart,
    ...roles,
  });
  recording.entries.push(...sent);
}

function add(recording: Recording, entry: Entry): void {
  if (recording.isOver || recording.entries.push(entry) < maxEntries) return;
  const recent = recording.entries.splice(maxEntries / 2);
  recording.completeFromNs = recent[0]?.timeNs ?? recording.nowNs;
  recording.entries = [
    ...recording.entries.filter(isWorthKeeping).slice(-maxEntries / 4),
    ...recent,
  ];
}

function isWorthKeeping(entry: Entry): boolean {
  if (entry.kind === 'turn') return entry.isNewRole || entry.isRestart;
  return entry.kind !== 'sent' && entry.kind !== 'disk';
}

/** Converts all times to the run's clock. */
function finish(recording: Recording): RunTrace {
  const { entries, held, down, writeChanges, completeFromNs, startNs, nowNs } = recording;
  const zeroNs = startNs ?? nowNs;
  const moved = (message: Message): Message => ({ ...message, sentNs: message.sentNs - zeroNs });
  for (const node of down) {
    held.set(node, { ...held.get(node), role: `down, last ${held.get(node)?.role ?? 'starting'}` });
  }
  return {
    entries: entries.map((entry) => ({
      ...(entry.kind === 'turn' ? { ...entry, got: entry.got.map(moved) } : entry),
      timeNs: entry.timeNs - zeroNs,
    })),
    held,
    writeChanges: writeChanges.map((change) => ({ ...change, timeNs: change.timeNs - zeroNs })),
    completeFromNs: completeFromNs - zeroNs,
  };
}
