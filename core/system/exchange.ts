import type { Network, Node } from '../cluster/cluster.ts';
import type { ReportedViolation } from '../protocol/invariant.ts';
import type { NodeId } from '../cluster/node-id.ts';
import type { Settings } from '../options/settings.ts';

/**
 * Routes the messages of nodes that communicate over standard input and output instead of sockets.
 * It is their whole network, and cuts a link by dropping its messages.
 */
export interface Exchange {
  readonly network: Network;
  /** Registers a newly spawned process of a node, before it has written anything. */
  admit(id: NodeId, lines: Lines): ExchangeMember;
}

export interface ExchangeOptions {
  readonly nodes: readonly NodeId[];
  readonly settings: Settings;
  /** The seed of its random choices. */
  readonly seed: number;
  /** Called when a node violates the protocol. */
  readonly onInvariantViolation: (brokenInvariant: ReportedViolation) => void;
}

/** The standard input and output of a process. */
export interface Lines {
  /** Writes a line. It is lost if the process has exited. */
  say(line: string): void;
  /** Subscribes to the lines of its output, without line terminators. */
  onLine(listener: (line: string) => void): void;
}

/** A process that is registered with an exchange. */
export interface ExchangeMember {
  /** Resolves with null once it is ready, or with why it never will be, as a clause. */
  readonly ready: Promise<string | null>;
  /** Unregisters the process. Its world records how it ended, as for any other node. */
  leave(): void;
}

/** A node that is reached through an exchange. */
export interface Exchanging {
  readonly exchange: Exchange;
}

/** Returns whether the node has an `exchange` method for request-response calls. */
export function supportsExchange(node: Node): node is Node & Exchanging {
  return 'exchange' in node;
}
