import type { Node } from '../cluster/cluster.ts';
import type { IndeterminateReason } from '../history/reason.ts';
import type { RespReply } from './resp-reply.ts';

/** A command and its arguments, as byte strings. */
export type RespCommand = readonly string[];

/**
 * The result of sending commands. `lost` means that they were sent but no trustworthy response
 * arrived.
 */
export type RespResult =
  | { readonly kind: 'replies'; readonly replies: readonly RespReply[] }
  | { readonly kind: 'lost'; readonly reason: IndeterminateReason; readonly error: string };

/**
 * A connection with at most one request in flight. It closes permanently on the first timeout or
 * unexpected data, so that a late reply is never matched to a later request.
 */
export interface RespConnection {
  isOpen(): boolean;
  /**
   * Pipelines the commands and collects one reply for each. Never rejects. Call it only if the
   * connection is open and idle.
   */
  ask(commands: readonly RespCommand[], timeoutMs: number): Promise<RespResult>;
  close(): void;
}

/** An in-memory node that clients connect to without a socket. */
export interface Dialable {
  /**
   * Connects, or rejects with the reason if that fails within the timeout. `name` identifies the
   * client and selects the connection's random stream.
   */
  dial(timeoutMs: number, name?: string): Promise<RespConnection>;
}

/** Returns whether the node opens client connections itself, through `dial`. */
export function isDialable(node: Node): node is Node & Dialable {
  return 'dial' in node;
}
