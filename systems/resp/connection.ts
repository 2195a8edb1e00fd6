import { type Socket, connect } from 'node:net';
import type { Address } from '../../core/cluster/cluster.ts';
import type { IndeterminateReason } from '../../core/history/reason.ts';
import type { RespResult, RespConnection, RespCommand } from '../../core/wire/resp-connection.ts';
import { type RespReply, type ReplyParser, createReplyParser } from '../../core/wire/resp-reply.ts';

interface ConnectionState {
  readonly socket: Socket;
  readonly parser: ReplyParser;
  closed: string | undefined;
  waiting: PendingRequest | undefined;
}

interface PendingRequest {
  readonly replies: RespReply[];
  /** The number of replies expected. */
  readonly count: number;
  end(answer: RespResult): void;
}

const closedByServer = 'the server closed the connection';

/** Connects over TCP. Rejects with the reason if that fails or times out. */
export async function openResp(address: Address, timeoutMs: number): Promise<RespConnection> {
  const socket = await connectSocket(address, timeoutMs);
  const state: ConnectionState = {
    socket,
    parser: createReplyParser(decode),
    closed: undefined,
    waiting: undefined,
  };
  socket.on('data', (chunk: Buffer) => onData(state, chunk));
  socket.on('error', (error) => closeConnection(state, 'disconnected', error.message));
  socket.on('close', () => closeConnection(state, 'disconnected', closedByServer));
  socket.on('end', () => closeConnection(state, 'disconnected', closedByServer));
  return {
    isOpen: () => state.closed === undefined,
    ask: (commands, answerMs) => sendCommands(state, commands, answerMs),
    close: () => closeConnection(state, 'disconnected', 'this client closed the connection'),
  };
}

function connectSocket({ host, port }: Address, timeoutMs: number): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, noDelay: true });
    const fail = (reason: string): void => {
      clearTimeout(timer);
      socket.destroy();
      reject(new Error(`no connection to ${host}:${port}: ${reason}`));
    };
    const timer = setTimeout(() => fail(`no answer within ${timeoutMs} ms`), timeoutMs);
    socket.on('error', (error) => fail(error.message));
    socket.once('connect', () => {
      clearTimeout(timer);
      socket.removeAllListeners('error');
      resolve(socket);
    });
  });
}

function sendCommands(
  state: ConnectionState,
  commands: readonly RespCommand[],
  timeoutMs: number,
): Promise<RespResult> {
  if (state.closed !== undefined || state.waiting !== undefined) {
    throw new Error(`expected an open, idle connection; ${state.closed ?? 'a reply is awaited'}`);
  }
  return new Promise((resolve) => {
    const onTimeout = (): void =>
      closeConnection(state, 'timeout', `no reply within ${timeoutMs} ms`);
    const timer = setTimeout(onTimeout, timeoutMs);
    const end = (answer: RespResult): void => {
      clearTimeout(timer);
      state.waiting = undefined;
      resolve(answer);
    };
    state.waiting = { replies: [], count: commands.length, end };
    state.socket.write(commands.map(encodeCommand).join(''), 'latin1');
  });
}

function encodeCommand(args: RespCommand): string {
  return `*${args.length}\r\n${args.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
}

function onData(state: ConnectionState, chunk: Uint8Array): void {
  const { parser, waiting } = state;
  if (state.closed !== undefined) return;
  if (waiting === undefined) {
    closeConnection(state, 'unclear', 'the server spoke without being asked');
    return;
  }
  try {
    parser.push(chunk);
    const { replies, count } = waiting;
    while (replies.length < count) {
      const reply = parser.next();
      if (reply === null) return;
      replies.push(reply);
    }
    // With more replies than commands, they cannot be matched reliably.
    if (parser.isIdle()) waiting.end({ kind: 'replies', replies });
    else closeConnection(state, 'unclear', 'the server replied more often than it was asked');
  } catch (error) {
    closeConnection(state, 'unclear', `not RESP: ${(error as Error).message}`);
  }
}

function closeConnection(state: ConnectionState, reason: IndeterminateReason, error: string): void {
  if (state.closed !== undefined) return;
  state.closed = error;
  state.socket.destroy();
  state.waiting?.end({ kind: 'lost', reason, error });
}

/** Decodes bytes as a byte string (one character per byte). */
export function decode(bytes: Uint8Array, start: number, end: number): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset + start, end - start).toString('latin1');
}
