import type { Socket } from 'node:net';
import type { Reply, Request } from '../../../core/protocol/protocol.ts';
import type { RequestLimits } from '../../../core/wire/resp-request.ts';
import type { ServerInfo } from './command.ts';
import type { MemoryBudget } from './memory-budget.ts';

/** The request handler behind a connection: the protocol loop. */
export interface Service extends ServerInfo {
  /** Returns why requests cannot be served yet, or null. */
  notReady(): string | null;
  request(request: Request, onReply: (reply: Reply) => void): number;
  cancel(id: number): void;
}

export interface ConnectionLimits extends RequestLimits {
  /** Maximum number of requests awaiting a reply. At the limit, reading pauses. */
  readonly maxInFlight: number;
  /** High-water mark for unsent replies. Above it, reading pauses. */
  readonly highOutputBytes: number;
  /** Hard limit for unsent replies. Above it, the client is disconnected. */
  readonly maxOutputBytes: number;
  /** How long a partial request, or a client that is not reading, may make no progress. */
  readonly stallTimeoutMs: number;
  /**
   * A half-closed client may be gone or still reading, which cannot be distinguished. It receives
   * replies for this long, then its requests are canceled.
   */
  readonly lingerMs: number;
}

export interface ConnectionOptions {
  readonly id: number;
  readonly socket: Socket;
  readonly service: Service;
  readonly limits: ConnectionLimits;
  readonly budget: MemoryBudget;
  readonly onCommand: () => void;
  readonly onDisconnect: () => void;
}
