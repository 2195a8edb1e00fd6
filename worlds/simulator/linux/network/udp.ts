import type { Address } from '../../../../core/cluster/cluster.ts';
import { pollEvents } from '../abi.ts';
import { errors } from '../errors.ts';
import { IpSocket } from './ip.ts';
import { encodeAddress, nameServer } from './socket-address.ts';
import { type Directions, type Received, socketTypes } from './socket.ts';

interface Datagram {
  readonly from: Address;
  readonly bytes: Uint8Array;
}

const maxDatagramBytes = 65_507;
/** About as many small datagrams as fit into Linux's default buffer. */
const maxQueuedDatagrams = 256;

/** A UDP socket. The links lose, duplicate and reorder its datagrams. */
export class UdpSocket extends IpSocket {
  readonly protocol = 'udp';
  readonly type = socketTypes.datagram;
  readonly #queue: Datagram[] = [];
  /** Its address before the first `connect`. */
  #unconnected: Address | undefined;
  #hasInputEnded = false;
  #hasOutputEnded = false;

  /** Succeeds for any address, because programs connect to a public one to learn their own. */
  connect(to: Address): number {
    const path = this.findPath(to);
    if (typeof path === 'number') return path;
    this.#unconnected ??= this.local;
    this.local = path.from;
    this.remote = path.to;
    return 0;
  }

  disconnect(): number {
    this.local = this.#unconnected ?? this.local;
    this.remote = undefined;
    return 0;
  }

  sendTo(address: Address, data: Uint8Array): number {
    if (data.length > maxDatagramBytes) return errors.EMSGSIZE;
    if (this.error !== 0) return this.takeError();
    const path = this.findPath(address);
    if (typeof path === 'number') return path;
    if (this.#hasOutputEnded) return errors.EPIPE;
    const { from, to, target } = path;
    const bytes = Buffer.from(data);
    if (to.host === nameServer) {
      this.host.send(this.host, () => this.#deliver({ from: to, bytes: denyName(bytes) }));
      return bytes.length;
    }
    if (target === undefined) return errors.ENETUNREACH;
    const { network } = this.host;
    const flow = { from: this.host, to: target };
    const watch = this.watchMessage(target, to.port, bytes);
    const deliver = (): void => {
      network.onArrival(flow, bytes);
      const receiver = target.find('udp', path, this.host);
      const isWanted = receiver instanceof UdpSocket;
      watch?.(isWanted ? 'delivered' : 'discarded');
      if (isWanted) receiver.#deliver({ from, bytes });
      else if (this.remote !== undefined && this.listensTo(to))
        target.send(this.host, () => this.#refuse());
    };
    network.announce(this.host, target, bytes);
    const { hold } = network;
    const arrive =
      hold === undefined ? deliver : () => hold.receive(this.host.node, target.node, deliver);
    this.host.send(target, () => {
      network.backlog.receive(flow, arrive);
      watch?.('arrived');
    });
    return bytes.length;
  }

  receive(_maxBytes: number, isPeek: boolean): Received | number {
    if (this.error !== 0) return this.takeError();
    const datagram = isPeek ? this.#queue[0] : this.#queue.shift();
    return datagram
      ? { ...datagram, from: encodeAddress(datagram.from, this.isIpv6) }
      : errors.EAGAIN;
  }

  /** It takes effect even if it fails, and programs use that to wake a thread that receives. */
  shutDown({ input, output }: Directions): number {
    this.#hasInputEnded ||= input;
    this.#hasOutputEnded ||= output;
    this.onChange?.();
    return this.remote === undefined ? errors.ENOTCONN : 0;
  }

  write(bytes: Uint8Array): number {
    if (this.remote !== undefined) return this.sendTo(this.remote, bytes);
    if (this.local.port === 0) this.host.bind(this, this.local);
    return errors.EDESTADDRREQ;
  }

  isReadable(): boolean {
    return this.#queue.length > 0 || this.error !== 0;
  }

  poll(): number {
    const { input, output, error, hangUp, inputEnded } = pollEvents;
    return (
      output |
      (this.#queue.length > 0 ? input : 0) |
      (this.#hasInputEnded ? input | inputEnded : 0) |
      (this.#hasInputEnded && this.#hasOutputEnded ? hangUp : 0) |
      (this.error === 0 ? 0 : error)
    );
  }

  close(): void {
    this.host.unbind(this);
  }

  #deliver(datagram: Datagram): void {
    if (this.#queue.length < maxQueuedDatagrams) this.#queue.push(datagram);
    this.onChange?.();
  }

  #refuse(): void {
    this.error = errors.ECONNREFUSED;
    this.onChange?.();
  }
}

/** Turns a DNS query into the response that its name does not exist (RFC 1035, 4.1.1). */
function denyName(query: Uint8Array): Uint8Array {
  return Buffer.concat([query.subarray(0, 2), Uint8Array.of(0x81, 0x83), query.subarray(4)]);
}
