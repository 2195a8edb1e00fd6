import type { Socket } from 'node:net';
import type { Address } from '../../../core/cluster/cluster.ts';
import type { Codec } from '../loop-state.ts';
import type { UnverifiedHello, Hello } from './hello.ts';

/**
 * The wire format of one peer connection: TCP frames, gRPC or HTTP. Admission, timeouts, dropping
 * and reconnection are shared by all carriers.
 *
 * The connecting node sends messages and pings, and receives only pongs. It never waits for a
 * response before sending more, because a one-way partition must not block the other direction.
 */
export interface Carrier {
  readonly codec: Codec<Uint8Array>;
  /**
   * Connects and performs the handshake. Rejects, leaving nothing open, if the peer has not
   * accepted by the deadline or the signal aborts.
   */
  dial(options: DialOptions): Promise<OutboundConnection>;
  /** Creates the handler for inbound connections. */
  createAcceptor(): Acceptor;
}

export interface DialOptions {
  readonly address: Address;
  readonly hello: Hello;
  /** Covers both connecting and the handshake. */
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

/** An established outbound connection, with no listeners attached yet. */
export interface OutboundConnection {
  /** Sends the messages in one write, and returns their size in bytes. */
  send(payloads: readonly Uint8Array[]): number;
  ping(): void;
  /** Returns the number of bytes still buffered in this process. */
  waitingBytes(): number;
  /** Attaches the listeners. Must be called immediately after connecting. */
  listen(onPong: () => void, onClose: () => void): void;
  close(): void;
}

export interface Acceptor {
  /**
   * Takes over an accepted socket. The socket is paused, and none of its data has been consumed.
   */
  take(socket: Socket, peer: InboundPeer): void;
  close(): void;
}

/** The remote end of an inbound connection. */
export interface InboundPeer {
  /** Validates the handshake. Returns null to accept it, or the rejection reason to send back. */
  handshake(claim: UnverifiedHello | null): string | null;
  /** Returns true only between a successful handshake and disconnection. */
  isAccepted(): boolean;
  /** Records received traffic. */
  recordTraffic(frames: number, bytes: number): void;
  /** Delivers a message. Disconnects the peer if the message is invalid. */
  message(payload: Uint8Array): void;
  /** Disconnects the peer after a protocol violation. */
  disconnect(): void;
}

/** Larger messages are dropped. */
export const maxMessageBytes = 16 << 20;

/** Pongs are small, so a peer with this much unread data is not reading. */
export const maxUnreadBytes = 64 << 10;
