import type { Address } from '../../../core/cluster/cluster.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Rng } from '../../../core/math/rng.ts';
import type { TransportName } from '../../../core/system/transport.ts';
import type { Log } from '../log.ts';
import type { Carrier } from './carrier.ts';
import { type InboundLimits, createInbound } from './inbound.ts';
import { type Outbound, type OutboundLimits, createOutbound } from './outbound.ts';
import type { PeerCounters, PeerTransport } from './peer-transport.ts';

export interface TransportOptions {
  readonly name: TransportName;
  readonly carrier: Carrier;
  readonly self: NodeId;
  readonly nodes: readonly NodeId[];
  /** The cluster name. Peers that present a different one are rejected. */
  readonly cluster: string;
  readonly listen: Address;
  readonly peers: Readonly<Record<NodeId, Address>>;
  readonly rng: Rng;
  readonly log: Log;
  readonly limits?: Partial<TransportLimits>;
}

export type TransportLimits = InboundLimits & OutboundLimits;

const defaultLimits: TransportLimits = {
  maxQueueBytes: 32 << 20,
  maxInboundConnections: 256,
  handshakeTimeoutMs: 3000,
  idleTimeoutMs: 15_000,
  dialTimeoutMs: 1000,
  pingMs: 500,
  silenceMs: 2000,
  firstRetryMs: 25,
  maxRetryMs: 500,
};

/**
 * Creates the peer transport. Each pair of nodes has one connection per direction: A's messages to
 * B use the connection that A opened, on which only pongs come back.
 */
export function createPeerTransport(options: TransportOptions): PeerTransport {
  const { name, carrier, self, nodes, cluster, listen, rng, log } = options;
  const limits = { ...defaultLimits, ...options.limits };
  const links = new Map<NodeId, Outbound>();
  const counters: PeerCounters = {
    connects: 0,
    sentFrames: 0,
    sentBytes: 0,
    receivedFrames: 0,
    receivedBytes: 0,
    droppedFrames: 0,
    rejectedConnections: 0,
  };
  const inbound = createInbound({
    self,
    nodes,
    cluster,
    listen,
    transport: name,
    acceptor: carrier.createAcceptor(),
    log,
    counters,
    ...limits,
  });
  return {
    async start(onMessage) {
      await inbound.start(onMessage);
      for (const to of nodes) {
        const address = options.peers[to];
        if (to === self || address === undefined) continue;
        const hello = { cluster, from: self, to };
        const link = { carrier, hello, address, log, counters, rng: rng.split(to) };
        links.set(to, createOutbound({ ...limits, ...link }));
      }
    },
    send: (to, payload) => links.get(to)?.send(payload),
    async close() {
      for (const link of links.values()) link.close();
      await inbound.close();
    },
    get stats() {
      const connected = [...links.values()].filter((link) => link.isConnected()).length;
      return { connected, inbound: inbound.countConnections(), ...counters };
    },
  };
}
