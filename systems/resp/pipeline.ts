import { type Socket, connect } from 'node:net';
import type { Address } from '../../core/cluster/cluster.ts';
import type { OnEnd } from '../../core/system/load-client.ts';
import type { IndeterminateReason } from '../../core/history/reason.ts';
import { type ReplyParser, type RespReply, createReplyParser } from '../../core/wire/resp-reply.ts';
import { decode } from './connection.ts';
import { type RespOperation, classifyReply, toOutcome } from './operations.ts';
import { parseBulkAt, parseOkAt } from './quick-reply.ts';

/** A request, from when it is queued until its reply arrives or it is abandoned. */
export interface PendingRequest {
  readonly isRead: boolean;
  /** Null once the request is abandoned. Its reply is then read and discarded. */
  onEnd: OnEnd | null;
}

/**
 * A connection for load generation, on which replies arrive in request order. It connects on creation
 * and closes permanently at the first protocol violation, which makes every unanswered write
 * indeterminate.
 */
export interface RespPipeline {
  /** Whether it accepts requests. It may still be connecting. */
  readonly isOpen: boolean;
  ask(request: string, pending: PendingRequest): void;
  /**
   * Abandons a request. The connection then accepts no new requests, and closes after the last
   * reply that is still awaited. Returns false if the request has not been sent and never will be.
   */
  abandon(pending: PendingRequest): boolean;
  close(): void;
}

interface PipelineState {
  readonly socket: Socket;
  /** In request order. The first `answered` have received their replies. */
  requests: PendingRequest[];
  answered: number;
  /** Requests that were queued in this turn, or are waiting for the connection. */
  unsent: string;
  isFlushDue: boolean;
  state: 'connecting' | 'open' | 'retired' | 'shut';
  /** The connect timeout. Null once connected. */
  timer: NodeJS.Timeout | null;
  /** Buffers a fragmented reply. Null if no bytes are pending. */
  parser: ReplyParser | null;
}

/** Each read is processed synchronously, so all connections can share one buffer. */
const readBuffer = Buffer.allocUnsafe(256 << 10);

/**
 * Opens a RESP connection on which several requests can be in flight at once. If it is shared, the
 * requests of one event loop turn go out in one write.
 */
export function createRespPipeline(
  { host, port }: Address,
  timeoutMs: number,
  isShared: boolean,
): RespPipeline {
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
  const timeoutError = `no connection to ${host}:${port}: no answer within ${timeoutMs} ms`;
  const pipe: PipelineState = {
    socket,
    requests: [],
    answered: 0,
    unsent: '',
    isFlushDue: false,
    state: 'connecting',
    parser: null,
    timer: setTimeout(() => closeConnection(pipe, 'timeout', timeoutError), timeoutMs),
  };
  socket.on('connect', () => {
    if (pipe.timer !== null) clearTimeout(pipe.timer);
    pipe.timer = null;
    if (pipe.state === 'connecting') pipe.state = 'open';
    flush(pipe);
  });
  socket.on('error', (error) => closeConnection(pipe, 'disconnected', error.message));
  const onClosed = (): void =>
    closeConnection(pipe, 'disconnected', 'the server closed the connection');
  socket.on('end', onClosed).on('close', onClosed);
  return {
    get isOpen() {
      return pipe.state === 'connecting' || pipe.state === 'open';
    },
    ask(request, pending) {
      pipe.requests.push(pending);
      pipe.unsent += request;
      if (pipe.isFlushDue || pipe.timer !== null) return;
      pipe.isFlushDue = true;
      if (isShared) queueMicrotask(() => flush(pipe));
      else flush(pipe);
    },
    abandon(pending) {
      pending.onEnd = null;
      if (pipe.state !== 'shut') pipe.state = 'retired';
      closeIfDrained(pipe);
      return pipe.state !== 'shut' || pipe.timer === null;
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
  // A completion callback may add requests, to which these bytes cannot be the replies.
  const last = pipe.requests.at(-1);
  let from = 0;
  while (from < length && pipe.parser === null) {
    const pending = pipe.requests[pipe.answered];
    if (pending === undefined) break;
    const reply = (pending.isRead ? parseBulkAt : parseOkAt)(readBuffer, from, length);
    if (reply === undefined || (pending === last && reply.end < length)) break;
    pipe.answered++;
    pending.onEnd?.('ok', reply.value, null, null);
    from = reply.end;
  }
  // It may also have closed the connection.
  if (from < length && pipe.state !== 'shut') {
    // Copy the bytes, because the shared buffer is reused as soon as this returns.
    parseStrictly(pipe, Buffer.from(readBuffer.subarray(from, length)), last);
  }
  dropAnswered(pipe);
  closeIfDrained(pipe);
}

/** Drops answered requests in batches, to amortize the cost. */
function dropAnswered(pipe: PipelineState): void {
  if (pipe.answered === pipe.requests.length) pipe.requests = [];
  else if (pipe.answered < 1024) return;
  else pipe.requests = pipe.requests.slice(pipe.answered);
  pipe.answered = 0;
}

/** `last` is the last request that the bytes can answer. */
function parseStrictly(pipe: PipelineState, bytes: Buffer, last: PendingRequest | undefined): void {
  const parser = (pipe.parser ??= createReplyParser(decode));
  try {
    parser.push(bytes);
    while (!parser.isIdle() && pipe.state !== 'shut') {
      const pending = pipe.requests[pipe.answered];
      const reply = parser.next();
      if (pending !== undefined && reply === null) return;
      // With more replies than requests, they cannot be matched reliably.
      if (pending === undefined || reply === null || (pending === last && !parser.isIdle())) {
        closeConnection(pipe, 'unclear', 'the server replied more often than it was asked');
        return;
      }
      handleReply(pipe, pending, reply);
    }
    pipe.parser = null;
  } catch (error) {
    closeConnection(pipe, 'unclear', `not RESP: ${(error as Error).message}`);
  }
}

const reading: RespOperation = {
  args: [],
  isRead: true,
  interpret: (reply) => (reply.kind === 'bulk' ? { phase: 'ok', value: reply.value } : undefined),
};

const writing: RespOperation = {
  args: [],
  isRead: false,
  interpret: (reply) =>
    reply.kind === 'status' && reply.text === 'OK' ? { phase: 'ok', value: null } : undefined,
};

/** Classifies a reply in the same way as `dtest run`. */
function handleReply(pipe: PipelineState, pending: PendingRequest, reply: RespReply): void {
  const operation = pending.isRead ? reading : writing;
  const result = classifyReply(operation, reply);
  if (result.kind === 'surprise') {
    closeConnection(pipe, result.reason, result.error);
    return;
  }
  const outcome = toOutcome(operation, result);
  pipe.answered++;
  if (outcome.phase === 'ok') pending.onEnd?.('ok', outcome.value as string | null, null, null);
  else pending.onEnd?.(outcome.phase, null, outcome.reason, outcome.error);
}
