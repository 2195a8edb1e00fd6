import type { NodeId } from '../../../core/cluster/node-id.ts';

/**
 * Carries messages between cluster members. It may lose messages, preserves their order within one
 * connection, and never blocks the sender.
 */
export interface PeerTransport {
  /** Starts listening and connecting to peers. Rejects if the port cannot be bound. */
  start(onMessage: OnMessage): Promise<void>;
  /** Sends a message. Drops and counts it if the peer is unreachable or its queue is full. */
  send(to: NodeId, payload: Uint8Array): void;
  readonly stats: PeerStats;
  close(): Promise<void>;
}

/**
 * Returns false if the payload is not a valid message. The transport then closes its connection.
 */
export type OnMessage = (from: NodeId, payload: Uint8Array) => boolean;

export interface PeerStats extends Readonly<PeerCounters> {
  /** Peers with an established outbound connection. */
  readonly connected: number;
  /** Inbound connections, including those without a completed handshake. */
  readonly inbound: number;
}

/** The totals to which all connections of a transport add. */
export interface PeerCounters {
  connects: number;
  sentFrames: number;
  sentBytes: number;
  receivedFrames: number;
  receivedBytes: number;
  droppedFrames: number;
  /**
   * Inbound connections closed for a bad handshake, invalid data, a timeout or the connection
   * limit.
   */
  rejectedConnections: number;
}
