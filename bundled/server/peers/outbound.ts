import { setTimeout as sleep } from 'node:timers/promises';
import type { Address } from '../../../core/cluster/cluster.ts';
import type { Rng } from '../../../core/math/rng.ts';
import { messageOf } from '../../../core/message-of.ts';
import type { Log } from '../log.ts';
import { type Backoff, createBackoff } from './backoff.ts';
import { type Carrier, type OutboundConnection, maxMessageBytes } from './carrier.ts';
import type { Hello } from './hello.ts';
import type { PeerCounters } from './peer-transport.ts';

export interface OutboundOptions extends OutboundLimits {
  readonly carrier: Carrier;
  readonly hello: Hello;
  readonly address: Address;
  readonly rng: Rng;
  readonly log: Log;
  readonly counters: PeerCounters;
}

export interface OutboundLimits {
  /** Limit per peer, in addition to the kernel's buffer. Further messages are dropped. */
  readonly maxQueueBytes: number;
  /** Covers both connecting and the handshake. */
  readonly dialTimeoutMs: number;
  readonly pingMs: number;
  /** After this long without a pong, a second connection is attempted alongside the first. */
  readonly silenceMs: number;
  readonly firstRetryMs: number;
  readonly maxRetryMs: number;
}

/**
 * The connecting side: sends this node's messages to one peer. If the peer goes silent, the old
 * connection is kept until a new one is established, because under a one-way partition it still
 * delivers messages. A new one is attempted anyway, because after a long partition TCP resumes only
 * at its next retransmission, which may be many seconds after the heal.
 */
export interface Outbound {
  send(payload: Uint8Array): void;
  close(): void;
  isConnected(): boolean;
}

interface LinkState {
  readonly options: OutboundOptions;
  readonly closing: AbortController;
  readonly retry: Backoff;
  connection: OutboundConnection | null;
  lastReceivedMs: number;
  isConnecting: boolean;
  /** Messages of the current turn, sent in one write. */
  payloads: Uint8Array[];
  payloadBytes: number;
  hasConnected: boolean;
}

/** A connection that lasts this long resets the backoff. */
const stableAfterMs = 2000;

/** Creates the side of the peer transport that connects to one peer and sends messages. */
export function createOutbound(options: OutboundOptions): Outbound {
  const retry = createBackoff(options.rng, options.firstRetryMs, options.maxRetryMs);
  const link: LinkState = {
    retry,
    options,
    closing: new AbortController(),
    connection: null,
    lastReceivedMs: 0,
    isConnecting: false,
    payloads: [],
    payloadBytes: 0,
    hasConnected: false,
  };
  const pinger = setInterval(() => keepAlive(link), options.pingMs);
  void reconnect(link);
  return {
    send: (payload) => send(link, payload),
    close() {
      clearInterval(pinger);
      link.closing.abort();
      link.connection?.close();
    },
    isConnected: () => link.connection !== null,
  };
}

function send(link: LinkState, payload: Uint8Array): void {
  const { connection, options } = link;
  const queued = (connection?.waitingBytes() ?? 0) + link.payloadBytes + payload.length;
  if (connection === null || queued > options.maxQueueBytes || payload.length > maxMessageBytes) {
    options.counters.droppedFrames++;
    return;
  }
  if (link.payloads.length === 0) queueMicrotask(() => flush(link));
  link.payloads.push(payload);
  link.payloadBytes += payload.length;
}

function flush(link: LinkState): void {
  const { payloads, connection, options } = link;
  link.payloads = [];
  link.payloadBytes = 0;
  if (connection === null) {
    options.counters.droppedFrames += payloads.length;
    return;
  }
  options.counters.sentBytes += connection.send(payloads);
  options.counters.sentFrames += payloads.length;
}

function keepAlive(link: LinkState): void {
  if (link.connection === null) return;
  // Buffered data serves as a ping, and pings must not grow the queue of a stalled link.
  if (link.connection.waitingBytes() === 0) link.connection.ping();
  if (performance.now() - link.lastReceivedMs > link.options.silenceMs) void reconnect(link);
}

/** Retries until connected or closed. At most one such loop runs at a time. */
async function reconnect(link: LinkState): Promise<void> {
  if (link.isConnecting) return;
  link.isConnecting = true;
  const { options, closing } = link;
  const { carrier, hello, address, log, dialTimeoutMs: timeoutMs } = options;
  let lastReason = '';
  // Back off before reconnecting too, because a short-lived connection may fail again immediately.
  if (link.hasConnected) await pause(link.retry.nextMs(), closing.signal);
  while (needsConnection(link)) {
    try {
      useConnection(
        link,
        await carrier.dial({ address, hello, timeoutMs, signal: closing.signal }),
      );
    } catch (error) {
      const got = messageOf(error);
      const reason = `expected a welcome by ${hello.to} at ${address.host}:${address.port}, ${got}`;
      // Log once per reason, not once per attempt.
      if (reason !== lastReason && needsConnection(link)) log('warn', reason, { peer: hello.to });
      lastReason = reason;
      await pause(link.retry.nextMs(), closing.signal);
    }
  }
  link.isConnecting = false;
}

function needsConnection(link: LinkState): boolean {
  if (link.closing.signal.aborted) return false;
  return (
    link.connection === null || performance.now() - link.lastReceivedMs > link.options.silenceMs
  );
}

function useConnection(link: LinkState, connection: OutboundConnection): void {
  const { log, hello, counters } = link.options;
  link.connection?.close();
  link.connection = connection;
  const adoptedAtMs = performance.now();
  link.lastReceivedMs = adoptedAtMs;
  link.hasConnected = true;
  counters.connects++;
  const onPong = (): void => {
    link.lastReceivedMs = performance.now();
  };
  connection.listen(onPong, () => {
    if (link.connection !== connection) return;
    link.connection = null;
    if (performance.now() - adoptedAtMs > stableAfterMs) link.retry.reset();
    if (link.closing.signal.aborted) return;
    log('info', 'lost the connection to a peer', { peer: hello.to });
    void reconnect(link);
  });
  log('info', 'connected to a peer', { peer: hello.to });
}

function pause(delayMs: number, signal: AbortSignal): Promise<void> {
  return sleep(delayMs, undefined, { signal }).catch(() => undefined);
}
