import { noData, pollEvents } from '../abi.ts';
import { errors } from '../errors.ts';
import type { Inode } from '../files/inodes.ts';
import { families } from './socket-address.ts';
import { type Directions, type Received, type Rights, Socket, socketTypes } from './socket.ts';

/** The bound sockets, by their file or their abstract name. */
export type UnixNames = Map<Inode | string, UnixSocket>;

/** The default of `net.core.wmem_default`. */
export const bufferBytes = 212_992;

/** A Unix domain socket of any type. Its data arrives at once, as in Linux's af_unix.c. */
export class UnixSocket extends Socket {
  readonly family = families.unix;
  readonly type: number;
  readonly peek?: (maxBytes: number) => Uint8Array;
  /** A path, or an abstract name with its leading zero. It is empty unless the socket is bound. */
  name = '';
  isClosed = false;
  #peer: UnixSocket | undefined;
  #backlog: UnixSocket[] | undefined;
  readonly #input: Received[] = [];
  #inputBytes = 0;
  readonly #blockedSenders = new Set<UnixSocket>();
  #hasInputEnded = false;
  #hasOutputEnded = false;

  constructor(type: number) {
    super();
    this.type = type;
    if (type === socketTypes.stream) this.peek = (maxBytes) => this.#join(maxBytes);
  }

  /** Creates the other end of a connection. */
  createPeer(): UnixSocket {
    this.#peer = new UnixSocket(this.type);
    this.#peer.#peer = this;
    return this.#peer;
  }

  getName(): Uint8Array {
    const isPath = this.name !== '' && !this.name.startsWith('\0');
    return Buffer.concat([
      Uint8Array.of(this.family, 0),
      Buffer.from(isPath ? `${this.name}\0` : this.name, 'latin1'),
    ]);
  }

  getPeerName(): Uint8Array | undefined {
    return this.#peer?.getName();
  }

