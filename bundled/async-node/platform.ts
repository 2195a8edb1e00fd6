// The boundary between an async node's program and the world in which it runs. Values cross it as
// JSON text, so that no object is shared between two nodes, or between a node and dtest.
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { NodeFiles } from './env.ts';

/** The user's file and its imports as one CommonJS module. */
export type Bundle = (
  exports: { default?: unknown },
  require: (name: string) => unknown,
  paths: { readonly __filename: string; readonly __dirname: string },
) => void;

/** The prefixes with which a bundle requires a module that is not installed, or must not be used. */
export const missingPrefix = 'dtest:missing/';
export const refusedPrefix = 'dtest:refused/';

/** What a world provides to one start of a node. */
export interface Platform extends Outputs {
  readonly sockets: Sockets;
  readonly fs: NodeFiles;
  readonly syncFs: SyncFiles;
  /** Returns a module of Node.js by its name without `node:`, or undefined if there is none. */
  readonly requireBuiltin: (name: string) => unknown;
  /** Ends the run, because the program did this. The text is a clause such as `called net.connect`. */
  readonly refuse: (action: string) => never;
}

/** The synchronous functions of `node:fs` that take a file descriptor. */
export const descriptorFunctions = [
  'closeSync',
  'readSync',
  'writeSync',
  'ftruncateSync',
  'fsyncSync',
  'fdatasyncSync',
  'fstatSync',
] as const;

type SyncName = `${keyof NodeFiles | 'exists'}Sync` | (typeof descriptorFunctions)[number];
export type SyncFiles = Readonly<Record<SyncName, (...args: never[]) => unknown>>;

export interface Outputs {
  /** A `Start`. */
  readonly start: string;
  readonly send: (to: NodeId, message: string) => void;
  /** Takes a `Reply`. */
  readonly reply: (id: number, reply: string) => void;
  readonly persist: (record: string) => void;
}

export interface Start {
  readonly self: NodeId;
  readonly nodes: readonly NodeId[];
  readonly settings: Readonly<Record<string, string>>;
  readonly records: readonly unknown[];
}

/** A running program. Each input must be delivered in a separate callback. */
export interface Program {
  receive(from: NodeId, message: string): void;
  request(id: number, invocation: string): void;
  /** Reports that this many records are durable. */
  persisted(count: number): void;
  /** Returns a `Partial<ProtocolStatus>` as an object of the program. */
  status(): object;
  /** Returns the state that the program describes, or undefined while it starts. */
  inspect(): unknown;
}

export type Frame = string | Uint8Array;

export interface Sockets {
  listen(service: string, accept: (from: NodeId, socket: Socket) => SocketEvents): void;
  connect(to: NodeId, service: string, events: SocketEvents & { open(): void }): Socket;
}

export interface Socket {
  /** Copies the frame before it returns. */
  send(frame: Frame): void;
  close(): void;
}

export interface SocketEvents {
  data(frame: Frame): void;
  /** The last event. `code` is absent if the peer closed the connection in order. */
  close(code?: string): void;
}

/** The name of the port at which a real node accepts connections. */
export const connectionsPort = 'connections';

/** Returns the leading part of a path that resolves to `created`, which is what a recursive `mkdir` returns. */
export function findCreatedPrefix(
  path: string,
  created: string,
  resolve: (path: string) => string,
): string {
  const parts = path.split('/');
  const prefixes = parts.map((_, at) => parts.slice(0, at + 1).join('/'));
  return prefixes.find((prefix) => resolve(prefix) === created) ?? path;
}
