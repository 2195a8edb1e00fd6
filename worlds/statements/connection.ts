import type { Socket } from 'node:net';
import { crc32 } from 'node:zlib';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Address } from '../../core/cluster/cluster.ts';
import type {
  Statement,
  StatementConnection,
  StatementDecision,
  StatementFailure,
  StatementInterceptor,
  StatementMoment,
  StatementRoute,
  TransactionState,
} from '../../core/system/statement.ts';
import { resetSocket } from '../shared/sockets.ts';
import type { Codec, Failures, RequestDescription, Substitution } from './codec.ts';
import { sendCopy } from './duplicate.ts';
import { Inbox, Withheld } from './inbox.ts';
import { MysqlCodec, isGreeting } from './mysql/codec.ts';
import { adoptSocket, createSocket } from './sockets.ts';

/** Of a larger request the proxy withholds only the beginning, and of a larger reply only the end. */
const maxWithheldBytes = 1024 * 1024;

/** The receiver of an unfinished stream may have to react before the sender continues. */
const maxWithheldMs = 100;

/** What the connections of a cluster share. */
export interface ConnectionHost {
  readonly interceptor: StatementInterceptor | null;
  nextStatementId(): number;
  onOpaque(route: StatementRoute, reason: string): void;
  onInterceptorError(error: unknown): void;
  onClosed(connection: Connection): void;
}

/** With `declinesTls`, the server appears to have no encryption, so a caller that only prefers it goes on. */
export type ProxyTarget = Address & { readonly declinesTls?: boolean };

export interface ConnectionOptions {
  readonly id: number;
  readonly route: StatementRoute;
  readonly target: ProxyTarget;
  readonly host: ConnectionHost;
}

/** A request that is being withheld until it can be described. */
interface Arrival {
  readonly interceptor: StatementInterceptor;
  readonly transaction: TransactionState;
}

/** An intercepted statement, from `before` until its reply is delivered. */
interface Exchange {
  readonly interceptor: StatementInterceptor;
  readonly statement: Statement;
  /** Of the reply so far. */
  checksum?: number;
  readonly failures: RequestDescription['failures'];
  phase: StatementMoment | 'sent';
  isRequestComplete: boolean;
  /** The caller may have part of a message, which no other can follow. */
  isReplyStreamed?: boolean;
  substitution?: Substitution;
}

/**
 * One connection through a proxy. Without an interceptor, it scans and forwards each chunk as it
 * arrives. With one, it queues the chunks and serves one statement at a time, as the server would.
 */
export class Connection {
  #options: ConnectionOptions;
  #codec: Codec;
  readonly #caller: Socket;
  readonly #server: Socket;
  readonly #requests: Inbox;
  readonly #replies: Inbox;
  readonly #request = new Withheld();
  readonly #reply = new Withheld();
  readonly #ended = new AbortController();
  #arrival: Arrival | null = null;
  #exchange: Exchange | null = null;
  #probe: Substitution | null = null;
  #isOpaque = false;
  #hasEnded = false;

