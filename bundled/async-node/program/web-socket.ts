// The client side of the `ws` package, on connections between nodes. A text frame is sent as it is.
// Every other frame starts with its opcode (RFC 6455, section 5.2).
import type { EventEmitter } from 'node:events';
import type { NodeConnection } from '../env.ts';
import type { Frame } from '../platform.ts';
import type { Connections } from './connections.ts';

export const webSocketService = 'dtest:ws';

/** The first frame of a client, as JSON. The server responds with the protocol that it chose. */
export interface Handshake {
  readonly url: string;
  readonly protocols: readonly string[];
  readonly headers: Readonly<Record<string, string>>;
}

export interface WebSocketContext {
  readonly Emitter: typeof EventEmitter;
  readonly connections: Connections;
  /** Refuses a host that is not a node. */
  readonly findNode: (url: URL) => string;
}

/** The server passes this instead of a URL. */
export interface Accepted {
  readonly connection: NodeConnection;
  readonly protocol: string;
}

export type WebSocketClass = new (
  target: string | URL | Accepted,
  ...rest: unknown[]
) => EventEmitter;

const states = { CONNECTING: 0, OPEN: 1, CLOSING: 2, CLOSED: 3 };
const opcodes = { binary: 2, close: 8, ping: 9, pong: 10 };
const noStatusCode = 1005;
const abnormalClosure = 1006;
/** How long `ws` waits for the peer's close frame. */
const closeTimeoutMs = 30_000;

type Listener = (...args: never[]) => unknown;

