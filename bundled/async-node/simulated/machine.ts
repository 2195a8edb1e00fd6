import type { Sockets } from '../platform.ts';

/** What the simulator gives one process of an async node. No callback runs after the process has exited. */
export interface SimulatedMachine {
  /** The monotonic clock. It stands still while callbacks run. */
  readonly nowMs: () => number;
  /** Whole milliseconds since 1970, at this time of the monotonic clock. Default: now. */
  readonly wallMs: (atMs?: number) => number;
  readonly sockets: Sockets;
  readonly files: SystemCalls;
  /** Runs the action once the time of a file operation, or of a sync, has passed. */
  readonly afterFileDelay: (kind: 'call' | 'sync', act: () => void) => void;
  /** Whether the power fails before a system call that starts now can take effect. */
  readonly losesPowerBefore: (kind: 'call' | 'sync') => boolean;
  /** Adds a line to the node's log. */
  readonly print: (line: string) => void;
  /** Lets Node.js report unhandled rejections before the next event. */
  readonly yieldToHost: () => void;
  /** Ends the simulation with this error, without a verdict. */
  readonly abort: (error: Error) => void;
}

/** POSIX calls on absolute, normalized paths. Each throws an error with a `code`, such as `ENOENT`. */
export interface SystemCalls {
  open(path: string, mode: OpenMode): OpenFile;
  stat(path: string): FileFacts;
  rename(from: string, to: string): void;
  unlink(path: string): void;
  mkdir(path: string): void;
  readdir(path: string): readonly string[];
}

export interface OpenMode {
  readonly writes: boolean;
  readonly creates: boolean;
  readonly truncates: boolean;
  readonly isExclusive: boolean;
}

export interface OpenFile {
  read(position: number, length: number): Uint8Array;
  write(position: number, bytes: Uint8Array): void;
  truncate(length: number): void;
  sync(): void;
  stat(): FileFacts;
}

export interface FileFacts {
  readonly size: number;
  readonly isDirectory: boolean;
}
