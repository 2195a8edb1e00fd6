import type { HistoryEvent } from '../../core/event.ts';
import type { StateSummary } from '../../core/state-summary.ts';
import { type Scene, getEndNs, getNode } from '../../reports/explanation/scene.ts';
import {
  type Message,
  type RunTrace,
  type Turn,
  listChanges,
  rateChange,
} from '../../reports/explanation/trace.ts';
import type { MachineObserver, Trace } from '../../worlds/simulator/trace.ts';
import { createMessageReader } from './message-reader.ts';

/** Records the steps of a simulation up to its violation. */
export interface TraceRecorder {
  readonly trace: Trace;
  finish(): RunTrace;
}

/** What a node has done since its last step ended. */
interface Machine {
  readonly unsynced: () => string | null;
  state: StateSummary;
  isDown: boolean;
  hasSynced: boolean;
  received: Message[];
  sent: Message[];
  log: string[];
}

/** Above this many turns, the older half keeps only those that an explanation may use. */
const maxTurns = 40_000;

/** Creates a recorder. Its times are those of the simulation, which starts before the run does. */
export function createTraceRecorder(
  scene: Scene,
  summarize: (state: unknown) => StateSummary,
): TraceRecorder {
  const machines = new Map<string, Machine>();
  const readMessage = createMessageReader(scene.followed);
  let turns: Turn[] = [];
  /** The number of turns at the start that have been thinned out. */
  let kept = 0;
  let nextId = 0;
  let nowNs = 0;
  let startNs = Infinity;
  let isOver = false;

  const isWorthKeeping = ({
    node,
    timeNs,
    changes,
    received,
    sent,
    exit,
    isRestart,
  }: Turn): boolean =>
    isRestart ||
    exit !== undefined ||
    changes.some((each) => each.name === 'role' || rateChange(each, scene.focus) > 0) ||
    (scene.members.length === 0 && scene.nodes.has(node) && changes.length > 0) ||
    [...received, ...sent].some(({ carries }) => carries.length > 0) ||
    scene.members.some(
      ({ record }) =>
        getNode(record) === node &&
        record.invoke.timeNs <= timeNs - startNs &&
        timeNs - startNs <= getEndNs(record),
    );
  const record = (node: string, state: StateSummary | null, exit?: string): void => {
    const machine = machines.get(node);
    if (isOver || machine === undefined) return;
    const { sent, log, hasSynced, isDown: isRestart } = machine;
    const received = machine.received.map((each) => ({ ...each, deliveries: ++each.deliveries }));
    machine.hasSynced = false;
    const changes = state === null ? [] : listChanges(machine.state, state);
    machine.state = state ?? machine.state;
    const isIdle = received.length + sent.length + changes.length === 0;
    if (isIdle && exit === undefined && !isRestart) return;
    const id = nextId++;
    for (const message of sent) message.sender = id;
    const turn = { id, timeNs: nowNs, node, received, sent, changes, log, hasSynced, isRestart };
    turns.push({ ...turn, state: machine.state, ...(exit !== undefined && { exit }) });
    Object.assign(machine, { received: [], sent: [], log: [], isDown: exit !== undefined });
    if (turns.length - kept < maxTurns) return;
    const recent = turns.splice(-maxTurns / 2);
    turns = [...turns.slice(0, kept), ...turns.slice(kept).filter(isWorthKeeping)];
    kept = turns.length;
    turns = turns.concat(recent);
  };

  const insight: MachineObserver = {
    made: (node, unsynced) =>
      void machines.set(node, {
        unsynced,
        state: {},
        isDown: false,
        hasSynced: false,
        received: [],
        sent: [],
        log: [],
      }),
    turned: (node, state) => (isOver ? undefined : record(node, summarize(state))),
    disk(node, what) {
      const machine = machines.get(node);
      if (machine !== undefined && what.includes('synced')) machine.hasSynced = true;
    },
    ended(node, reason) {
      const machine = machines.get(node);
      const unsynced = machine?.unsynced() ?? null;
      const hasThrown = reason.includes('threw');
      if (machine !== undefined) {
        machine.log = machine.log.filter((line) => line !== reason);
        // The messages that a node received last may be why it threw. Otherwise it never saw them.
        if (!hasThrown) machine.received = [];
      }
      const [first = ''] = reason.split('\n');
      record(node, null, unsynced === null ? first : `${first}, with ${unsynced} not synced`);
      isOver ||= hasThrown && scene.witness.anomaly === 'uncaught exception';
    },
    violationSeen: () => void (isOver ||= scene.evidence.kind === 'invariant'),
    over: () => void (isOver = true),
  };
  const trace: Trace = {
    event(_, timeNs) {
      isOver ||= timeNs - startNs > scene.toNs;
      if (!isOver) nowNs = timeNs;
    },
    draw: () => undefined,
    note(node, what, text) {
      if (isOver || typeof text !== 'string') return;
      if (what === 'gets' && startNs === Infinity)
        startNs = nowNs - (JSON.parse(text) as HistoryEvent).timeNs;
      // Starts and changes of role are steps of their own.
      if (what === 'logs' && !/^(?:started|role is now)/u.test(text))
        machines.get(node)?.log.push(text);
    },
    carries(from, to, content) {
      const sender = machines.get(from);
      if (isOver || sender === undefined) return () => undefined;
      const isUnsynced = sender.unsynced() !== null;
      const message = {
        from,
        to,
        sender: -1,
        sentNs: nowNs,
        isUnsynced,
        deliveries: 0,
        ...readMessage(content),
      };
      sender.sent.push(message);
      return () => {
        const receiver = machines.get(to);
        if (!isOver && receiver?.isDown === false) receiver.received.push(message);
      };
    },
    insight,
  };
  const finish = (): RunTrace => {
    const zeroNs = startNs === Infinity ? nowNs : startNs;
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
      endNs: Math.max(nowNs - zeroNs, Number.isFinite(scene.toNs) ? scene.toNs : 0),
    };
  };
  return { trace, finish };
}
