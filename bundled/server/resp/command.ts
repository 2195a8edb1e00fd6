import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Request, Step } from '../../../core/protocol/protocol.ts';
import type { Render } from './reply-text.ts';

/** The action to take for a command. */
export type CommandAction =
  | { readonly kind: 'reply'; readonly text: string }
  /** Reply, then close the connection. */
  | { readonly kind: 'quit'; readonly text: string }
  | { readonly kind: 'request'; readonly request: Request; readonly render: Render };

export function replyWith(text: string): CommandAction {
  return { kind: 'reply', text };
}

/** Per-connection state that persists between commands. */
export interface Client {
  readonly id: number;
  name: string;
  /** The RESP version: 2 until the client requests 3. */
  version: 2 | 3;
  /** Whether commands take effect in the order received, as in Redis. */
  isOrdered: boolean;
  /** The session and sequence number for the next write only. */
  session: { readonly session: number; readonly sequence: number } | null;
  /** The commands queued since MULTI. */
  queue: TransactionQueue | null;
}

/** The queued steps of an open transaction. */
export interface TransactionQueue {
  steps: Step[];
  renders: Render[];
  bytes: number;
  /** A command was rejected, so EXEC will abort. */
  isBroken: boolean;
}

/** Creates the initial state of a RESP connection. */
export function newClient(id: number): Client {
  return { id, name: '', version: 2, isOrdered: true, session: null, queue: null };
}

/** Information about the server and its cluster. */
export interface ServerInfo {
  /** Returns the text for INFO. */
  info(): string;
  /** Returns the voters known to this node, for MEMBERS GET, or null if membership is static. */
  members(): readonly NodeId[] | null;
  /** Whether the protocol takes INVOKE, and no other request. */
  readonly takesInvocations?: boolean | undefined;
}

export type Command = (
  client: Client,
  args: readonly string[],
  server: ServerInfo,
) => CommandAction;

/** A command and the allowed number of arguments, excluding its name. */
export interface CommandSpec {
  readonly minArgs: number;
  readonly maxArgs: number;
  readonly run: Command;
}
