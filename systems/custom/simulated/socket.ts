import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { type Address, formatAddress } from '../../../core/cluster/cluster.ts';
import type { Connector, VirtualConnection } from '../../../core/simulation/virtual-network.ts';

/** Like `net.connect`, with the members that `node:http` and dtest's clients use. */
export function connectVirtually(network: Connector, to: Address): Socket {
  return new VirtualSocket(network, to) as Duplex as Socket;
}

export function resolveHost({ host }: Address): string {
  return host === 'localhost' ? '127.0.0.1' : host;
}

/** Creates the error of a real socket that was connecting to an address, or else reading. */
export function createSocketError(
  code: string,
  connectingTo: Address | undefined,
  message = connectingTo ? `connect ${code} ${formatAddress(connectingTo)}` : `read ${code}`,
): Error {
  return Object.assign(new Error(message), { code });
}

/** Streams defer work only with `process.nextTick`, which runs before virtual time advances. */
class VirtualSocket extends Duplex {
  connecting = true;
  readonly #connection: VirtualConnection;

  constructor(network: Connector, to: Address) {
    super({ allowHalfOpen: false });
    this.#connection = network.connect(resolveHost(to), to.port, {
      open: () => {
        this.connecting = false;
        this.emit('connect');
      },
      data: (bytes) => void this.push(bytes),
      end: () => {
        this.push(null);
        this.read(0);
      },
      error: (code, message) =>
        void this.destroy(createSocketError(code, this.connecting ? to : undefined, message)),
    });
  }

  get readyState(): string {
    return !this.connecting && this.readable && this.writable ? 'open' : 'closed';
  }

  override _read(): void {
    // Data is pushed as it arrives.
  }

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    if (chunk.length > 0) this.#connection.write(chunk);
    done();
  }

  override _final(done: () => void): void {
    this.#connection.end();
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#connection.close();
    done(error);
  }

  readonly resetAndDestroy = (): this => this.destroy();
  readonly setKeepAlive = (): this => this;
  readonly setTimeout = (): this => this;
  readonly ref = (): this => this;
  readonly unref = (): this => this;
}
