// What the code of an async node sees of its machine. These types are public.
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { Invocation } from '../../core/protocol/protocol.ts';

/** The argument of an async node's `main`. `Message` is JSON, which may also contain `Uint8Array`s. */
export interface NodeEnv<Message = unknown> {
  readonly self: NodeId;
  /** All nodes of the cluster, including `self`. */
  readonly nodes: readonly NodeId[];
  /** The other nodes. */
  readonly peers: readonly NodeId[];
  readonly settings: Readonly<Record<string, string>>;
  /**
   * Handles the clients' operations, and returns their results. A `DefiniteFailure` means that the
   * operation had no effect. After any other exception, it is indeterminate.
   */
  serve(handler: (operation: Invocation) => unknown): void;
  /** Sends a message, which may be lost, duplicated or reordered. */
  send(to: NodeId, message: Message): void;
  onMessage(handler: (from: NodeId, message: Message) => unknown): void;
  /** Opens a connection. Rejects with the code `ECONNREFUSED` or `ETIMEDOUT`. Default service: `''`. */
  connect(to: NodeId, service?: string): Promise<NodeConnection>;
  listen(handler: (connection: NodeConnection) => unknown, service?: string): void;
  /** Handles the requests that other nodes send with `fetch`, to any port of this node. */
  onFetch(handler: (request: Request) => Response | Promise<Response>): void;
  /** A write-ahead log, for code that needs durability but no files. */
  readonly log: {
    /** What earlier starts of this node appended. */
    readonly records: readonly unknown[];
    /** Appends a record of the same kind as a message. Resolves when it is durable. */
    append(record: unknown): Promise<void>;
  };
  /** The node's own file system, which is also what `node:fs/promises` gives. */
  readonly fs: NodeFiles;
}

/** An ordered, reliable connection between two nodes. Each `send` arrives as one piece. */
export interface NodeConnection {
  readonly peer: NodeId;
  /** Does nothing if the connection is closed. */
  send(data: string | Uint8Array): void;
  /** Closes the connection after the data that was sent. */
  close(): void;
  /** Data that arrives before this is called waits for the handler. */
  onData(handler: (data: string | Uint8Array) => unknown): void;
  /** If the connection broke, `error` has the code `ECONNRESET` or `ETIMEDOUT`. */
  onClose(handler: (error?: Error) => unknown): void;
}

type Encoding = 'utf8' | 'utf-8' | 'latin1' | 'base64' | 'hex';

/**
 * A subset of `node:fs/promises`. After a power failure, a file's content is certain only up to its
 * last sync, and its name only if its directory was synced.
 */
export interface NodeFiles {
  open(path: string, flags?: string): Promise<NodeFile>;
  readFile(path: string): Promise<Uint8Array>;
  readFile(path: string, encoding: Encoding): Promise<string>;
  writeFile(path: string, data: string | Uint8Array, options?: WriteOptions): Promise<void>;
  appendFile(path: string, data: string | Uint8Array, options?: WriteOptions): Promise<void>;
  truncate(path: string, length?: number): Promise<void>;
  rename(from: string, to: string): Promise<void>;
  unlink(path: string): Promise<void>;
  mkdir(path: string, options?: { readonly recursive?: boolean }): Promise<unknown>;
  readdir(path: string): Promise<string[]>;
  stat(path: string): Promise<FileStats>;
  access(path: string): Promise<void>;
}

interface WriteOptions {
  readonly flag?: string;
  /** Syncs the file before it is closed. */
  readonly flush?: boolean;
}

interface FileStats {
  readonly size: number;
  isFile(): boolean;
  isDirectory(): boolean;
}

/** A subset of the `FileHandle` of Node.js. */
export interface NodeFile extends AsyncDisposable {
  read(
    buffer: Uint8Array,
    offset?: number,
    length?: number,
    position?: number | null,
  ): Promise<{ bytesRead: number }>;
  write(
    buffer: Uint8Array,
    offset?: number,
    length?: number,
    position?: number | null,
  ): Promise<{ bytesWritten: number }>;
  write(text: string, position?: number | null): Promise<{ bytesWritten: number }>;
  readFile(): Promise<Uint8Array>;
  readFile(encoding: Encoding): Promise<string>;
  writeFile(data: string | Uint8Array): Promise<void>;
  appendFile(data: string | Uint8Array): Promise<void>;
  truncate(length?: number): Promise<void>;
  sync(): Promise<void>;
  datasync(): Promise<void>;
  stat(): Promise<FileStats>;
  close(): Promise<void>;
}
