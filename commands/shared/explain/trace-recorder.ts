import type { HistoryEvent } from '../../../core/history/event.ts';
import { findRespondingNode } from '../../../core/history/history.ts';
import type { StateSummary } from '../../../core/protocol/state-summary.ts';
import { type Scene, getEndNs } from '../../../diagnosis/scene.ts';
import {
  type Message,
  type RunTrace,
  type Turn,
  listChanges,
  rateChange,
} from '../../../diagnosis/trace.ts';
import type { MachineObserver, Trace } from '../../../worlds/simulator/trace.ts';
import { createMessageReader } from './message-reader.ts';

/** Records the steps of a simulation up to its violation. */
export interface TraceRecorder {
  readonly trace: Trace;
  finish(): RunTrace;
}

interface Machine {
  readonly unsynced: () => string | null;
  state: StateSummary;
  isDown: boolean;
  pending: Activity;
}

/** What a node has done since its last step ended. */
interface Activity {
  received: Message[];
  sent: Message[];
  log: string[];
  output: string[];
  hasSynced: boolean;
  request?: string | undefined;
}

function createActivity(): Activity {
  return { received: [], sent: [], log: [], output: [], hasSynced: false };
}

/** Above this many turns, the older half keeps only those that an explanation may use. */
const maxTurns = 40_000;

/** Its times are those of the simulation, which starts before the run does. */
interface Recording {
  readonly scene: Scene;
  readonly machines: Map<string, Machine>;
  /** The older turns that an explanation may use, and then all recent ones. */
  readonly kept: Turn[];
  readonly turns: Turn[];
  nextId: number;
  nowNs: number;
  /** Infinity until the history has its first event. */
  startNs: number;
  isOver: boolean;
}

/** Creates a recorder of the steps that lead to a violation. `summarize` returns null while a node starts. */
export function createTraceRecorder(
  scene: Scene,
  summarize: (state: unknown) => StateSummary | null,
): TraceRecorder {
  const recording: Recording = {
    scene,
    machines: new Map(),
    kept: [],
    turns: [],
    nextId: 0,
    nowNs: 0,
    startNs: Infinity,
    isOver: false,
  };
  const readMessage = createMessageReader(scene.followed);
  const trace: Trace = {
    event(_, timeNs) {
      recording.isOver ||= timeNs - recording.startNs > scene.toNs;
      if (!recording.isOver) recording.nowNs = timeNs;
    },
    draw: () => undefined,
    note(node, what, text) {
      if (recording.isOver || typeof text !== 'string') return;
      if (what === 'gets' && recording.startNs === Infinity)
        recording.startNs = recording.nowNs - (JSON.parse(text) as HistoryEvent).timeNs;
      if (what === 'prints') recording.machines.get(node)?.pending.output.push(text);
      // Starts and changes of role are separate steps.
      if (what === 'logs' && !/^(?:started|role is now)/u.test(text))
        recording.machines.get(node)?.pending.log.push(text);
    },
    carries(from, to, content) {
      const sender = recording.machines.get(from);
      if (recording.isOver || sender === undefined) return () => undefined;
      const isUnsynced = sender.unsynced() !== null;
      const message = {
        from,
        to,
        sender: -1,
        sentNs: recording.nowNs,
        isUnsynced,
        deliveries: 0,
        ...readMessage(content),
      };
      sender.pending.sent.push(message);
      return () => {
        const receiver = recording.machines.get(to);
        if (!recording.isOver && receiver?.isDown === false)
          receiver.pending.received.push(message);
      };
    },
    insight: observeMachines(recording, summarize),
  };
  return { trace, finish: () => finish(recording) };
}