  constructor(accepted: Socket, codec: Codec, options: ConnectionOptions) {
    this.#options = options;
    this.#codec = codec;
    this.#caller = adoptSocket(accepted, (data) => this.#receiveRequests(data));
    this.#server = createSocket((data) => this.#receiveReplies(data)).connect(options.target);
    this.#requests = new Inbox(this.#caller);
    this.#replies = new Inbox(this.#server);
    const endWith = (inbox: Inbox, ending: Inbox['ending']) => (): void => {
      inbox.ending = ending;
      this.#advance();
    };
    this.#caller
      .on('drain', () => this.#advance())
      .on('end', endWith(this.#requests, 'close'))
      .on('error', () => this.reset())
      .on('close', () => this.#onSocketClosed());
    this.#server
      .on('drain', () => this.#advance())
      .on('end', endWith(this.#replies, 'close'))
      .on('error', endWith(this.#replies, 'reset'))
      .on('close', () => this.#onSocketClosed());
  }

  /** Returns null if it has ended, or if the proxy cannot see its statements. */
  describe(): StatementConnection | null {
    const { backendPid } = this.#codec;
    const exchange = this.#exchange;
    const { transaction } = exchange?.phase === 'before' ? exchange.statement : this.#codec;
    if (this.#hasEnded || this.#isOpaque) return null;
    return {
      ...this.#options.route,
      id: this.#options.id,
      transaction,
      ...(backendPid === undefined ? {} : { backendPid }),
      ...(exchange && { pending: { statement: exchange.statement, phase: exchange.phase } }),
    };
  }

  /** Ends the connection with FIN if it has this ID. */
  closeIf(id: number): void {
    if (id === this.#options.id && !this.#hasEnded) this.#close();
  }

  reset(): void {
    this.#end();
    resetSocket(this.#caller);
    resetSocket(this.#server);
  }

  /** The caller's socket stays open for reading, because unread data would turn the FIN into RST. */
  #close(lastReply: Buffer = Buffer.alloc(0)): void {
    this.#end();
    this.#server.destroy();
    this.#caller.end(lastReply).resume();
  }

  #end(): void {
    this.#hasEnded = true;
    this.#ended.abort();
    this.#request.take();
    this.#reply.take();
    this.#loseExchange();
  }

  #onSocketClosed(): void {
    if (!this.#caller.closed || !this.#server.closed) return;
    this.#end();
    const { host, route } = this.#options;
    const reason = this.#codec.explainClose?.();
    if (reason !== undefined) host.onOpaque(route, reason);
    host.onClosed(this);
  }

  #receiveRequests(data: Buffer): boolean {
    if (this.#hasEnded) return false;
    const codec = this.#codec;
    const refusal = this.#options.target.declinesTls ? codec.refuseTls?.(data) : undefined;
    if (refusal !== undefined) {
      this.#caller.write(refusal);
      return false;
    }
    const isIntercepting = (this.#options.host.interceptor ?? this.#arrival) !== null;
    if (isIntercepting || !this.#canForward(this.#requests, this.#server)) {
      return this.#enqueue(this.#requests, data, this.#request, this.#server);
    }
    // The server works while the proxy scans.
    this.#server.write(data);
    for (let at = 0; at < data.length && codec.opaqueReason === null;) {
      at = codec.scanRequest(data, at);
    }
    if (codec.opaqueReason !== null) this.#becomeOpaque(codec.opaqueReason);
    this.#requests.pauseUntilWritten(this.#server);
    return false;
  }

  #receiveReplies(data: Buffer): boolean {
    if (this.#hasEnded) return false;
    const { route, target } = this.#options;
    // A role with its own command is assumed to speak HTTP, but no HTTP server speaks first.
    if (route.protocol === 'http' && this.#caller.bytesRead === 0 && isGreeting(data)) {
      this.#options = { ...this.#options, route: { ...route, protocol: 'mysql' } };
      this.#codec = new MysqlCodec();
    }
    const codec = this.#codec;
    if (target.declinesTls) codec.hideTls?.(data);
    if (!this.#canForward(this.#replies, this.#caller)) {
      return this.#enqueue(this.#replies, data, this.#reply, this.#caller);
    }
    this.#caller.write(data);
    for (let at = 0; at < data.length && codec.opaqueReason === null;) {
      at = codec.scanReply(data, at, false);
    }
    if (codec.opaqueReason !== null) this.#becomeOpaque(codec.opaqueReason);
    if (this.#requests.peek() !== undefined) this.#advance();
    this.#replies.pauseUntilWritten(this.#caller);
    return false;
  }

  #canForward(inbox: Inbox, receiver: Socket): boolean {
    const isIdle = this.#exchange === null && this.#probe === null;
    return isIdle && inbox.peek() === undefined && !receiver.writableNeedDrain;
  }

  /**
   * Returns whether it keeps the buffer. A small chunk is copied, so that it does not retain a whole
   * one, unless it is part of a stream and will pass at once.
   */
  #enqueue(inbox: Inbox, data: Buffer, withheld: Withheld, receiver: Socket): boolean {
    const { isReplyStreamed = false, isRequestComplete = true } = this.#exchange ?? {};
    const isPassing = (isReplyStreamed || !isRequestComplete) && inbox.peek() === undefined;
    const isShared = isPassing || data.length > data.buffer.byteLength / 2;
    inbox.add(isShared ? data : Buffer.from(data));
    this.#advance();
    if (inbox.peek() !== undefined || withheld.size > 0) return isShared;
    inbox.pauseUntilWritten(receiver);
    return false;
  }

  /** Moves the queued bytes in both directions until each has to wait. */
  #advance(): void {
    this.#caller.cork();
    this.#server.cork();
    while (!this.#hasEnded && (this.#advanceReplies() || this.#advanceRequests())) {
      if (this.#codec.opaqueReason !== null) this.#becomeOpaque(this.#codec.opaqueReason);
    }
    this.#caller.uncork();
    this.#server.uncork();
    if (this.#replies.ending === 'reset' && this.#isDrained(this.#replies, 'after')) this.reset();
  }

  #isDrained(inbox: Inbox, moment: StatementMoment): boolean {
    return !this.#hasEnded && inbox.peek() === undefined && this.#exchange?.phase !== moment;
  }

  /** Returns whether it made progress. */
  #advanceRequests(): boolean {
    const codec = this.#codec;
    const exchange = this.#exchange;
    const data = this.#requests.peek();
    if (this.#requests.ending === 'close' && this.#isDrained(this.#requests, 'before')) {
      this.#requests.ending = null;
      this.#arrival = null;
      this.#server.end(this.#request.take());
    }
    if (data === undefined || this.#server.writableNeedDrain || this.#probe !== null) return false;
    if (exchange !== null && exchange.phase !== 'sent') return false;
    if (this.#isOpaque) {
      this.#server.write(this.#requests.take(data.length));
      return true;
    }
    if (exchange?.isRequestComplete === false) {
      const boundary = codec.findBoundary?.(data[0] ?? 0) ?? null;
      if (boundary === 'finished') this.#answer(exchange);
      if (boundary !== null) return false;
    }
    const continues = this.#arrival !== null || exchange?.isRequestComplete === false;
    if (!continues && codec.beginsRequest(data[0] ?? 0)) {
      const { interceptor } = this.#options.host;
      if (exchange !== null || (interceptor !== null && codec.unanswered > 0)) return false;
      this.#probe = interceptor && (codec.beginProbe?.() ?? null);
      if (this.#probe !== null) {
        this.#server.write(this.#probe.request);
        return true;
      }
      if (interceptor !== null) this.#arrival = { interceptor, transaction: codec.transaction };
    }
    const piece = this.#requests.take(codec.scanRequest(data, 0));
    const progress = codec.requestProgress;
    if (this.#arrival === null) {
      if (exchange !== null && progress === 'complete') exchange.isRequestComplete = true;
      this.#server.write(piece);
      return true;
    }
    this.#request.add(piece);
    if (codec.opaqueReason !== null) return true;
    const isFull = this.#request.size > maxWithheldBytes;
    if (progress === 'complete' || progress === 'waiting' || isFull) {
      this.#beginExchange();
    } else if (progress === 'open') {
      this.#request.setDeadline(maxWithheldMs, () => this.#beginExchange());
    }
    return true;
  }

  #beginExchange(): void {
    if (this.#arrival === null) return;
    const { interceptor, transaction } = this.#arrival;
    const { id: connection, route, host } = this.#options;
    const request = this.#request.take();
    this.#arrival = null;
    const description = this.#codec.describeRequest(request);
    if (description === null) {
      this.#server.write(request);
      return;
    }
    const { failures } = description;
    const statement: Statement = {
      id: host.nextStatementId(),
      connection,
      ...route,
      ...description,
      transaction,
      failures: { before: listFailures(failures.before), after: listFailures(failures.after) },
    };
    const isRequestComplete = this.#codec.requestProgress === 'complete';
    const phase = 'before';
    const exchange: Exchange = { interceptor, statement, failures, phase, isRequestComplete };
    this.#exchange = exchange;
    void this.#decide(exchange, phase, request, () => interceptor.before?.(statement));
  }

  /** Returns whether it made progress. */
  #advanceReplies(): boolean {
    const codec = this.#codec;
    const exchange = this.#exchange;
    const data = this.#replies.peek();
    if (this.#replies.ending === 'close' && this.#isDrained(this.#replies, 'after')) {
      this.#close(this.#reply.take());
    }
    if (data === undefined || exchange?.phase === 'after' || this.#caller.writableNeedDrain) {
      return false;
    }
    const isObserved = exchange?.phase === 'sent';
    const size = this.#isOpaque ? data.length : codec.scanReply(data, 0, isObserved);
    const piece = this.#replies.take(size);
    if (this.#probe !== null) {
      this.#reply.add(piece);
      if (codec.replyProgress !== 'answered') return true;
      this.#caller.write(this.#probe.rewrite(this.#reply.take()));
      this.#probe = null;
      return true;
    }
    if (!isObserved) {
      this.#caller.write(piece);
      return true;
    }
    exchange.checksum = crc32(piece, exchange.checksum);
    const release = (): void => {
      exchange.isReplyStreamed = true;
      this.#caller.write(this.#reply.take());
    };
    if (this.#reply.size > maxWithheldBytes && exchange.substitution === undefined) release();
    if (exchange.isReplyStreamed === true && codec.replyProgress !== 'answered') {
      this.#caller.write(piece);
      return true;
    }
    this.#reply.add(piece);
    if (codec.replyProgress === 'answered') this.#answer(exchange);
    else if (codec.replyProgress === 'urgent') this.#caller.write(this.#reply.take());
    else if (exchange.substitution === undefined) this.#reply.setDeadline(maxWithheldMs, release);
    return true;
  }

  #answer(exchange: Exchange): void {
    const { interceptor, statement, substitution, checksum } = exchange;
    const description = this.#codec.describeReply(substitution?.description);
    const received = this.#reply.take();
    const reply = { ...description, transaction: this.#codec.transaction, checksum };
    exchange.phase = 'after';
    void this.#decide(exchange, 'after', substitution?.rewrite(received) ?? received, () =>
      interceptor.after?.(statement, reply),
    );
  }

  /** Withholds a request or a reply until the interceptor has decided, and applies its action. */
  async #decide(
    exchange: Exchange,
    moment: StatementMoment,
    bytes: Buffer,
    ask: () => StatementDecision | Promise<StatementDecision>,
  ): Promise<void> {
    try {
      const action = await ask();
      if (this.#hasEnded) return;
      if (action !== undefined) {
        const { signal } = this.#ended;
        if (action.kind === 'reset') this.reset();
        if (action.kind === 'close') this.#close();
        if (action.kind === 'fail') this.#fail(exchange, exchange.failures[moment][action.failure]);
        if (action.kind === 'duplicate' && moment === 'before' && exchange.statement.canDuplicate) {
          await sendCopy(bytes, this.#options.target, signal);
        }
        if (action.kind === 'delay') {
          await sleep(action.delayMs, undefined, { signal }).catch(() => undefined);
        }
      }
      this.#release(exchange, moment, bytes);
    } catch (error) {
      this.#options.host.onInterceptorError(error);
      this.reset();
    }
  }

  #fail(exchange: Exchange, failure: Failures[StatementFailure]): void {
    if (failure === undefined) return;
    if ('lastReply' in failure)
      this.#close(exchange.isReplyStreamed ? undefined : failure.lastReply);
    else exchange.substitution = failure;
  }

  #release(exchange: Exchange, moment: StatementMoment, bytes: Buffer): void {
    if (this.#hasEnded) return;
    if (moment === 'before') {
      exchange.phase = 'sent';
      exchange.substitution?.onSent?.();
      this.#server.write(exchange.substitution?.request ?? bytes);
    } else {
      this.#exchange = null;
      this.#caller.write(bytes);
    }
    // The codec may have given up while the interceptor was deciding.
    if (this.#isOpaque) this.#loseExchange();
    this.#advance();
  }

  /** Delivers what is withheld. An exchange that the interceptor holds ends when it has decided. */
  #becomeOpaque(reason: string): void {
    if (this.#isOpaque) return;
    this.#isOpaque = true;
    this.#options.host.onOpaque(this.#options.route, reason);
    this.#arrival = this.#probe = null;
    if (this.#request.size > 0) this.#server.write(this.#request.take());
    if (this.#reply.size > 0) this.#caller.write(this.#reply.take());
    if (this.#exchange?.phase === 'sent') this.#loseExchange();
  }

  #loseExchange(): void {
    const exchange = this.#exchange;
    this.#exchange = null;
    if (exchange === null || exchange.phase === 'after') return;
    try {
      exchange.interceptor.onLost?.(exchange.statement);
    } catch (error) {
      this.#options.host.onInterceptorError(error);
    }
  }
}

function listFailures(failures: Failures): readonly StatementFailure[] {
  return Object.keys(failures) as StatementFailure[];
}
