/* Sends one request of a `tcp`, `resp` or `shell` client, without retries. */
import { once } from 'node:events';
import { type Socket, connect } from 'node:net';
import type { Clock } from '../../../core/time/clock.ts';
import type { Address } from '../../../core/cluster/cluster.ts';
import { type RespReply, createReplyParser } from '../../../core/wire/resp-reply.ts';
import type { Reply } from './http-reply.ts';
import { runShellCommand } from '../shell-command.ts';
import { connectVirtually } from '../simulated/socket.ts';
import { getClock } from '../system-clock.ts';
import type { Transport } from '../transport.ts';

/** As for HTTP, the request cannot have reached the node after `unsent`. */
export type TextReply = TextResponse | Exclude<Reply, { readonly kind: 'answer' }>;

export interface TextResponse {
  readonly kind: 'answer';
  readonly status: number;
  readonly text: string;
  /** The part that may be JSON, if it is not the whole text. */
  readonly payload?: string;
  /** The reply with its type, if the protocol is that of Redis. */
  readonly typed?: RespReply;
  /** Set if the connection ended in the middle of a line. */
  readonly isCloseDelimited?: boolean;
}

/** What a node sends before the first request, once that is known. */
export interface Greeting {
  lines?: number;
  isSent?: boolean;
}

export interface LineRequest {
  readonly text: string;
  readonly halfClose: boolean;
  readonly greeting: Greeting;
  /** Whether these complete lines are the whole response. */
  readonly isComplete: (text: string) => boolean;
  readonly signal: AbortSignal;
}

const greetingMs = 100;
/** A response that is not recognized as complete ends after this much silence. */
const silenceMs = 100;
const maxResponseLength = 100_000;
const closedEarly = 'the node closed the connection without a response';

function openSocket({ host, port }: Address, { virtualNetwork }: Transport): Socket {
  const socket =
    virtualNetwork === undefined
      ? connect({ host, port, noDelay: true })
      : connectVirtually(virtualNetwork, { host, port });
  return socket.on('error', () => undefined);
}

/** Runs one exchange, and converts its errors to replies. An error destroys the socket. */
async function exchangeOn(
  socket: Socket,
  signal: AbortSignal,
  exchange: () => Promise<TextResponse>,
): Promise<TextReply> {
  const abort = (): void => void socket.destroy(signal.reason as Error);
  signal.addEventListener('abort', abort);
  let isConnected = false;
  try {
    signal.throwIfAborted();
    if (socket.connecting) await once(socket, 'connect');
    isConnected = true;
    const response = await exchange();
    signal.throwIfAborted();
    return response;
  } catch (error) {
    socket.destroy();
    const lost = signal.aborted ? 'late' : 'lost';
    return { kind: isConnected ? lost : 'unsent', error: signal.aborted ? signal.reason : error };
  } finally {
    signal.removeEventListener('abort', abort);
  }
}

/**
 * The side that closes first holds its port in TIME_WAIT, unless it resets the connection. The
 * reset follows a FIN, so that the server sees an ordinary end and not an error that may crash it.
 */
function closeSocket(socket: Socket): void {
  const reset = (): void => {
    if (!socket.destroyed) socket.resetAndDestroy();
  };
  if (socket.writableFinished || socket.destroyed) reset();
  else socket.once('finish', reset).end();
}

/** Sends a request of a line protocol, after the node's greeting if it has one. */
export async function sendLine(
  to: Address,
  request: LineRequest,
  transport: Transport = {},
): Promise<TextReply> {
  const { text, greeting, isComplete, signal } = request;
  const clock = getClock(transport);
  const socket = openSocket(to, transport);
  const reply = await exchangeOn(socket, signal, async () => {
    socket.setEncoding('utf8');
    if (greeting.isSent === undefined) {
      await clock.sleep(greetingMs, signal);
      signal.throwIfAborted();
      const received = (socket.read() as string | null) ?? '';
      greeting.isSent = received !== '';
      greeting.lines = countLines(received);
    } else if (greeting.isSent) {
      await receive(socket, clock, (received) => countLines(received) >= (greeting.lines ?? 0));
    }
    if (request.halfClose) socket.end(text);
    else socket.write(text);
    const received = await receive(
      socket,
      clock,
      (part) => part.endsWith('\n') && isComplete(part),
    );
    const isCloseDelimited = socket.destroyed && !received.endsWith('\n');
    return { kind: 'answer', status: 0, text: received, isCloseDelimited };
  });
  closeSocket(socket);
  return reply;
}

