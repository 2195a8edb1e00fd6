import type { Address } from '../../../../core/cluster/cluster.ts';
import { pollEvents } from '../abi.ts';
import { ByteQueue } from './byte-queue.ts';
import { errors } from '../errors.ts';
import { type IpHost, IpSocket, type Path } from './ip.ts';
import type { NodeId } from '../../../../core/cluster/node-id.ts';
import { KeepAlive } from './keep-alive.ts';
import { ReliableStream } from './reliable-stream.ts';
import { type Directions, type Received, type SocketOptions, socketTypes } from './socket.ts';
import type { MessageWatch } from '../../trace.ts';

/** The bytes that a sender may be ahead of the reader: the buffers of both ends together. */
const windowBytes = 1 << 20;
/** The probability that data between nodes arrives in two parts. */
const splitProbability = 1 / 32;
/** What Linux's defaults of `tcp_syn_retries` and `tcp_retries2` come to. */
const timeoutsMs = { connecting: 127_000, open: 925_000 } as const;
const stateNumbers = {
  established: 1,
  connecting: 2,
  closed: 7,
  closeWait: 8,
  listening: 10,
} as const;

/** How the timeline describes the error with which a connection ends. */
const endingsByError: Readonly<Record<number, string>> = {
  [errors.ECONNREFUSED]: 'refused',
  [errors.ECONNRESET]: 'broken by a reset',
  [errors.EPIPE]: 'broken, so writes fail',
  [errors.ETIMEDOUT]: 'timed out',
};

/** A TCP socket, with the results and errors of Linux. */
export class TcpSocket extends IpSocket {
  readonly protocol = 'tcp';
  readonly type = socketTypes.stream;
  #state: 'new' | 'listening' | 'connecting' | 'open' | 'reset' | 'closed' = 'new';
  readonly #backlog: TcpSocket[] = [];
  #peer: TcpSocket | undefined;
  /** The port of the latest `connect`. `remote` is set only if that succeeds. */
  #dialedPort = 0;
  #stream: ReliableStream | undefined;
  readonly #input = new ByteQueue();
  /** What was written in this turn, which leaves as one segment. */
  readonly #output = new ByteQueue();
  #unreadBytes = 0;
  #hasInputEnded = false;
  #hasOutputEnded = false;
  #hasSentReset = false;
  /** Whether the connection has ended here without a word to the peer. See `#forget`. */
  #isForgotten = false;
  #hasReceivedFin = false;
  /** Whether a `connect` has yet to report its outcome. */
  #isConnectPending = false;
  #keepAlive: KeepAlive | undefined;