// oxlint-disable-next-line max-lines-per-function -- A class must be created in each node.
export function createWebSocketClass({
  Emitter,
  connections,
  findNode,
}: WebSocketContext): WebSocketClass {
  class WebSocket extends Emitter {
    readyState = states.CONNECTING;
    binaryType = 'nodebuffer';
    readonly bufferedAmount = 0;
    url: string | undefined;
    protocol = '';
    /** Not documented by `ws`, but widely used to name the peer. */
    _socket: { readonly remoteAddress: string } | undefined;
    #connection: NodeConnection | undefined;
    #status: readonly [code: number, reason: Buffer] = [abnormalClosure, Buffer.alloc(0)];
    #closeTimer: NodeJS.Timeout | undefined;
    readonly #wrappers = new Map<string, Map<Listener, (...args: unknown[]) => void>>();

    constructor(target: string | URL | Accepted, ...rest: unknown[]) {
      super();
      if (typeof target === 'object' && 'connection' in target) {
        this.#open(target);
        return;
      }
      const url = new URL(target);
      this.url = url.href;
      const protocols = rest.flat().filter((each) => typeof each === 'string');
      const { headers = {} } = (rest.findLast(isOptions) ?? {}) as Partial<Handshake>;
      connections.connect(findNode(url), webSocketService).then(
        (connection) => this.#greet(connection, { url: url.href, protocols, headers }),
        (error: unknown) => process.nextTick(() => this.#fail(error)),
      );
    }

    send(data: unknown, ...rest: unknown[]): void {
      const { binary = typeof data !== 'string' && typeof data !== 'number' } = (rest.find(
        isOptions,
      ) ?? {}) as { binary?: boolean };
      this.#write(binary ? withOpcode(opcodes.binary, data) : toBuffer(data).toString(), rest);
    }

    ping(...args: unknown[]): void {
      this.#write(withOpcode(opcodes.ping, typeof args[0] === 'function' ? '' : args[0]), args);
    }

    pong(...args: unknown[]): void {
      this.#write(withOpcode(opcodes.pong, typeof args[0] === 'function' ? '' : args[0]), args);
    }

    close(code = noStatusCode, reason: unknown = ''): void {
      if (this.readyState === states.CONNECTING) this.terminate();
      if (this.readyState !== states.OPEN) return;
      const status = Buffer.concat([Uint8Array.of(code >> 8, code & 0xff), toBuffer(reason)]);
      this.#connection?.send(withOpcode(opcodes.close, status));
      this.readyState = states.CLOSING;
      this.#closeTimer = setTimeout(() => this.terminate(), closeTimeoutMs);
    }

    terminate(): void {
      if (this.readyState === states.CLOSED) return;
      if (this.readyState === states.CONNECTING) {
        const message = 'WebSocket was closed before the connection was established';
        process.nextTick(() => this.#fail(new Error(message)));
      }
      this.readyState = states.CLOSING;
      this.#connection?.close();
    }

    addEventListener(type: string, listener: Listener, options?: { once?: boolean }): void {
      const wrappers = this.#wrappers.get(type) ?? new Map<Listener, () => void>();
      if (wrappers.has(listener)) return;
      const wrapper = (...args: unknown[]): void => {
        if (options?.once === true) this.removeEventListener(type, listener);
        Reflect.apply(listener, this, [{ type, target: this, ...describeEvent(type, args) }]);
      };
      this.#wrappers.set(type, wrappers.set(listener, wrapper));
      this.on(type, wrapper);
    }

    removeEventListener(type: string, listener: Listener): void {
      const wrapper = this.#wrappers.get(type)?.get(listener);
      this.#wrappers.get(type)?.delete(listener);
      if (wrapper !== undefined) this.off(type, wrapper);
    }

    #greet(connection: NodeConnection, handshake: Handshake): void {
      if (this.readyState !== states.CONNECTING) {
        connection.close();
        return;
      }
      this.#connection = connection;
      connection.send(JSON.stringify(handshake));
      connection.onClose((error) => this.#fail(error ?? new Error('socket hang up')));
      connection.onData((protocol) => {
        this.#open({ connection, protocol: String(protocol) });
        this.emit('open');
      });
    }

    #open({ connection, protocol }: Accepted): void {
      this.#connection = connection;
      this._socket = { remoteAddress: connection.peer };
      this.protocol = protocol;
      this.readyState = states.OPEN;
      connection.onData((frame) => this.#receive(frame));
      connection.onClose(() => this.#end());
    }

    #receive(frame: Frame): void {
      if (typeof frame === 'string') {
        this.emit('message', Buffer.from(frame), false);
        return;
      }
      const payload = Buffer.from(frame.subarray(1));
      if (frame[0] === opcodes.binary) {
        const data = this.binaryType === 'arraybuffer' ? new Uint8Array(payload).buffer : payload;
        this.emit('message', data, true);
      } else if (frame[0] === opcodes.close) {
        this.#status = [payload.readUInt16BE(), payload.subarray(2)];
        this.close(...this.#status);
        this.#connection?.close();
      } else {
        if (frame[0] === opcodes.ping) this.pong(payload);
        this.emit(frame[0] === opcodes.ping ? 'ping' : 'pong', payload);
      }
    }

    #write(frame: Frame, args: readonly unknown[]): void {
      const error =
        this.readyState === states.OPEN
          ? null
          : new Error(`WebSocket is not open: readyState ${this.readyState}`);
      if (error !== null && this.readyState === states.CONNECTING) throw error;
      if (error === null) this.#connection?.send(frame);
      const callback = args.find((each) => typeof each === 'function');
      if (callback !== undefined) process.nextTick(callback, error);
    }

    #fail(error: unknown): void {
      if (this.readyState === states.CLOSED) return;
      this.readyState = states.CLOSING;
      this.emit('error', error);
      this.#end();
    }

    #end(): void {
      clearTimeout(this.#closeTimer);
      this.readyState = states.CLOSED;
      this.emit('close', ...this.#status);
    }
  }
  Object.assign(WebSocket.prototype, states);
  for (const type of ['open', 'message', 'error', 'close']) {
    const handlers = new WeakMap<WebSocket, Listener>();
    Object.defineProperty(WebSocket.prototype, `on${type}`, {
      get(this: WebSocket) {
        return handlers.get(this) ?? null;
      },
      set(this: WebSocket, handler: Listener | null) {
        const previous = handlers.get(this);
        if (previous !== undefined) this.removeEventListener(type, previous);
        handlers.delete(this);
        if (typeof handler !== 'function') return;
        handlers.set(this, handler);
        this.addEventListener(type, handler);
      },
    });
  }
  return Object.assign(WebSocket, states);
}

function isOptions(value: unknown): boolean {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function toBuffer(data: unknown = ''): Buffer {
  if (ArrayBuffer.isView(data)) return Buffer.from(data.buffer, data.byteOffset, data.byteLength);
  return Buffer.from((typeof data === 'number' ? String(data) : data) as string);
}

function withOpcode(opcode: number, data: unknown): Buffer {
  return Buffer.concat([Uint8Array.of(opcode), toBuffer(data)]);
}

/** The fields of the event that `addEventListener` passes. */
function describeEvent(type: string, [first, second]: readonly unknown[]): object {
  if (type === 'message') return { data: second === true ? first : String(first) };
  if (type === 'error') return { error: first, message: (first as Error).message };
  if (type !== 'close') return {};
  return { code: first, reason: String(second), wasClean: first !== abnormalClosure };
}
