import { type Socket, connect } from 'node:net';
import type { Address } from '../../core/cluster.ts';
import type { OnEnd } from '../../core/load-client.ts';
import type { IndeterminateReason } from '../../core/reason.ts';
import { type ReplyParser, type RespReply, createReplyParser } from '../../core/wire/resp-reply.ts';
import { classifyLoadReply } from './load-reply.ts';
import { parseBulkAt, isOkAt, okBytes } from './quick-reply.ts';

/** A request, from when it is queued until its reply arrives or it is abandoned. */
export interface PendingRequest {
  readonly isRead: boolean;
  /** Null once the request is abandoned. Its reply is then read and discarded. */
  onEnd: OnEnd | null;
}

/**
 * A pipelined connection that many clients share. Requests of one event loop turn go out in one
 * write, and replies arrive in request order. It connects on creation and closes permanently at the
 * first protocol violation, which makes every unanswered write indeterminate.
 */
export interface RespPipeline {
  /** Whether it accepts requests. It may still be connecting. */
  readonly isOpen: boolean;
  ask(request: string, pending: PendingRequest): void;
  /**
   * Abandons a request. The connection then accepts no new requests, and closes after the last
   * reply that is still awaited.
   */
  abandon(pending: PendingRequest): void;
  close(): void;
}

interface PipelineState {
  readonly where: string;
  readonly socket: Socket;
  /** In request order. The first `answered` have received their replies. */
  requests: PendingRequest[];
  answered: number;
  /** Requests that were queued in this turn, or are waiting for the connection. */
  unsent: string;
  isFlushDue: boolean;
  state: 'connecting' | 'open' | 'retired' | 'shut';
  timer: NodeJS.Timeout | null;
  /** Buffers a fragmented reply. Null if no bytes are pending. */
  parser: ReplyParser | null;
}

/** Each read is processed synchronously, so all connections can share one buffer. */
const readBuffer = Buffer.allocUnsafe(256 << 10);

/** Opens a RESP connection on which several requests can be in flight at once. */
export function createRespPipeline({ host, port }: Address, timeoutMs: number): RespPipeline {
  const socket = connect({
    host,
    port,
    noDelay: true,
    onread: {
      buffer: readBuffer,
      callback: (length) => {
        if (pipe.state !== 'shut') onData(pipe, length);
        return true;
      },
    },
  });
  const where = `${host}:${port}`;
  const pipe: PipelineState = {
    where,
    socket,
    requests: [],
    answered: 0,
    unsent: '',
    isFlushDue: false,
    state: 'connecting',
    parser: null,
    timer: setTimeout(() => {
      closeConnection(
        pipe,
        'timeout',
        `no connection to ${where}: no answer within ${timeoutMs} ms`,
      );
    }, timeoutMs),
  };
  socket.on('connect', () => {
    if (pipe.timer !== null) clearTimeout(pipe.timer);
    pipe.timer = null;
    if (pipe.state === 'connecting') pipe.state = 'open';
    flush(pipe);
  });
  socket.on('error', (error) => closeConnection(pipe, 'disconnected', error.message));
  socket.on('end', () => closeConnection(pipe, 'disconnected', 'the server closed the connection'));
  socket.on('close', () =>
    closeConnection(pipe, 'disconnected', 'the server closed the connection'),
  );
  return {
    get isOpen() {
      return pipe.state === 'connecting' || pipe.state === 'open';
    },
    ask(request, pending) {
      pipe.requests.push(pending);
      pipe.unsent += request;
      if (pipe.isFlushDue || pipe.timer !== null) return;
      pipe.isFlushDue = true;
      queueMicrotask(() => flush(pipe));
    },
    abandon(pending) {
      pending.onEnd = null;
      if (pipe.state === 'shut') return;
      pipe.state = 'retired';
      closeIfDrained(pipe);
    },
    close: () => closeConnection(pipe, 'disconnected', 'closed'),
  };
}

function flush(pipe: PipelineState): void {
  const { socket, unsent } = pipe;
  pipe.isFlushDue = false;
  pipe.unsent = '';
  if (unsent !== '' && pipe.state !== 'shut') socket.write(unsent, 'latin1');
}

/**
 * Closes the connection and completes the requests in flight. If it never connected, nothing was
 * sent.
 */
