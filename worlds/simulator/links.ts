import type { Link, LinkImpairments } from '../../core/cluster/cluster.ts';
import type { NetworkBehavior } from '../../core/simulation/environment.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { Rng } from '../../core/math/rng.ts';
import { sampleMs } from './environment.ts';
import type { Simulation } from './virtual-time.ts';

/** The impairments that end connections. */
export const endings = ['resets', 'closes', 'idleCloses'] as const;

/** The simulated network between nodes. Each directed link has a separate random stream. */
export interface Links {
  /** Sends a message, which may be lost, delayed, duplicated or reordered. */
  send(from: NodeId, to: NodeId, deliver: Deliver): void;
  /** Returns how an impairment ends the connection that is about to send a message, if it does. */
  readonly drawEnding: (from: NodeId, to: NodeId) => (typeof endings)[number] | undefined;
  /** Cuts these links and heals all others. */
  cut(links: readonly Link[]): void;
  /** Impairs these links and removes the impairments of all others. */
  impair(links: readonly (Link & LinkImpairments)[]): void;
  /** Disables background loss and reordering. Injected impairments still apply. */
  calm(): void;
  /** Delays every message by this much more, and keeps their order. */
  readonly setExtraDelay: (delayMs: number) => void;
  readonly counts: LinkCounts;
}

/** Delivers a message. `isDuplicated` is true for both copies of a duplicated message. */
export type Deliver = (isDuplicated: boolean) => void;

export interface LinkCounts {
  sent: number;
  lost: number;
  duplicated: number;
  reordered: number;
  /** The number of messages that a cut dropped or held back. */
  cut: number;
}

interface Network {
  readonly simulation: Simulation;
  conditions: NetworkBehavior;
  extraDelayMs: number;
  readonly rng: Rng;
  /** By sender, then by receiver. */
  readonly lines: Map<NodeId, Map<NodeId, LinkState>>;
  readonly counts: LinkCounts;
  /** Functions that cancel impairments which have not started yet. */
  cancelLater: (() => void)[];
}

interface LinkState {
  readonly rng: Rng;
  isCut: boolean;
  impairments: LinkImpairments;
  impairedSinceNs: number;
  /** Messages held back by a cut. */
  held: Message[];
  lastArrivalNs: number;
}

interface Message {
  /** The position in send order. */
  readonly order: number;
  readonly deliver: Deliver;
  isDuplicated: boolean;
}

const noImpairments: LinkImpairments = { loss: 0, duplication: 0, slowMs: 0 };

/** A cut link holds at most this many messages, like a connection's buffers. */
const maxHeldMessages = 1000;

/** Creates the simulated network between nodes. */
export function createLinks(simulation: Simulation, conditions: NetworkBehavior, rng: Rng): Links {
  const counts = { sent: 0, lost: 0, duplicated: 0, reordered: 0, cut: 0 };
  const network: Network = {
    simulation,
    conditions,
    extraDelayMs: 0,
    rng,
    counts,
    lines: new Map(),
    cancelLater: [],
  };
  return {
    counts,
    send(from, to, deliver) {
      const order = counts.sent++;
      send(network, getLink(network, from, to), { order, deliver, isDuplicated: false });
    },
    drawEnding(from, to) {
      const { impairments, rng: linkRng } = getLink(network, from, to);
      if (impairments === noImpairments) return undefined;
      const ending = endings.find((name) => linkRng.float() < (impairments[name] ?? 0));
      if (ending !== undefined) counts.lost++;
      return ending;
    },
    cut(wanted) {
      const chosen = new Set(wanted.map(({ from, to }) => getLink(network, from, to)));
      for (const state of allLinks(network)) {
        state.isCut = chosen.has(state);
        if (!state.isCut)
          for (const message of takeHeld(state)) scheduleDelivery(network, state, message);
      }
    },
    calm() {
      network.conditions = { ...conditions, loss: 0, reordering: 0 };
    },
    setExtraDelay: (delayMs) => void (network.extraDelayMs = delayMs),
    impair(wanted) {
      for (const cancel of network.cancelLater.splice(0)) cancel();
      for (const state of allLinks(network)) state.impairments = noImpairments;
      for (const link of wanted) startImpairments(network, link);
    },
  };
}

function startImpairments(network: Network, link: Link & LinkImpairments): void {
  const { simulation, cancelLater } = network;
  const { afterMs = 0, from, to } = link;
  const begin = (): void => {
    const impaired = { impairments: link, impairedSinceNs: simulation.nowNs() };
    Object.assign(getLink(network, from, to), impaired);
  };
  if (afterMs === 0) begin();
  else cancelLater.push(simulation.timer(1e6 * afterMs, begin));
}

function allLinks({ lines }: Network): LinkState[] {
  return [...lines.values()].flatMap((ofSender) => [...ofSender.values()]);
}

function getLink({ lines, rng }: Network, from: NodeId, to: NodeId): LinkState {
  const ofSender = lines.get(from) ?? new Map<NodeId, LinkState>();
  let state = ofSender.get(to);
  if (state === undefined) {
    const linkRng = rng.split(`${from}>${to}`);
    state = {
      rng: linkRng,
      isCut: false,
      impairments: noImpairments,
      impairedSinceNs: 0,
      held: [],
      lastArrivalNs: 0,
    };
    lines.set(from, ofSender.set(to, state));
  }
  return state;
}

/**
 * Removes the held messages and returns them in send order. Those in flight during the cut were
 * held last, but were sent first.
 */
function takeHeld(state: LinkState): Message[] {
  return state.held.splice(0).sort((one, other) => one.order - other.order);
}

function send(network: Network, state: LinkState, message: Message): void {
  const { conditions, counts } = network;
  if (state.isCut) {
    block(network, state, message);
    return;
  }
  if (state.rng.float() < either(conditions.loss, state.impairments.loss)) {
    counts.lost++;
    return;
  }
  scheduleDelivery(network, state, message);
  if (state.rng.float() >= either(conditions.duplication, state.impairments.duplication)) return;
  counts.duplicated++;
  message.isDuplicated = true;
  scheduleDelivery(network, state, message);
}

/** The probability that at least one of two independent things happens. */
function either(one: number, other: number): number {
  return one + other - one * other;
}

function block({ conditions, counts }: Network, state: LinkState, message: Message): void {
  counts.cut++;
  if (conditions.holds && state.held.length < maxHeldMessages) state.held.push(message);
}

/**
 * Schedules delivery. Order is preserved as in TCP, except for reordered messages and on slow
 * links.
 */
function scheduleDelivery(network: Network, state: LinkState, message: Message): void {
  const { simulation, conditions, counts } = network;
  const nowNs = simulation.nowNs();
  let arrivalNs = nowNs + 1e6 * (sampleMs(conditions.delayMs, state.rng) + network.extraDelayMs);
  if (state.impairments.slowMs > 0) {
    arrivalNs += 1e6 * state.rng.float() * state.impairments.slowMs;
  } else if (state.rng.float() < conditions.reordering) {
    counts.reordered++;
    arrivalNs += 1e6 * sampleMs(conditions.slowMs, state.rng);
  } else {
    const { backlog = 0 } = state.impairments;
    if (backlog > 0) arrivalNs += backlog * (nowNs - state.impairedSinceNs);
    arrivalNs = Math.max(arrivalNs, state.lastArrivalNs);
    state.lastArrivalNs = arrivalNs;
  }
  simulation.quietly.after(arrivalNs - nowNs, () => {
    if (state.isCut) block(network, state, message);
    else message.deliver(message.isDuplicated);
  });
}