function countLines(text: string): number {
  return text.split('\n').length - 1;
}

/** Receives text until it is complete, the node falls silent, or the node closes the connection. */
function receive(
  socket: Socket,
  clock: Clock,
  isComplete: (text: string) => boolean,
): Promise<string> {
  return new Promise((resolve, reject) => {
    let text = '';
    let cancelTimer: (() => void) | undefined;
    const finish = (): void => {
      cancelTimer?.();
      socket.off('data', onData).off('close', finish);
      if (text !== '') resolve(text);
      else reject(socket.errored ?? new Error(closedEarly));
    };
    const onData = (part: string): void => {
      text += part;
      cancelTimer?.();
      if (text.length > maxResponseLength || isComplete(text)) finish();
      else cancelTimer = clock.after(silenceMs, finish);
    };
    socket.on('data', onData).on('close', finish);
    if (socket.destroyed) finish();
  });
}

/** Persistent connections of the Redis protocol, one for each address. */
export interface RespConnections {
  /** Sends a command. A nil reply has the text `(nil)`, as in `redis-cli`. */
  send(to: Address, words: readonly string[], signal: AbortSignal): Promise<TextReply>;
  close(): void;
}

/** Creates the connections of one client, which sends one command at a time. */
export function createRespConnections(transport: Transport = {}): RespConnections {
  const sockets = new Map<string, Socket>();
  return {
    send(to, words, signal) {
      const address = `${to.host}:${to.port}`;
      const kept = sockets.get(address);
      const socket = kept?.readyState === 'open' ? kept : openSocket(to, transport);
      sockets.set(address, socket);
      return exchangeOn(socket, signal, () => sendCommand(socket, words));
    },
    close() {
      for (const socket of sockets.values()) socket.destroy();
    },
  };
}

function sendCommand(socket: Socket, words: readonly string[]): Promise<TextResponse> {
  return new Promise((resolve, reject) => {
    const parser = createReplyParser((bytes, start, end) =>
      Buffer.from(bytes.subarray(start, end)).toString(),
    );
    const onClose = (): void => reject(socket.errored ?? new Error(closedEarly));
    const onData = (chunk: Buffer): void => {
      parser.push(chunk);
      const reply = parser.next();
      if (reply === null) return;
      socket.off('close', onClose).removeAllListeners('data');
      // Any further data would be mistaken for the reply to the next command.
      if (parser.isIdle()) socket.on('data', () => socket.destroy());
      else socket.destroy();
      resolve({
        kind: 'answer',
        status: reply.kind === 'error' ? 1 : 0,
        text: formatReply(reply),
        typed: reply,
      });
    };
    socket.removeAllListeners('data').on('close', onClose);
    socket.on('data', (chunk: Buffer) => {
      try {
        onData(chunk);
      } catch (error) {
        socket.destroy(error as Error);
      }
    });
    const parts = words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`);
    socket.write(`*${words.length}\r\n${parts.join('')}`);
  });
}

function formatReply(reply: RespReply): string {
  switch (reply.kind) {
    case 'status':
    case 'error':
      return reply.text;
    case 'integer':
    case 'bulk':
      return String(reply.value ?? '(nil)');
    case 'array':
      return reply.items === null ? '(nil)' : JSON.stringify(reply.items.map(formatReply));
  }
}

/** Runs the service's own client. Its text is its standard output, followed by its standard error. */
export async function runClient(
  line: string,
  directory: string,
  signal: AbortSignal,
): Promise<TextReply> {
  try {
    const { code, stdout, stderr } = await runShellCommand(line, directory, signal);
    if (signal.aborted) return { kind: 'late', error: signal.reason };
    if (code === null) {
      return { kind: 'lost', error: `the command was killed after printing: ${stdout}${stderr}` };
    }
    const text = [stdout.trim(), stderr.trim()].join('\n').trim();
    return { kind: 'answer', status: code, text, payload: stdout };
  } catch (error) {
    return { kind: 'unsent', error };
  }
}