function closeConnection(pipe: PipelineState, reason: IndeterminateReason, error: string): void {
  if (pipe.state === 'shut') return;
  const wasSent = pipe.timer === null;
  pipe.state = 'shut';
  if (pipe.timer !== null) clearTimeout(pipe.timer);
  pipe.socket.destroy();
  const left = pipe.requests.slice(pipe.answered);
  pipe.requests = [];
  pipe.answered = 0;
  const reportedReason = wasSent ? reason : 'unreachable';
  for (const { isRead, onEnd } of left) {
    onEnd?.(isRead || !wasSent ? 'fail' : 'info', null, reportedReason, error);
  }
}

function closeIfDrained(pipe: PipelineState): void {
  if (pipe.state !== 'retired') return;
  for (let at = pipe.answered; at < pipe.requests.length; at++) {
    if (pipe.requests[at]?.onEnd != null) return;
  }
  closeConnection(pipe, 'disconnected', 'given up');
}

/**
 * Parses complete replies in place, which covers nearly all, and passes the rest to the strict
 * parser.
 */
function onData(pipe: PipelineState, length: number): void {
  let from = 0;
  while (from < length && pipe.parser === null) {
    const pending = pipe.requests[pipe.answered];
    if (pending === undefined) break;
    const end = pending.isRead
      ? readBulkReply(pipe, pending, from, length)
      : readOkReply(pipe, pending, from, length);
    if (end === from) break;
    from = end;
  }
  // A completion callback may have closed the connection.
  if (from < length && pipe.state !== 'shut') parseStrictly(pipe, from, length);
  dropAnswered(pipe);
  closeIfDrained(pipe);
}

/** Returns the offset after the reply, or `from` if it is not a complete bulk string. */
function readBulkReply(
  pipe: PipelineState,
  pending: PendingRequest,
  from: number,
  until: number,
): number {
  const bulk = parseBulkAt(readBuffer, from, until);
  if (bulk === undefined) return from;
  pipe.answered++;
  pending.onEnd?.('ok', bulk.value, null, null);
  return bulk.end;
}

function readOkReply(
  pipe: PipelineState,
  pending: PendingRequest,
  from: number,
  until: number,
): number {
  if (!isOkAt(readBuffer, from, until)) return from;
  pipe.answered++;
  pending.onEnd?.('ok', null, null, null);
  return from + okBytes;
}

/** Drops answered requests in batches, to amortize the cost. */
function dropAnswered(pipe: PipelineState): void {
  if (pipe.answered === pipe.requests.length) pipe.requests = [];
  else if (pipe.answered < 1024) return;
  else pipe.requests = pipe.requests.slice(pipe.answered);
  pipe.answered = 0;
}

function parseStrictly(pipe: PipelineState, from: number, until: number): void {
  pipe.parser ??= createReplyParser(decode);
  const { parser } = pipe;
  try {
    // Copy the bytes, because the shared buffer is reused as soon as this returns.
    parser.push(Buffer.from(readBuffer.subarray(from, until)));
    for (let reply = parser.next(); reply !== null; reply = parser.next()) {
      const pending = pipe.requests[pipe.answered];
      if (pending === undefined) {
        closeConnection(pipe, 'unclear', 'the server replied more often than it was asked');
        return;
      }
      if (!handleReply(pipe, pending, reply)) return;
    }
    if (parser.isIdle()) pipe.parser = null;
    else if (pipe.answered === pipe.requests.length) {
      closeConnection(pipe, 'unclear', 'the server replied more often than it was asked');
    }
  } catch (error) {
    closeConnection(pipe, 'unclear', `not RESP: ${(error as Error).message}`);
  }
}

/**
 * Returns false if the connection is closed, for example because the reply violated the protocol.
 */
function handleReply(pipe: PipelineState, pending: PendingRequest, reply: RespReply): boolean {
  const outcome = classifyLoadReply(pending.isRead, reply);
  if (outcome.phase === 'surprise') {
    closeConnection(pipe, outcome.reason, outcome.error);
    return false;
  }
  pipe.answered++;
  if (outcome.phase === 'ok') pending.onEnd?.('ok', outcome.value as string | null, null, null);
  else pending.onEnd?.(outcome.phase, null, outcome.reason, outcome.error);
  return pipe.state !== 'shut';
}

function decode(bytes: Uint8Array, start: number, end: number): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset + start, end - start).toString('latin1');
}