  override listen(): number {
    if (this.#state !== 'new') return this.isListening() ? 0 : errors.EINVAL;
    if (!this.host.canListen(this)) return errors.EADDRINUSE;
    this.#state = 'listening';
    return this.local.port === 0 ? this.host.bind(this, this.local) : 0;
  }

  override isListening(): boolean {
    return this.#state === 'listening';
  }

  isConnected(): boolean {
    return this.#state === 'open' && !(this.#hasReceivedFin && this.#hasOutputEnded);
  }

  /** Returns `tcpi_state`. */
  getStateNumber(): number {
    if (this.#state === 'connecting' || this.#state === 'listening')
      return stateNumbers[this.#state];
    if (!this.isConnected()) return stateNumbers.closed;
    return this.#hasReceivedFin ? stateNumbers.closeWait : stateNumbers.established;
  }

  override setOption(name: keyof SocketOptions, value: number): void {
    super.setOption(name, value);
    if (name === 'keepAlive' || name === 'keepIdleSeconds') this.#keepAlive?.restart();
  }

  override accepts(ip: string): boolean {
    return this.#state === 'listening' && super.accepts(ip);
  }

  override accept(): TcpSocket | number {
    return this.#state === 'listening' ? (this.#backlog.shift() ?? errors.EAGAIN) : errors.EINVAL;
  }

  connect(to: Address): number {
    if (this.#isConnectPending) return this.#finishConnect();
    if (this.#state !== 'new') return errors.EISCONN;
    const path = this.findPath(to);
    if (typeof path === 'number') return path;
    const { target } = path;
    if (target === undefined) return errors.ENETUNREACH;
    this.local = path.from;
    this.#dialedPort = to.port;
    this.#state = 'connecting';
    this.#isConnectPending = true;
    this.#openStream(target).send(() => this.#arriveAt(target, path));
    return errors.EINPROGRESS;
  }

  peek(maxBytes: number): Uint8Array {
    return this.#input.peek(maxBytes);
  }

  isReadable(afterBytes: number): boolean {
    return (
      this.#input.length > afterBytes ||
      this.#hasInputEnded ||
      this.#state === 'new' ||
      this.isListening()
    );
  }

  poll(): number {
    const { input, output, error, hangUp, inputEnded } = pollEvents;
    if (this.isListening()) return this.#backlog.length > 0 ? input : 0;
    if (this.#state === 'connecting') return 0;
    if (this.#state === 'new') return output | hangUp;
    const hasOutputEnded = this.#hasOutputEnded || this.#state === 'reset';
    return (
      (this.#input.length > 0 ? input : 0) |
      (this.#hasInputEnded ? input | inputEnded : 0) |
      (hasOutputEnded || this.#unreadBytes < windowBytes ? output : 0) |
      (hasOutputEnded && this.#hasInputEnded ? hangUp : 0) |
      (this.error === 0 ? 0 : error)
    );
  }

  receive(maxBytes: number, isPeek: boolean): Received | number {
    const bytes = isPeek && this.#input.length > 0 ? this.peek(maxBytes) : this.read(maxBytes);
    return typeof bytes === 'number' ? bytes : { bytes };
  }

  override read(maxBytes: number): Uint8Array | number {
    if (this.#state === 'new' || this.isListening()) return errors.ENOTCONN;
    if (!this.isReadable(0)) return errors.EAGAIN;
    // EPIPE stands for a reset after the end of the input, which only a writer notices.
    if (this.#input.length === 0 && this.error !== 0 && this.error !== errors.EPIPE)
      return this.takeError();
    const bytes = this.#input.take(maxBytes);
    if (this.#peer !== undefined) this.#peer.#openWindow(bytes.length);
    return bytes;
  }

  countWritableBytes(): number {
    return this.#state === 'open' && !this.#hasOutputEnded ? windowBytes - this.#unreadBytes : 0;
  }

  write(bytes: Uint8Array): number {
    if (this.#state === 'connecting') return errors.EAGAIN;
    if (this.#state !== 'open' || this.#hasOutputEnded) return this.takeError() || errors.EPIPE;
    if (bytes.length === 0) return 0;
    const length = Math.min(bytes.length, this.countWritableBytes());
    if (length === 0) return errors.EAGAIN;
    if (this.#output.length === 0) this.host.network.time.soon(() => this.#flush());
    this.#output.push(Buffer.from(length === bytes.length ? bytes : bytes.subarray(0, length)));
    this.#unreadBytes += length;
    return length;
  }

  shutDown({ input, output }: Directions): number {
    if (this.#state === 'connecting') {
      this.#abort(errors.ECONNRESET);
      return 0;
    }
    if (this.isListening()) {
      if (input) this.#stopListening();
      return 0;
    }
    if (!this.isConnected()) return errors.ENOTCONN;
    this.#isConnectPending = false;
    if (input) this.#hasInputEnded = true;
    if (output) this.#endOutput();
    this.onChange?.();
    return 0;
  }

  override resetIfConnectedTo(host: IpHost): void {
    if (this.#state === 'open' && this.#stream?.to === host) this.#abort(errors.ECONNRESET);
  }

  close(): void {
    this.host.unbind(this);
    if (this.isListening()) this.#stopListening();
    const isClean = this.#input.length === 0 && this.options.lingerSeconds !== 0;
    if (this.#state === 'open' && !this.host.hasPower) this.#forget();
    else if (this.#state === 'open' && isClean) this.#endOutput();
    else if (this.#state !== 'reset') this.#sendReset();
    this.#state = 'closed';
    this.#stopKeepAlive();
  }

  #stopListening(): void {
    for (const waiting of this.#backlog.splice(0)) {
      waiting.setOption('lingerSeconds', 0);
      waiting.close();
    }
    this.#state = 'new';
    this.onChange?.();
  }

  #finishConnect(): number {
    if (this.#state === 'connecting') return errors.EALREADY;
    this.#isConnectPending = false;
    if (this.#state === 'open') return 0;
    if (this.#peer === undefined) {
      this.#state = 'new';
      this.#hasInputEnded = false;
    }
    return this.takeError() || errors.ECONNABORTED;
  }

  #openStream(to: IpHost): ReliableStream {
    this.#stream = new ReliableStream(this.host, to);
    this.#stream.onDelay = (waitedNs) => {
      if (this.#state !== 'open' && this.#state !== 'connecting') return;
      if (waitedNs >= 1e6 * (this.options.userTimeoutMs || timeoutsMs[this.#state]))
        this.#timeOut();
    };
    return this.#stream;
  }

  #establish(remote: Address): void {
    const stream = this.#stream as ReliableStream;
    this.#state = 'open';
    this.remote = remote;
    // No other path loses a probe.
    if (this.host.hasLinkTo(stream.to)) {
      this.#keepAlive = new KeepAlive(stream, this.options, {
        acknowledgeProbe: () => this.#peer !== undefined && this.#peer.#acknowledge(),
        onTimeout: () => this.#timeOut(),
      });
    }
    this.onChange?.();
  }

  #stopKeepAlive(): void {
    this.#keepAlive?.stop();
    this.#keepAlive = undefined;
  }

  #arriveAt(target: IpHost, path: Path): void {
    const { from, to } = path;
    if (this.#state !== 'connecting') return;
    const listener = target.find('tcp', path, this.host);
    if (!(listener instanceof TcpSocket)) {
      new ReliableStream(target, this.host).send(() => this.#receiveReset());
      return;
    }
    const server = new TcpSocket(target, listener.isIpv6);
    server.local = to;
    server.options = { ...listener.options };
    server.hints = new Map(listener.hints);
    server.#peer = this;
    this.#peer = server;
    server.#openStream(this.host).send(() => {
      if (this.#state === 'connecting') this.#establish(to);
    });
    server.#establish(from);
    listener.#backlog.push(server);
    listener.onChange?.();
  }

  #send(deliver: (peer: TcpSocket) => void, watch?: MessageWatch): void {
    const peer = this.#peer;
    const stream = this.#stream;
    if (peer === undefined || stream === undefined) return;
    const { hold } = this.host.network;
    const arrive = (): void => {
      watch?.(peer.#state === 'open' ? 'delivered' : 'discarded');
      deliver(peer);
    };
    const reset = (): void => {
      this.#fail(errors.ECONNRESET);
      peer.#fail(errors.ECONNRESET);
    };
    stream.send(
      hold === undefined
        ? arrive
        : () => hold.receive(stream.from.node, stream.to.node, arrive, reset),
      watch,
    );
  }

  #flush(): void {
    if (this.#output.length === 0 || this.#stream === undefined) return;
    const { host } = this;
    const bytes = this.#output.take(Infinity);
    const { to } = this.#stream;
    const watch = this.watchMessage(to, this.remote?.port, bytes);
    const ending = host.hasLinkTo(to)
      ? host.network.drawEnding?.(host.node as NodeId, to.node as NodeId)
      : undefined;
    if (ending === 'resets') this.#abort(errors.ECONNRESET);
    if (ending === 'closes') this.#cut();
    if (ending === 'resets' || ending === 'closes') return;
    host.network.announce(host, to, bytes);
    const isSplit = bytes.length > 1 && host.hasLinkTo(to) && host.rng.float() < splitProbability;
    const at = isSplit ? host.rng.int(1, bytes.length - 1) : 0;
    if (isSplit) {
      this.#send((peer) => {
        if (peer.#state === 'open') watch?.({ firstBytes: at });
        peer.#receive(bytes.subarray(0, at), host);
      });
    }
    this.#send((peer) => peer.#receive(isSplit ? bytes.subarray(at) : bytes, host), watch);
    if (ending === 'idleCloses') this.#cut();
  }

  /** Ends the connection as a proxy between the two ends would. Each reads the end of its input. */
  #cut(): void {
    const end = (socket: TcpSocket): void => {
      socket.#hasReceivedFin = true;
      socket.#fail(errors.EPIPE);
    };
    this.#send(end);
    end(this);
  }

  #receive(bytes: Uint8Array, from: IpHost): void {
    if (this.#state === 'closed' || this.#isForgotten) this.#sendReset();
    if (this.#hasInputEnded && this.#hasOutputEnded && this.#state === 'open')
      this.#abort(errors.ECONNRESET);
    if (this.#state !== 'open') return;
    this.#keepAlive?.noteActivity();
    this.#input.push(bytes);
    this.host.network.onArrival({ from, to: this.host }, bytes);
    this.onChange?.();
  }

  #openWindow(bytes: number): void {
    const wasFull = this.#unreadBytes === windowBytes;
    this.#unreadBytes -= bytes;
    if (wasFull) this.onChange?.();
  }

  #endOutput(): void {
    if (this.#hasOutputEnded) return;
    this.#flush();
    this.#hasOutputEnded = true;
    this.#recordEnding('closed (FIN)');
    this.#send((peer) => {
      if (!peer.#acknowledge()) return;
      if (peer.#state === 'open') peer.#recordEnding('closed by the peer');
      peer.#hasReceivedFin = true;
      peer.#hasInputEnded = true;
      peer.onChange?.();
    });
  }

  /** Linux sends a reset once, but again for each retransmission or keepalive probe of the peer. */
  #sendReset(): void {
    if (this.#hasSentReset) return;
    this.#hasSentReset = true;
    this.#flush();
    this.#stream?.abandon();
    if (this.#peer !== undefined) this.#recordEnding('reset (RST)');
    this.#send((peer) => peer.#receiveReset());
  }

  /**
   * Ends the connection without telling the peer, as a power loss or a timeout does. The connection
   * is then half open: the peer gets a reset only in answer to a packet (RFC 9293, 3.5.1), so a peer
   * that only reads, without a timeout or keep-alive, waits for ever.
   */
  #forget(): void {
    const peer = this.#peer as TcpSocket;
    // Linux repeats a SYN, and probes a full window. dtest's own clients are spared the wait.
    const isProbing = peer.#state === 'connecting' || peer.#unreadBytes === windowBytes;
    if (isProbing || !this.host.hasLinkTo(peer.host)) this.#sendReset();
    else this.#stream?.abandon();
    this.#output.take(Infinity);
    this.#isForgotten = true;
  }

  /** Receives a packet without data. Returns false if the answer is a reset. */
  #acknowledge(): boolean {
    if (this.#isForgotten) this.#sendReset();
    return !this.#isForgotten;
  }

  #timeOut(): void {
    if (this.#state === 'open') this.#forget();
    else this.#sendReset();
    this.#fail(errors.ETIMEDOUT);
  }

  #abort(error: number): void {
    this.#sendReset();
    this.#fail(error);
  }

  #receiveReset(): void {
    this.#stream?.abandon();
    if (this.#state === 'connecting') this.#fail(errors.ECONNREFUSED);
    else if (this.isConnected())
      this.#fail(this.#hasReceivedFin ? errors.EPIPE : errors.ECONNRESET);
  }

  /** Reports a step in the end of a connection to another node, if the run is recorded. */
  #recordEnding(ending: string): void {
    const { host } = this;
    const observer = host.network.time.trace?.programs;
    const to = this.#stream?.to;
    if (observer === undefined || to === undefined || !host.hasPower || !host.hasLinkTo(to)) return;
    const channel = `tcp ${this.local.port}>${this.remote?.port ?? this.#dialedPort}`;
    const text = `${channel} to ${to.node as NodeId}: ${ending}`;
    observer.record(host.node as NodeId, { kind: 'close', text });
  }

  #fail(error: number): void {
    if (this.#state === 'closed' || this.#state === 'reset') return;
    this.#recordEnding(endingsByError[error] ?? 'broken');
    this.error = error;
    this.#state = 'reset';
    this.#hasInputEnded = true;
    this.#stopKeepAlive();
    this.onChange?.();
  }
}