  override listen(): number {
    if (this.type === socketTypes.datagram) return errors.EOPNOTSUPP;
    if (this.name === '' || this.#peer !== undefined) return errors.EINVAL;
    this.#backlog ??= [];
    return 0;
  }

  override isListening(): boolean {
    return this.#backlog !== undefined;
  }

  override accept(): Socket | number {
    if (this.type === socketTypes.datagram) return errors.EOPNOTSUPP;
    return this.#backlog === undefined ? errors.EINVAL : (this.#backlog.shift() ?? errors.EAGAIN);
  }

  connect(other: UnixSocket): number {
    if (this.type === socketTypes.datagram) {
      if ((other.#peer ?? this) !== this) return errors.EPERM;
      if (this.#peer !== other) this.#disconnect();
      this.#peer = other;
      return 0;
    }
    if (other.#backlog === undefined || other.#hasInputEnded) return errors.ECONNREFUSED;
    if (this.#peer !== undefined) return errors.EISCONN;
    if (this.isListening()) return errors.EINVAL;
    const server = this.createPeer();
    server.name = other.name;
    other.#backlog.push(server);
    other.onChange?.();
    return 0;
  }

  poll(): number {
    const { input, output, error, hangUp, inputEnded } = pollEvents;
    const peer = this.#peer;
    const isFull = peer !== undefined && !peer.isClosed && peer.#inputBytes >= bufferBytes;
    const isUnconnected =
      this.type !== socketTypes.datagram && peer === undefined && !this.isListening();
    if (isFull) peer.#blockedSenders.add(this);
    return (
      ((this.#backlog ?? this.#input).length > 0 ? input : 0) |
      (this.#hasInputEnded ? input | inputEnded : 0) |
      (isFull || this.isListening() ? 0 : output) |
      (isUnconnected || (this.#hasInputEnded && this.#hasOutputEnded) ? hangUp : 0) |
      (this.error === 0 ? 0 : error)
    );
  }

  write(bytes: Uint8Array, rights?: Rights): number {
    const isStream = this.type === socketTypes.stream;
    if (!isStream && this.error !== 0) return this.takeError();
    return this.#peer === undefined ? errors.ENOTCONN : this.sendTo(this.#peer, bytes, rights);
  }

  sendTo(other: UnixSocket, data: Uint8Array, rights?: Rights): number {
    const isStream = this.type === socketTypes.stream;
    if (!isStream && data.length > bufferBytes) return errors.EMSGSIZE;
    if (!isStream && this.error !== 0) return this.takeError();
    if (this.#hasOutputEnded) return errors.EPIPE;
    if (isStream && data.length === 0) return 0;
    if (other.isClosed) {
      this.#disconnect();
      return errors.ECONNREFUSED;
    }
    if ((other.#peer ?? this) !== this) return errors.EPERM;
    if (other.#hasInputEnded) return errors.EPIPE;
    if (other.#inputBytes >= bufferBytes) {
      other.#blockedSenders.add(this);
      return errors.EAGAIN;
    }
    other.#input.push({
      bytes: Buffer.from(data),
      from: this.name === '' ? undefined : this.getName(),
      rights,
    });
    other.#inputBytes += data.length;
    other.onChange?.();
    return data.length;
  }

  receive(maxBytes: number, isPeek: boolean): Received | number {
    const isStream = this.type === socketTypes.stream;
    const isConnection = this.type !== socketTypes.datagram;
    const [first] = this.#input;
    if (isConnection && this.#peer === undefined) return isStream ? errors.EINVAL : errors.ENOTCONN;
    if (this.error !== 0 && (!isStream || first === undefined)) return this.takeError();
    if (first === undefined)
      return isConnection && this.#hasInputEnded ? { bytes: noData } : errors.EAGAIN;
    const received = isStream ? this.#readStream(first, maxBytes) : first;
    if (!isPeek) this.#consume(received.bytes.length);
    return received;
  }

  shutDown({ input, output }: Directions): number {
    this.#end({ input, output });
    if (this.#peer !== undefined && this.type !== socketTypes.datagram)
      this.#peer.#end({ input: output, output: input });
    return 0;
  }

  close(): void {
    this.#close(this.#input.length > 0);
  }

  #close(resets: boolean): void {
    this.isClosed = true;
    for (const { rights } of this.#input) rights?.release();
    if (resets && this.#peer !== undefined && this.type !== socketTypes.datagram)
      this.#peer.error = errors.ECONNRESET;
    this.shutDown({ input: true, output: true });
    for (const waiting of this.#backlog ?? []) waiting.#close(true);
    this.#wakeSenders();
  }

  /** A datagram socket that leaves its peer drops what it has not read. */
  #disconnect(): void {
    const peer = this.#peer;
    this.#peer = undefined;
    if (peer === undefined || this.#input.splice(0).length === 0) return;
    this.#inputBytes = 0;
    if (peer.#peer === this) peer.error = errors.ECONNRESET;
    peer.onChange?.();
  }

  #end({ input, output }: Directions): void {
    this.#hasInputEnded ||= input;
    this.#hasOutputEnded ||= output;
    this.onChange?.();
  }

  /** A read ends with the first message that has descriptors. */
  #readStream({ from }: Received, maxBytes: number): Received {
    let length = 0;
    for (const { bytes, rights } of this.#input) {
      length += bytes.length;
      if (rights !== undefined || length >= maxBytes)
        return { from, rights, bytes: this.#join(Math.min(length, maxBytes)) };
    }
    return { from, bytes: this.#join(maxBytes) };
  }

  #join(maxBytes: number): Uint8Array {
    return Buffer.concat(
      this.#input.map(({ bytes }) => bytes),
      Math.min(maxBytes, this.#inputBytes),
    );
  }

  #consume(length: number): void {
    this.#inputBytes -= length;
    let left = length;
    do {
      const first = this.#input.shift() as Received;
      if (first.bytes.length > left)
        this.#input.unshift({ from: first.from, bytes: first.bytes.subarray(left) });
      left -= first.bytes.length;
    } while (left > 0);
    this.#wakeSenders();
  }

  #wakeSenders(): void {
    for (const sender of this.#blockedSenders) sender.onChange?.();
    this.#blockedSenders.clear();
  }
}
