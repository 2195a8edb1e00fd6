// An HTTP/1.1 client on the simulated network, without the overhead of the streams of `node:http`.
import { validateHeaderName, validateHeaderValue } from 'node:http';
import { type Address, formatAddress } from '../../../core/cluster/cluster.ts';
import type {
  ConnectionEvents,
  Connector,
  VirtualConnection,
  VirtualNetwork,
} from '../../../core/simulation/virtual-network.ts';
import type { Reply } from '../clients/http-reply.ts';
import { ResponseReader } from './http1-response.ts';
import type { TlsIdentity } from '../tls-identity.ts';
import { createSocketError, resolveHost } from './socket.ts';
import { withTls } from './tls.ts';

interface Request {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | undefined;
  readonly signal: AbortSignal;
}

/** A pool of persistent connections. */
export class VirtualAgent {
  readonly #network: VirtualNetwork;
  #connections: Connection[] = [];

  constructor(network: VirtualNetwork) {
    this.#network = network;
  }

  send(to: Address, request: Request, tls?: TlsIdentity): Promise<Reply> {
    const { signal } = request;
    if (signal.aborted) return Promise.resolve({ kind: 'unsent', error: signal.reason as unknown });
    let connection = this.#connections.findLast((each) => each.isIdleFor(to));
    if (connection === undefined) {
      connection = new Connection(withTls(this.#network, tls), to);
      this.#connections = [
        ...this.#connections.filter(({ state }) => state !== 'closed'),
        connection,
      ];
    }
    return connection.send(request);
  }

  destroy(): void {
    for (const connection of this.#connections.splice(0)) connection.fail(hangUp);
  }
}

const hangUp = Object.assign(new Error('socket hang up'), { code: 'ECONNRESET' });

interface Pending {
  readonly bytes: Uint8Array;
  readonly reader: ResponseReader;
  readonly signal: AbortSignal;
  readonly resolve: (reply: Reply) => void;
}

class Connection implements ConnectionEvents {
  state: 'connecting' | 'open' | 'closed' = 'connecting';
  readonly #to: Address;
  readonly #socket: VirtualConnection;
  readonly #abort = (): void => this.fail(this.#pending?.signal.reason);
  #pending: Pending | undefined;

  constructor(network: Connector, to: Address) {
    this.#to = to;
    this.#socket = network.connect(resolveHost(to), to.port, this);
  }

  isIdleFor({ host, port }: Address): boolean {
    return (
      this.state === 'open' &&
      this.#pending === undefined &&
      this.#to.port === port &&
      this.#to.host === host
    );
  }

  send(request: Request): Promise<Reply> {
    const { method, signal } = request;
    return new Promise((resolve) => {
      this.#pending = {
        bytes: encodeRequest(this.#to, request),
        reader: new ResponseReader(method),
        signal,
        resolve,
      };
      signal.addEventListener('abort', this.#abort);
      if (this.state === 'open') this.#socket.write(this.#pending.bytes);
    });
  }

  open(): void {
    this.state = 'open';
    if (this.#pending !== undefined) this.#socket.write(this.#pending.bytes);
  }

  data(bytes: Uint8Array | null): void {
    const reader = this.#pending?.reader;
    try {
      const response = reader?.read(bytes);
      if (response !== undefined) this.#finish(response);
      // Bytes that no request has asked for would be taken for the next response.
      if (bytes === null || (this.#pending === undefined && reader?.isReusable !== true))
        this.fail(hangUp);
    } catch (error) {
      this.fail(error);
    }
  }

  end(): void {
    this.data(null);
  }

  error(code: string, message?: string): void {
    this.fail(createSocketError(code, this.state === 'connecting' ? this.#to : undefined, message));
  }

  /** Closes the connection, and ends its request if it has one. */
  fail(error: unknown): void {
    if (this.state === 'closed') return;
    const lost = this.#pending?.signal.aborted === true ? 'late' : 'lost';
    this.#finish({ kind: this.state === 'connecting' ? 'unsent' : lost, error });
    this.state = 'closed';
    this.#socket.close();
  }

  #finish(reply: Reply): void {
    this.#pending?.signal.removeEventListener('abort', this.#abort);
    this.#pending?.resolve(reply);
    this.#pending = undefined;
  }
}

/** As in `node:http`, the other methods state the length of an empty body. */
const methodsWithoutBody = new Set(['GET', 'HEAD', 'DELETE', 'OPTIONS', 'TRACE']);

function encodeRequest(to: Address, { method, path, headers, body = '' }: Request): Uint8Array {
  const fields = new Map([
    ['host', `Host: ${formatAddress(to)}`],
    ['connection', 'Connection: keep-alive'],
  ]);
  for (const [name, value] of Object.entries(headers)) {
    validateHeaderName(name);
    validateHeaderValue(name, value);
    fields.set(name.toLowerCase(), `${name}: ${value}`);
  }
  const isChunked = fields.has('transfer-encoding');
  if (!isChunked && !fields.has('content-length') && !methodsWithoutBody.has(method))
    fields.set('content-length', 'Content-Length: 0');
  const chunk =
    body === '' || !isChunked ? body : `${Buffer.byteLength(body).toString(16)}\r\n${body}\r\n`;
  const head = [`${method} ${path} HTTP/1.1`, ...fields.values()].join('\r\n');
  return Buffer.from(`${head}\r\n\r\n${chunk}${isChunked ? '0\r\n\r\n' : ''}`);
}
