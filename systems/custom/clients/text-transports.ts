/* Sends one request of a `resp` or `shell` client, without retries. `tcp` shares the sockets. */
import { once } from 'node:events';
import { type Socket, connect } from 'node:net';
import type { Address } from '../../../core/cluster/cluster.ts';
import {
  type ReplyLimits,
  type RespReply,
  createReplyParser,
  defaultReplyLimits,
} from '../../../core/wire/resp-reply.ts';
import type { Reply } from './http-reply.ts';
import { ResponseTooLarge, maxResponseBytes } from '../response-limit.ts';
import { runShellCommand } from '../shell-command.ts';
import { connectVirtually } from '../simulated/socket.ts';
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

export const closedEarly = 'the node closed the connection without a response';

export function openSocket({ host, port }: Address, { virtualNetwork }: Transport): Socket {
  const socket =
    virtualNetwork === undefined
      ? connect({ host, port, noDelay: true })
      : connectVirtually(virtualNetwork, { host, port });
  return socket.on('error', () => undefined);
}

/** Runs one exchange, and converts its errors to replies. An error destroys the socket. */
export async function exchangeOn(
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

/** Persistent connections of the Redis protocol, one for each address. */
export interface RespConnections {
  /** Sends a command. A nil reply has the text `(nil)`, as in `redis-cli`. */
  send(to: Address, words: readonly string[], signal: AbortSignal): Promise<TextReply>;
  close(): void;
}

/** Creates the connections of one client, which sends one command at a time. */
export function createRespConnections(
  transport: Transport = {},
  { isResp3 = false } = {},
): RespConnections {
  const limits = isResp3 ? resp3Limits : replyLimits;
  const sockets = new Map<string, Socket>();
  return {
    send(to, words, signal) {
      const address = `${to.host}:${to.port}`;
      const kept = sockets.get(address);
      const socket = kept?.readyState === 'open' ? kept : openSocket(to, transport);
      sockets.set(address, socket);
      return exchangeOn(socket, signal, async () => {
        if (isResp3 && socket !== kept) {
          const greeting = await sendCommand(socket, ['HELLO', '3'], limits);
          if (greeting.status !== 0) throw new Error(`HELLO 3: ${greeting.text}`);
        }
        return sendCommand(socket, words, limits);
      });
    },
    close() {
      for (const socket of sockets.values()) socket.destroy();
    },
  };
}

/** The size of the whole reply is the only limit on its parts. */
const replyLimits = {
  ...defaultReplyLimits,
  maxLineBytes: maxResponseBytes,
  maxBulkBytes: maxResponseBytes,
  maxItems: maxResponseBytes,
};

/** The arguments in the reply to COMMAND DOCS are deeply nested. */
const resp3Limits = { ...replyLimits, maxDepth: 32, isResp3: true };

function sendCommand(
  socket: Socket,
  words: readonly string[],
  limits: ReplyLimits,
): Promise<TextResponse> {
  return new Promise((resolve, reject) => {
    const parser = createReplyParser(
      (bytes, start, end) => Buffer.from(bytes.subarray(start, end)).toString(),
      limits,
    );
    let receivedBytes = 0;
    const onClose = (): void => reject(socket.errored ?? new Error(closedEarly));
    const onData = (chunk: Buffer): void => {
      receivedBytes += chunk.length;
      if (receivedBytes > maxResponseBytes) throw new ResponseTooLarge();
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
        // The text of nested arrays grows exponentially with their depth, and RESP3 is read by type.
        text: limits.isResp3 === true && reply.kind === 'array' ? '' : formatReply(reply),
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
  transport?: Transport,
): Promise<TextReply> {
  try {
    const { code, stdout, stderr } = await runShellCommand(line, directory, signal, transport);
    if (signal.aborted) return { kind: 'late', error: signal.reason };
    if (Math.max(stdout.length, stderr.length) > maxResponseBytes)
      return { kind: 'lost', error: new ResponseTooLarge() };
    if (code === null) {
      return { kind: 'lost', error: `the command was killed after printing: ${stdout}${stderr}` };
    }
    const text = [stdout.trim(), stderr.trim()].join('\n').trim();
    return { kind: 'answer', status: code, text, payload: stdout };
  } catch (error) {
    return { kind: 'unsent', error };
  }
}
