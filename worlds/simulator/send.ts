import type { Frame } from '../../bundled/async-node/platform.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { encodePayload } from '../../core/wire/frame-payload.ts';
import type { Ambushes } from './ambush/ambushes.ts';
import type { Deliver, Links } from './links.ts';
import type { Machine } from './machine.ts';
import type { MessageInFlight, MessageCodec } from './message-codec.ts';
import type { Carrier } from './node-connections.ts';
import type { Simulation } from './virtual-time.ts';
import type { SimulatedHold } from './traffic-hold.ts';

/** The components on the path between two machines. */
export interface SendContext {
  readonly time: Simulation;
  readonly network: Links;
  readonly codec: MessageCodec;
  readonly ambushes: Ambushes;
  readonly hold: SimulatedHold;
  readonly machines: ReadonlyMap<NodeId, Machine>;
}

/**
 * Creates a simulated machine's send function, which traces each message and may trigger a fault
 * before the link carries it.
 */
export function createSender(
  from: NodeId,
  context: SendContext,
): (to: NodeId, payload: MessageInFlight) => void {
  const {
    time: { trace },
    codec,
    ambushes,
    machines,
  } = context;
  return (to, payload) => {
    ambushes.activeTrigger()?.sends?.(from);
    trace?.note(from, `sends ${to}`, encodePayload(payload.message));
    const arrived = trace?.carries?.(from, to, payload.message);
    const deliver: Deliver = (isDuplicated) => {
      arrived?.();
      machines.get(to)?.receive(from, isDuplicated ? codec.duplicate(payload) : payload);
    };
    transmit(context, from, to, deliver);
  };
}

/** Creates the same path for the segments of connections. */
export function createCarrier(context: SendContext): Carrier {
  const { time, ambushes } = context;
  return {
    time,
    transmit: (from, to, deliver) => transmit(context, from, to, deliver),
    announce(from, to, frame) {
      ambushes.activeTrigger()?.sends?.(from);
      time.trace?.note(from, `streams to ${to}`, frame);
      return time.trace?.carries?.(from, to, toReadable(frame));
    },
  };
}

/** Sends a packet over a link, unless an ambush has cut it. */
function transmit(
  { network, hold, ambushes: { isolated } }: SendContext,
  from: NodeId,
  to: NodeId,
  arrive: Deliver,
): void {
  const deliver: Deliver = hold.isActive
    ? (isDuplicated) => hold.receive(from, to, () => arrive(isDuplicated))
    : arrive;
  if (isolated.isBetween(from, to)) isolated.stop(from, to, () => network.send(from, to, deliver));
  else network.send(from, to, deliver);
}

/** Explanations show the fields of a message, and most text frames are JSON. */
function toReadable(frame: Frame): unknown {
  try {
    return JSON.parse(typeof frame === 'string' ? frame : new TextDecoder().decode(frame));
  } catch {
    return typeof frame === 'string' ? frame : `${frame.length} bytes`;
  }
}