function observeMachines(
  recording: Recording,
  summarize: (state: unknown) => StateSummary | null,
): MachineObserver {
  const { scene, machines } = recording;
  const throwing = new Set<string>();
  return {
    made(node, unsynced) {
      machines.set(node, { unsynced, state: {}, isDown: false, pending: createActivity() });
    },
    turned(node, state) {
      const summary = recording.isOver ? null : summarize(state);
      if (summary !== null) recordTurn(recording, node, summary);
    },
    asked(node, command) {
      const machine = machines.get(node);
      if (machine !== undefined) machine.pending.request = command;
    },
    synced(node) {
      const machine = machines.get(node);
      if (machine !== undefined) machine.pending.hasSynced = true;
    },
    threw: (node) => void throwing.add(node),
    ended(node, reason) {
      const machine = machines.get(node);
      if (machine === undefined) return;
      const { pending } = machine;
      const unsynced = machine.unsynced();
      const hasThrown = throwing.delete(node);
      pending.log = pending.log.filter((line) => line !== reason);
      // The messages that a node received last may be why it threw. Otherwise it never saw them.
      if (!hasThrown) pending.received = [];
      const [first = ''] = reason.split('\n');
      const exit = unsynced === null ? first : `${first}, with ${unsynced} not synced`;
      recordTurn(recording, node, machine.state, exit);
      recording.isOver ||= hasThrown && scene.witness.anomaly === 'uncaught exception';
    },
    violationSeen: () => void (recording.isOver ||= scene.violation.kind === 'invariant'),
    over: () => void (recording.isOver = true),
  };
}

function recordTurn(recording: Recording, node: string, state: StateSummary, exit?: string): void {
  const machine = recording.machines.get(node);
  if (recording.isOver || machine === undefined) return;
  const { pending, isDown: isRestart } = machine;
  const { sent, output } = pending;
  const received = pending.received.map((each) => ({ ...each, deliveries: ++each.deliveries }));
  const changes = listChanges(machine.state, state);
  machine.state = state;
  const isIdle = received.length + sent.length + changes.length + output.length === 0;
  if (isIdle && exit === undefined && !isRestart) {
    pending.hasSynced = false;
    pending.request = undefined;
    return;
  }
  const id = recording.nextId++;
  for (const message of sent) message.sender = id;
  const timeNs = recording.nowNs;
  recording.turns.push({ ...pending, id, timeNs, node, received, changes, state, isRestart, exit });
  machine.pending = createActivity();
  machine.isDown = exit !== undefined;
  if (recording.turns.length < maxTurns) return;
  const older = recording.turns.splice(0, maxTurns / 2);
  recording.kept.push(...older.filter((each) => isWorthKeeping(each, recording)));
}

function isWorthKeeping(turn: Turn, { scene, startNs }: Recording): boolean {
  const { node, timeNs, changes, received, sent, exit, isRestart } = turn;
  const runNs = timeNs - startNs;
  return (
    isRestart ||
    exit !== undefined ||
    changes.some((each) => each.name === 'role' || rateChange(each, scene.focus) > 0) ||
    (scene.members.length === 0 && scene.nodes.has(node) && changes.length > 0) ||
    [...received, ...sent].some(({ carries }) => carries.length > 0) ||
    scene.members.some(
      ({ record }) =>
        findRespondingNode(record) === node &&
        record.invoke.timeNs <= runNs &&
        runNs <= getEndNs(record),
    )
  );
}

/** Converts all times to the run's clock. */
function finish(recording: Recording): RunTrace {
  const { scene } = recording;
  const turns = [...recording.kept, ...recording.turns];
  const zeroNs = recording.startNs === Infinity ? recording.nowNs : recording.startNs;
  // Many protocols rightly send before they sync, so that is worth stating only if it may have mattered.
  const mayMatter =
    scene.members.length === 0 || turns.some(({ exit }) => exit?.endsWith('not synced'));
  const move = (message: Message): Message => ({
    ...message,
    sentNs: message.sentNs - zeroNs,
    isUnsynced: message.isUnsynced && mayMatter,
  });
  const moved = turns.map((turn) => ({
    ...turn,
    timeNs: turn.timeNs - zeroNs,
    received: turn.received.map(move),
    sent: turn.sent.map(move),
  }));
  return {
    turns: moved,
    endNs: Math.max(recording.nowNs - zeroNs, Number.isFinite(scene.toNs) ? scene.toNs : 0),
  };
}
