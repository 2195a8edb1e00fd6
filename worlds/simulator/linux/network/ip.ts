// The hosts of the simulated network, their ports, and what TCP and UDP sockets have in common.
import type { Address } from '../../../../core/cluster/cluster.ts';
import type { NodeId } from '../../../../core/cluster/node-id.ts';
import type { Rng } from '../../../../core/math/rng.ts';
import type { Links } from '../../links.ts';
import type { Simulation } from '../../virtual-time.ts';
import { errors } from '../errors.ts';
import { Socket } from './socket.ts';
import {
  encodeAddress,
  families,
  ipv6Loopback,
  isLoopback,
  loopback,
  wildcard,
} from './socket-address.ts';
import type { MessageWatch } from '../../trace.ts';
import type { SimulatedHold } from '../../traffic-hold.ts';

export interface IpNetwork {
  readonly time: Simulation;
  /** By IP address. */
  readonly hosts: Map<string, IpHost>;
  /**
   * Present if the nodes share `localhost`, as in the local world. A connection to a port there
   * leads to the node that last had it, over the link between the two.
   */
  readonly portOwners: Map<number, IpHost> | undefined;
  /** The ports of the configuration, which are never given out as ephemeral ones. */
  readonly reserved: ReadonlySet<number>;
  /** Sends a packet between two nodes, which may be lost, delayed or duplicated. */
  transmit(from: NodeId, to: NodeId, deliver: () => void): void;
  readonly drawEnding?: Links['drawEnding'] | undefined;
  /** Called before new data is transmitted. */
  announce(from: IpHost, to: IpHost, bytes: Uint8Array): void;
  /** Called when data has reached a socket. */
  onArrival(flow: Flow, bytes: Uint8Array): void;
  /** Can hold a packet after it has crossed its link, before it reaches a socket. */
  readonly backlog: { receive(flow: Flow, deliver: () => void): void };
  /** Can hold or discard data after that, but lets connections open. */
  readonly hold?: SimulatedHold | undefined;
}

/** Packets that must arrive in order: one direction of a connection, or a single datagram. */
export interface Flow {
  readonly from: IpHost;
  readonly to: IpHost;
}

type Protocol = 'tcp' | 'udp';

/** The delay on paths that faults do not affect: within a machine, and to and from clients. */
const directDelayNs = 50_000;
const firstEphemeralPort = 32_768;
const ephemeralPorts = 28_232;

/** The network stack of one machine. */
export class IpHost {
  readonly network: IpNetwork;
  /** Null for the machine of dtest's clients. */
  readonly node: NodeId | null;
  readonly ip: string;
  readonly rng: Rng;
  /** Without power, it neither sends to other nodes nor receives from them. */
  hasPower = true;
  readonly #bound = new Map<number, readonly IpSocket[]>();
  #allocations: number;

  constructor(network: IpNetwork, node: NodeId | null, ip: string, rng: Rng) {
    this.network = network;
    this.node = node;
    this.ip = ip;
    this.rng = rng;
    this.#allocations = rng.int(0, ephemeralPorts);
    network.hosts.set(ip, this);
  }

  /** Returns the machine to which an address leads from here. */
  route({ host, port }: Address): IpHost | undefined {
    if (!isLoopback(host)) return this.network.hosts.get(host);
    const isOwn = this.#bound.get(port)?.some((socket) => socket.accepts(host)) === true;
    return isOwn ? this : (this.network.portOwners?.get(port) ?? this);
  }

  /** Whether packets to a machine cross a link, which may lose them. */
  hasLinkTo(other: IpHost): boolean {
    return other !== this && this.node !== null && other.node !== null;
  }

  send(to: IpHost, deliver: () => void): void {
    if (!this.hasLinkTo(to)) this.network.time.quietly.after(directDelayNs, deliver);
    else if (this.hasPower) this.network.transmit(this.node as NodeId, to.node as NodeId, deliver);
  }

  /**
   * Finds the socket that receives a packet. Clients also reach loopback. As on Linux, a socket that
   * is connected to the sender comes first, and then one that is bound to the exact address. Sockets
   * with `SO_REUSEPORT` share the senders by a hash of their address.
   */
  find(protocol: Protocol, { from, to }: Path, sender: IpHost): IpSocket | undefined {
    const accepts = (socket: IpSocket): boolean =>
      socket.accepts(to.host) || (sender.node === null && socket.accepts(socket.local.host));
    const candidates = (this.#bound.get(to.port) ?? []).filter(
      (socket) => socket.protocol === protocol && accepts(socket) && socket.listensTo(from),
    );
    if (candidates.length < 2) return candidates[0];
    const rank = ({ remote, local }: IpSocket): number =>
      (remote === undefined ? 0 : 2) + (local.host === to.host ? 1 : 0);
    const bestRank = Math.max(...candidates.map(rank));
    const best = candidates.filter((socket) => rank(socket) === bestRank);
    if (best.some(({ options }) => options.reusePort === 0)) return best[0];
    return this.rng.split(`${from.host}:${from.port}`).pick(best);
  }

