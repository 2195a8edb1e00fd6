import type { Inode } from './files/inodes.ts';

/** An open file, socket, pipe or device. No call blocks, and a negative number is one of `errors`. */
export interface Descriptor {
  readonly inode: Inode;
  /** Called when a call that would have blocked may now succeed. */
  onChange?: (() => void) | undefined;
  /** Returns no bytes at the end of the input. */
  read(maxBytes: number): Uint8Array | number;
  /** Returns the number of bytes that it has copied. */
  write(bytes: Uint8Array): number;
  close(): void;
  /** Returns its `pollEvents`. Only a descriptor on which a call can block has them. */
  poll?(): number;
  /** Returns the start of the input of a stream, without consuming it. */
  peek?(maxBytes: number): Uint8Array;
  /**
   * Whether a read would not block after this many bytes. A guest caches this and the next result, so
   * only a descriptor has them that no call on another one changes within a turn.
   */
  isReadable?(afterBytes: number): boolean;
  /** How many bytes are certain to be accepted. */
  countWritableBytes?(): number;
}
