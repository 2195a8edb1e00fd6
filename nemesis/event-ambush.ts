// Composes the ambushes of simulated programs. A variant names the main action, and a seed draws
// its trigger, its targets, and the faults that come before and after it.
// worlds/simulator/linux/ambush/ carries out the resulting moves.
//
// The probabilities here are heuristics. They decide only how many seeds it takes to meet a bug,
// and no verdict depends on them. None is 0 or 1, so that a long campaign reaches every
// combination. An item that a list has twice is drawn twice as often.
import {
  type AmbushEvent,
  type AmbushMove,
  type EventAmbush,
  type NodeActivity,
  type SlowPart,
  ambushEvents,
  eventVariants,
  slowParts,
} from '../core/faults/ambush.ts';
import type { AmbushData } from './elections/scripts.ts';
import type { Fault, FaultContext } from '../core/faults/nemesis.ts';
import type { Rng } from '../core/math/rng.ts';

type Action = AmbushMove['shape'];

const actions: Readonly<Record<Action, string>> = {
  kill: 'is killed',
  power: 'loses power',
  pause: 'is paused',
  isolate: 'is cut off',
  stall: 'slows down',
};

const eventNames: Readonly<Record<AmbushEvent, string>> = {
  send: 'sends a message',
  receive: 'receives a message',
  reply: 'replies to a client',
  sync: 'syncs a file',
  file: 'changes a file',
  write: 'writes to a file',
  start: 'recovers after a start',
  call: 'makes a call to its file system',
};

export function isEventVariant(variant: string): variant is Action {
  return eventVariants.some((each) => each === variant);
}

type Scope = Pick<FaultContext, 'rng' | 'nodes' | 'otherNodes' | 'activity'>;

/** What the draws of one ambush depend on. */
interface Setting {
  readonly rng: Rng;
  readonly hasPeers: boolean;
  /** Absent if any event and any slow part is taken to be possible. */
  readonly activity: NodeActivity | undefined;
}

/** Like any other fault, it keeps to one role, which spares those with `faults: false`. */
export function chooseEventAmbush(variant: Action, scope: Scope): Fault<AmbushData> {
  const { rng, nodes, otherNodes = [], activity } = scope;
  // The only node of a role still exchanges messages with other roles.
  const hasPeers = nodes.length + otherNodes.length > 1;
  const moves = drawMoves(variant, { rng, hasPeers, activity });
  const { event, isRare } = moves.find(({ shape }) => shape === variant) as AmbushMove;
  const summary = moves.map(describeMove).join('; then ');
  const data = { event, isRare, moves: moves.map((move) => ({ ...move })) };
  const fault = { kind: 'ambush', variant, targets: [], summary, data };
  if (otherNodes.length === 0) return fault;
  return {
    ...fault,
    summary: `${summary}, only on ${nodes.join(', ')}`,
    data: { ...data, nodes },
  };
}

/**
 * The share of power losses that go through the kinds of storage calls. A fault at an ordinary
 * event nearly always meets an append to the log, and only these reach the steps of a snapshot or a
 * recovery. The other power losses meet messages and replies, or follow another fault.
 */
const shareOfCalls = 0.6;

function drawMoves(shape: Action, setting: Setting): AmbushMove[] {
  const { rng, hasPeers, activity } = setting;
  if (shape !== 'kill' && shape !== 'power') return [drawDelay(shape, setting)];
  const share = activity?.isSweep === true ? 1 : shareOfCalls;
  if (shape === 'kill' || !canOccur('call', setting) || rng.float() >= share)
    return drawCrashes(shape, setting);
  const hitsAll = hasPeers && rng.float() < 0.2;
  // A healthy replica would repair what one node loses, unless the other replicas have fallen behind.
  const cutsMinority = hasPeers && !hitsAll && rng.float() < 0.7;
  return [{ shape, event: 'call', isRare: true, hitsAll, cutsMinority }];
}

function canOccur(event: AmbushEvent, { activity }: Setting): boolean {
  return activity?.events.includes(event) ?? true;
}

/** Leaves out the events that do not occur, such as a reply on a node without clients, unless none is left. */
function drawEvent(events: readonly AmbushEvent[], setting: Setting): AmbushEvent {
  const possible = events.filter((event) => canOccur(event, setting));
  return setting.rng.pick(possible.length > 0 ? possible : events);
}