  /** Breaks the connections of dtest's clients to this machine. */
  resetClientConnections(): void {
    for (const host of this.network.hosts.values()) {
      if (host.node !== null) continue;
      for (const socket of [...host.#bound.values()].flat()) socket.resetIfConnectedTo?.(this);
    }
  }

  isListening(port: number): boolean {
    return (
      this.#bound
        .get(port)
        ?.some((socket) => socket.protocol === 'tcp' && socket.accepts(socket.local.host)) === true
    );
  }

  bind(socket: IpSocket, { host, port: wanted }: Address): number {
    if (host !== wildcard && host !== this.ip && !isLoopback(host)) return errors.EADDRNOTAVAIL;
    if (socket.local.port !== 0) return errors.EINVAL;
    const port = wanted === 0 ? this.#findFreePort() : wanted;
    if (port === undefined) return errors.EADDRNOTAVAIL;
    const others = this.#bound.get(port) ?? [];
    if (others.some((other) => socket.conflictsWith(other, host))) return errors.EADDRINUSE;
    socket.local = { host, port };
    this.#bound.set(port, [...others, socket]);
    this.network.portOwners?.set(port, this);
    return 0;
  }

  /** Two sockets with `SO_REUSEADDR` can share an address only until one of them listens. */
  canListen(socket: IpSocket): boolean {
    const { host, port } = socket.local;
    return (
      this.#bound
        .get(port)
        ?.some((other) => other !== socket && socket.conflictsWith(other, host)) !== true
    );
  }

  unbind(socket: IpSocket): void {
    const { port } = socket.local;
    const others = this.#bound.get(port)?.filter((each) => each !== socket) ?? [];
    if (others.length > 0) this.#bound.set(port, others);
    else this.#bound.delete(port);
  }

  #findFreePort(): number | undefined {
    for (let tries = 0; tries < ephemeralPorts; tries++) {
      const port = firstEphemeralPort + (this.#allocations++ % ephemeralPorts);
      const owner = this.network.portOwners?.get(port) ?? this;
      if (!this.#bound.has(port) && !owner.#bound.has(port) && !this.network.reserved.has(port))
        return port;
    }
    return undefined;
  }
}

export abstract class IpSocket extends Socket {
  abstract readonly protocol: Protocol;
  readonly host: IpHost;
  readonly isIpv6: boolean;
  readonly family: number;
  local: Address = { host: wildcard, port: 0 };
  /** Undefined unless it is connected. */
  remote: Address | undefined;

  constructor(host: IpHost, isIpv6: boolean) {
    super();
    this.family = isIpv6 ? families.ipv6 : families.ipv4;
    this.host = host;
    this.isIpv6 = isIpv6;
  }

  abstract connect(to: Address): number;

  /** Absent for a protocol without connections. */
  resetIfConnectedTo?(host: IpHost): void;

  getName(): Uint8Array {
    return encodeAddress(this.local, this.isIpv6);
  }

  getPeerName(): Uint8Array | undefined {
    return this.remote && encodeAddress(this.remote, this.isIpv6);
  }

  /** Whether it receives what is sent to its port at this IP address. */
  accepts(ip: string): boolean {
    return this.#covers(this.local.host, ip);
  }

  /** Whether it is unconnected, or connected to this sender. */
  listensTo(sender: Address): boolean {
    const { host, port } = this.remote ?? sender;
    return host === sender.host && port === sender.port;
  }

  /** Whether another socket keeps this one from having the same port at an IP address. */
  conflictsWith(other: IpSocket, host: string): boolean {
    const bothHave = (name: 'reusePort' | 'reuseAddress'): boolean =>
      this.options[name] !== 0 && other.options[name] !== 0;
    if (other.protocol !== this.protocol || bothHave('reusePort')) return false;
    if (bothHave('reuseAddress') && !other.isListening()) return false;
    return [host, other.local.host, ipv6Loopback].some(
      (ip) => this.#covers(host, ip) && other.#covers(other.local.host, ip),
    );
  }

  #covers(bound: string, ip: string): boolean {
    if (bound !== wildcard) return bound === ip;
    return ip === ipv6Loopback ? this.isIpv6 : this.options.ipv6Only === 0;
  }

  /** Reports data for another node, if the run is recorded. */
  protected watchMessage(
    target: IpHost,
    port: number | undefined,
    bytes: Uint8Array,
  ): MessageWatch | undefined {
    const observer = this.host.network.time.trace?.programs;
    if (observer === undefined || !this.host.hasLinkTo(target)) return undefined;
    const link = { from: this.host.node as NodeId, to: target.node as NodeId };
    return observer.send(link, `${this.protocol} ${this.local.port}>${String(port)}`, bytes);
  }

  /** Chooses the ends of a packet, and binds the socket if necessary. */
  protected findPath(wanted: Address): Path | number {
    const own = this.isIpv6 ? ipv6Loopback : loopback;
    const to = wanted.host === wildcard ? { ...wanted, host: own } : wanted;
    const target = this.host.route(to);
    const result = this.local.port === 0 ? this.host.bind(this, this.local) : 0;
    if (result < 0) return result;
    if (this.local.host !== wildcard) return { from: this.local, to, target };
    const host = to.host === ipv6Loopback ? to.host : isLoopback(to.host) ? loopback : this.host.ip;
    return { from: { ...this.local, host }, to, target };
  }
}

export interface Path {
  readonly from: Address;
  readonly to: Address;
  /** Undefined if the address is outside the cluster. */
  readonly target: IpHost | undefined;
}
