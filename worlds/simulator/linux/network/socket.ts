import { fileTypes } from '../abi.ts';
import type { Description } from '../descriptor-table.ts';
import type { Descriptor } from '../descriptor.ts';
import { errors } from '../errors.ts';
import { Inode } from '../files/inodes.ts';

export const socketTypes = { stream: 1, datagram: 2, packet: 5 } as const;

/** The options that change what the machine does, with the defaults of Linux. */
const defaultOptions = {
  reuseAddress: 0,
  reusePort: 0,
  ipv6Only: 0,
  keepAlive: 0,
  keepIdleSeconds: 7200,
  keepIntervalSeconds: 75,
  keepCount: 9,
  userTimeoutMs: 0,
  /** Negative if `SO_LINGER` is off. */
  lingerSeconds: -1,
};

export type SocketOptions = typeof defaultOptions;

/** Descriptors in transit (`SCM_RIGHTS`). */
export interface Rights {
  readonly descriptions: readonly Description[];
  release(): void;
}

export interface Received {
  /** A whole datagram, even if it is longer than the caller's buffer. */
  readonly bytes: Uint8Array;
  /** The `sockaddr` of the sender. */
  readonly from?: Uint8Array | undefined;
  readonly rights?: Rights | undefined;
}

export type Directions = Readonly<Record<'input' | 'output', boolean>>;

/** What the sockets of all families have in common. */
export abstract class Socket implements Descriptor {
  abstract readonly family: number;
  /** One of `socketTypes`. */
  abstract readonly type: number;
  readonly inode = new Inode(fileTypes.socket, 0o777);
  onChange: (() => void) | undefined;
  options: SocketOptions = { ...defaultOptions };
  /** The values of the other options, which a program can only read back. */
  hints = new Map<string, number>();
  /** The next call reports this error once. */
  protected error = 0;

  abstract receive(maxBytes: number, isPeek: boolean): Received | number;
  abstract write(bytes: Uint8Array): number;
  abstract shutDown(directions: Directions): number;
  abstract close(): void;
  abstract poll(): number;
  /** Returns a `sockaddr`. */
  abstract getName(): Uint8Array;
  /** Returns undefined unless it is connected. */
  abstract getPeerName(): Uint8Array | undefined;

  read(maxBytes: number): Uint8Array | number {
    const received = this.receive(maxBytes, false);
    if (typeof received === 'number') return received;
    received.rights?.release();
    return received.bytes.subarray(0, maxBytes);
  }

  listen(): number {
    return errors.EOPNOTSUPP;
  }

  isListening(): boolean {
    return false;
  }

  accept(): Socket | number {
    return errors.EOPNOTSUPP;
  }

  setOption(name: keyof SocketOptions, value: number): void {
    this.options[name] = value;
  }

  takeError(): number {
    const { error } = this;
    this.error = 0;
    return error;
  }
}