/** Leaves out the parts that the nodes lack, such as a lock in a single thread, unless none is left. */
function drawSlowPart(parts: readonly SlowPart[], { rng, activity }: Setting): SlowPart {
  const possible = parts.filter((part) => activity?.slowParts.includes(part) ?? true);
  return rng.pick(possible.length > 0 ? possible : parts);
}

function drawTrigger(setting: Setting): Pick<AmbushMove, 'event' | 'isRare'> {
  const own: readonly AmbushEvent[] = ['sync', 'file', 'file', 'write', 'reply'];
  const event = drawEvent(setting.hasPeers ? [...own, 'send', 'receive'] : own, setting);
  return { event, isRare: setting.rng.float() < 0.6 };
}

/** A slow disk leaves more to lose, a cut causes an election, and a second crash interrupts the recovery. */
function drawCrashes(shape: Action, setting: Setting): AmbushMove[] {
  const { rng, hasPeers } = setting;
  const crash = { shape, ...drawTrigger(setting), hitsAll: hasPeers && rng.float() < 0.2 };
  const slowDisk: AmbushMove = {
    shape: 'stall',
    ...drawTrigger(setting),
    slowPart: drawSlowPart(['sync', 'sync', 'file'], setting),
  };
  const output = hasPeers ? drawEvent(['send', 'reply'], setting) : 'reply';
  return rng.pick<AmbushMove[]>([
    [crash],
    [crash],
    [crash, { shape, event: 'start', isRare: false }],
    canOccur('call', setting) ? [slowDisk, { ...crash, event: output, isRare: false }] : [crash],
    [drawDelay(hasPeers ? 'isolate' : 'stall', setting), crash],
  ]);
}

/** Only one kind of part is slow, because a node in which everything stalls is merely paused. */
function drawDelay(shape: Action, setting: Setting): AmbushMove {
  const { rng, hasPeers } = setting;
  // A delay matters most to a leader whose request is in flight.
  const isUsual = hasPeers && canOccur('send', setting) && rng.float() < 0.6;
  const trigger = isUsual ? ({ event: 'send', isRare: false } as const) : drawTrigger(setting);
  if (shape === 'pause' || (shape === 'isolate' && rng.float() < 0.3)) return { shape, ...trigger };
  const parts: SlowPart[] = ['lock', 'lock', 'channel', 'channel', 'channel', 'sync'];
  if (shape === 'stall') parts.push('lock', 'file', hasPeers ? 'connection' : 'sync');
  return { shape, ...trigger, slowPart: drawSlowPart(parts, setting) };
}

function describeMove({ shape, event, isRare, hitsAll, slowPart }: AmbushMove, at: number): string {
  const usual = at === 0 ? 'the busiest node' : 'that node';
  const node = isRare ? 'a node' : usual;
  const trigger = `${eventNames[event]}${isRare && event !== 'call' ? ' in a way that it rarely does' : ''}`;
  if (hitsAll === true) return `every node ${actions[shape]} when ${node} ${trigger}`;
  const part = slowPart === undefined ? '' : ` (${slowParts[slowPart]})`;
  return `${node} ${actions[shape]}${part} when it ${trigger}`;
}

/** A fault without `moves` has only its main action. */
export function parseEventAmbush(shape: Action, data: Fault['data']): EventAmbush {
  const { event, isRare, nodes, moves = [{ shape, event, isRare }] } = data;
  if (nodes !== undefined && !Array.isArray(nodes))
    throw new Error(`expected the nodes of an ambush as a list, got ${JSON.stringify(nodes)}`);
  if (Array.isArray(moves) && moves.length > 0 && moves.every(isMove))
    return { shape, moves, ...(Array.isArray(nodes) && { nodes: nodes.map(String) }) };
  throw new Error(
    `expected moves with an event (${ambushEvents.join(', ')}) and an action (${eventVariants.join(', ')}), got ${JSON.stringify(moves)}`,
  );
}

function isMove(value: unknown): value is AmbushMove {
  const { shape = '', event, slowPart } = (value ?? {}) as Partial<AmbushMove>;
  return (
    isEventVariant(shape) &&
    ambushEvents.some((each) => each === event) &&
    (slowPart === undefined || Object.hasOwn(slowParts, slowPart))
  );
}
