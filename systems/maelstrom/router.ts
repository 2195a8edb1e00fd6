import type {
  Exchange,
  ExchangeOptions,
  ExchangeMember,
  Lines,
} from '../../core/system/exchange.ts';
import type { Clock } from '../../core/time/clock.ts';
import type { JsonObject } from '../../core/json.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { rngOf } from '../../core/math/rng.ts';
import { readSettings } from '../../core/options/settings.ts';
import { systemClock } from '../custom/system-clock.ts';
import { type Caller, type Callers, createCallers } from './callers.ts';
import { type Links, createLinks } from './links.ts';
import { type WireMessage, encodeMessage, readMessage, readServiceRequest } from './message.ts';
import { type WireNames, createWireNames } from './node-names.ts';
import { type Inboxes, createInboxes } from './inboxes.ts';
import { startServices } from './services/index.ts';
import type { Service } from './services/service.ts';
import { maelstromSettings } from './settings.ts';
import { buildTopology } from './topology.ts';

/** Routes every message of a cluster between nodes, clients and services. */
export interface Router extends Exchange {
  dial(clock: Pick<Clock, 'after'>): Caller;
  isReady(node: NodeId): boolean;
  /**
   * Sends the topology to all nodes, and from now on to each restarted node before any other
   * message. Rejects if a node does not acknowledge it.
   */
  introduce(): Promise<void>;
}

/** A request that only has to be acknowledged. */
type Handshake = JsonObject & { readonly type: string };

interface RouterState {
  readonly options: ExchangeOptions;
  readonly names: WireNames;
  readonly inboxes: Inboxes;
  readonly links: Links;
  readonly callers: Callers;
  readonly services: ReadonlyMap<string, Service>;
  /** Runs the action after the configured latency. */
  readonly later: (act: () => void) => void;
  /** The requests that each node must acknowledge before it is ready. */
  readonly handshakes: ((node: NodeId) => Handshake)[];
}

/** Creates the router of all messages between a cluster's nodes, clients and services. */
export function createRouter(options: ExchangeOptions): Router {
  const { nodes, settings, seed } = options;
  const { latency, topology } = readSettings(maelstromSettings, settings);
  const names = createWireNames(nodes);
  const state: RouterState = {
    options,
    names,
    inboxes: createInboxes(names.all),
    links: createLinks(nodes),
    callers: createCallers(names),
    services: startServices(rngOf(seed, 'services')),
    later: latency === 0 ? (act) => act() : (act) => void systemClock.after(latency, act),
    handshakes: [(node) => ({ type: 'init', node_id: names.toWire(node), node_ids: names.all })],
  };
  const { inboxes, callers } = state;
  return {
    network: state.links.network,
    admit: (id, lines) => admit(state, id, lines),
    dial: (clock) => callers.open(clock, (message) => inboxes.deliver(message)),
    isReady: (node) => inboxes.isReady(names.toWire(node)),
    async introduce() {
      const neighbors = buildTopology(topology, names.all);
      const handshake = (): Handshake => ({ type: 'topology', topology: neighbors });
      state.handshakes.push(handshake);
      const problems = await Promise.all(
        nodes.map((node) => sendHandshake(state, node, handshake())),
      );
      const at = problems.findIndex((problem) => problem !== null);
      if (at >= 0)
        throw new Error(
          `expected ${nodes[at] ?? ''} to acknowledge the topology, but it ${problems[at] ?? ''}`,
        );
    },
  };
}

function admit(state: RouterState, id: NodeId, lines: Lines): ExchangeMember {
  const { inboxes, callers, options } = state;
  const protocolError = Promise.withResolvers<string>();
  const name = state.names.toWire(id);
  const subject = `it (${name} in messages)`;
  inboxes.admit(name, lines);
  lines.onLine((line) => {
    const message = readMessage(line);
    const wrong = typeof message === 'string' ? message : route(state, id, message);
    if (wrong === null) return;
    // Before the node is ready, this fails its start instead.
    if (inboxes.isReady(name)) {
      options.onInvariantViolation({
        invariant: 'speaks-protocol',
        node: id,
        summary: `${subject} ${wrong}`,
      });
    }
    protocolError.resolve(wrong);
  });
  const completeHandshakes = async (): Promise<string | null> => {
    for (const handshake of state.handshakes) {
      const problem = await sendHandshake(state, id, handshake(id));
      if (problem !== null) return problem;
    }
    inboxes.open(name);
    return null;
  };
  return {
    ready: Promise.race([completeHandshakes(), protocolError.promise]),
    leave() {
      inboxes.leave(name, lines);
      callers.lose(id);
    },
  };
}

/** A runtime can be slow to start, especially while the other nodes start too. */
const handshakeTimeoutMs = 30_000;

/** Resolves with null if the node acknowledges the request, and with a clause that says why not otherwise. */
async function sendHandshake(
  { callers, inboxes }: RouterState,
  id: NodeId,
  handshake: Handshake,
): Promise<string | null> {
  using caller = callers.open(systemClock, (message) => inboxes.deliverFirst(message));
  const { type } = handshake;
  const reply = await caller.call(id, handshake, handshakeTimeoutMs);
  if (reply.kind === 'answer' && reply.message.body.type === `${type}_ok`) return null;
  const expected = `{"type": "${type}_ok", "in_reply_to": 1}`;
  if (reply.kind === 'answer') {
    return `answered \`${type}\` with ${JSON.stringify(reply.message.body)}; expected ${expected}`;
  }
  if (reply.kind !== 'late') return `exited before it replied to \`${type}\``;
  return `did not answer \`${type}\` within ${handshakeTimeoutMs / 1000} s; expected ${expected}, and output that is flushed after each line`;
}

/**
 * Routes a message. Returns a clause that says what is wrong with it, or null. Its `src` may differ
 * from the sender, because a node may forward a client's request. Partitions apply to the sender.
 */
function route(state: RouterState, from: NodeId, message: WireMessage): string | null {
  const { names, inboxes, links, callers, services, later } = state;
  const { src, dest } = message;
  const service = services.get(dest);
  const to = names.fromWire(dest);
  if (to !== undefined) {
    later(() => {
      if (from === to) inboxes.deliver(message);
      else links.pass({ from, to }, () => inboxes.deliver(message));
    });
  } else if (callers.isCaller(dest)) callers.take(message, from);
  else if (service !== undefined) {
    later(() => {
      const request = readServiceRequest(message);
      const body = { ...service(src, request), in_reply_to: request.msg_id };
      // A node may need the reply of a service before it can answer `init`.
      later(() => void inboxes.deliverFirst(encodeMessage({ src: dest, dest: src, body })));
    });
  } else {
    const known = [...names.all, ...services.keys()].join(', ');
    return `sent a message to ${JSON.stringify(dest)}; expected one of ${known}, or a client`;
  }
  return null;
}
