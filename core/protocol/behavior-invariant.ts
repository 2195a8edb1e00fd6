import type { NodeId } from '../cluster/node-id.ts';
import type { Durable, ProtocolOptions, Reply, Request } from './protocol.ts';

/**
 * A property of what nodes send, reply and store. Unlike an `Invariant`, it cannot read a node's
 * state, so a bug cannot satisfy it by setting a flag.
 */
export interface BehaviorInvariant<Message = unknown> {
  readonly name: string;
  /** One sentence, with its source: the paper's section or figure. */
  readonly summary: string;
  /** Starts watching a cluster. Returns the function that is called at every start of a node. */
  watch(): (node: StartedNode) => NodeMonitor<Message>;
}

/** A node that has just started. */
export type StartedNode = Pick<ProtocolOptions, 'self' | 'nodes' | 'settings'>;

/**
 * Observes one node until it stops. An effect is reported when it leaves the node, so after the
 * writes for which it waited. Methods return a description of the violation, or null.
 */
export interface NodeMonitor<Message> {
  requested?(id: number, request: Request): void;
  received?(from: NodeId, message: Message): string | null;
  /** A write has become durable. The first call reports what the node recovered. */
  stored?(write: DiskWrite): string | null;
  sent?(to: NodeId, message: Message): string | null;
  replied?(id: number, reply: Reply): string | null;
}

/** Records that were appended to a node's disk, or its complete new contents. */
export interface DiskWrite extends Durable {
  readonly replacesAll: boolean;
}
