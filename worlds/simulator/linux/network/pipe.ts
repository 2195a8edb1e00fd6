import { fileTypes, pageBytes, pollEvents } from '../abi.ts';
import type { Descriptor } from '../descriptor.ts';
import { errors } from '../errors.ts';
import { Inode } from '../files/inodes.ts';
import { ByteQueue } from './byte-queue.ts';
import type { Directions } from './socket.ts';

const maxCapacityBytes = 1 << 20;

/** A pipe, with or without a name. */
export class Pipe extends Inode {
  capacityBytes = 65_536;
  readonly readers = new Set<Descriptor>();
  readonly writers = new Set<Descriptor>();
  readonly #queue = new ByteQueue();
  #closedWriters = 0;

  constructor(mode = 0o600) {
    super(fileTypes.pipe, mode);
  }

  open({ input, output }: Directions): Descriptor {
    const closedBefore = this.#closedWriters;
    const end: Descriptor = {
      inode: this,
      peek: (maxBytes) => this.#queue.peek(maxBytes),
      read: (maxBytes) => this.#read(maxBytes),
      write: (bytes) => this.#write(bytes),
      poll: () => (input ? this.#pollInput(closedBefore) : 0) | (output ? this.#pollOutput() : 0),
      close: () => this.#close(end),
    };
    if (input) this.readers.add(end);
    if (output) this.writers.add(end);
    if (input) notify(this.writers);
    if (output) notify(this.readers);
    return end;
  }

  /** Returns the new capacity, or an error. */
  resize(bytes: number): number {
    if (bytes > maxCapacityBytes) return errors.EPERM;
    if (bytes < this.#queue.length) return errors.EBUSY;
    this.capacityBytes = 2 ** Math.ceil(Math.log2(Math.max(pageBytes, bytes)));
    notify(this.writers);
    return this.capacityBytes;
  }

  #read(maxBytes: number): Uint8Array | number {
    if (this.#queue.length > this.capacityBytes - pageBytes) notify(this.writers);
    return this.#queue.length > 0 || this.writers.size === 0
      ? this.#queue.take(maxBytes)
      : errors.EAGAIN;
  }

  #write(bytes: Uint8Array): number {
    if (bytes.length === 0) return 0;
    if (this.readers.size === 0) return errors.EPIPE;
    const room = this.capacityBytes - this.#queue.length;
    // A write of up to a page is atomic.
    if (room < Math.min(bytes.length, pageBytes)) return errors.EAGAIN;
    const copy = Buffer.from(bytes.subarray(0, room));
    this.#queue.push(copy);
    notify(this.readers);
    return copy.length;
  }

  /** A named pipe does not hang up before its first writer. */
  #pollInput(closedBefore: number): number {
    const hasEnded = this.writers.size === 0 && this.#closedWriters > closedBefore;
    return (this.#queue.length > 0 ? pollEvents.input : 0) | (hasEnded ? pollEvents.hangUp : 0);
  }

  #pollOutput(): number {
    const hasRoom = this.capacityBytes - this.#queue.length >= pageBytes;
    return (hasRoom ? pollEvents.output : 0) | (this.readers.size === 0 ? pollEvents.error : 0);
  }

  #close(end: Descriptor): void {
    this.readers.delete(end);
    if (this.writers.delete(end)) this.#closedWriters++;
    if (this.readers.size + this.writers.size === 0) this.#queue.take(Infinity);
    notify(this.readers);
    notify(this.writers);
  }
}

function notify(ends: ReadonlySet<Descriptor>): void {
  for (const end of ends) end.onChange?.();
}
