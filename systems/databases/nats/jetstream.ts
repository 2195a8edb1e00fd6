import { loadLibrary } from '../library.ts';
import type { Address } from '../types.ts';

export const natsLibrary = '@nats-io/transport-node';

/**
 * The part of the library that dtest uses. It is declared here because the library may not be
 * installed at compile time.
 */
interface Library {
  connect(options: {
    readonly servers: string;
    readonly reconnect: boolean;
    readonly ignoreClusterUpdates: boolean;
    readonly timeout: number;
  }): Promise<Connection>;
}

interface Connection {
  request(
    subject: string,
    payload: string,
    options: { readonly timeout: number; readonly noMux: boolean },
  ): Promise<Message>;
  isClosed(): boolean;
  close(): Promise<void>;
}

export interface Message {
  readonly reply?: string;
  /** Undefined if the message has no headers. `code` is 0 if they report no error. */
  readonly headers?: { readonly code: number; readonly description: string };
  json(): unknown;
}

/** A connection that is pinned to one server of a cluster. */
export interface JetStream {
  request(subject: string, text: string): Promise<Message>;
  /** Sends a request that has a JSON response. Rejects if the response is an error. */
  ask(subject: string, body: unknown): Promise<void>;
  close(): void;
}

/**
 * Shorter than the usual operation timeout, so that the client can classify a missing response
 * itself.
 */
const requestTimeoutMs = 1500;

/**
 * Connects to one NATS server and returns a JetStream client. If the connection closes, the next
 * request reconnects to the same server.
 */
export async function openJetStream({ host, port }: Address): Promise<JetStream> {
  const library = loadLibrary(natsLibrary) as Library;
  const open = (): Promise<Connection> =>
    library.connect({
      servers: `${host}:${port}`,
      reconnect: false,
      ignoreClusterUpdates: true,
      timeout: 2000,
    });
  let connection = await open();
  const request = async (subject: string, text: string): Promise<Message> => {
    if (connection.isClosed()) connection = await open();
    // A stream message arrives under its original subject, which a multiplexed inbox would not
    // match.
    return connection.request(subject, text, { timeout: requestTimeoutMs, noMux: true });
  };
  return {
    request,
    async ask(subject, body) {
      const { error } = (await request(subject, JSON.stringify(body))).json() as ApiResponse;
      if (error !== undefined) throw new Error(error.description);
    },
    close: () => void connection.close().catch(() => undefined),
  };
}

export interface ApiResponse {
  readonly error?: { readonly err_code?: number; readonly description: string };
}

/** The status of a direct get or a pull that finds no message. */
export const noMessageStatus = 404;

/** The API's `code` is 404 for a missing stream (10059) too, so only `err_code` identifies a missing message. */
export const noMessageFound = 10037;
