import { fileTypes, hasFlag, noData, openFlags, pollEvents } from '../../abi.ts';
import type { Descriptor } from '../../descriptor.ts';
import { errors } from '../../errors.ts';
import { Inode } from '../../files/inodes.ts';
import type { Calls, Process } from '../state.ts';

const semaphoreFlag = 1;
const valueBytes = 8;
const maxCount = 2n ** 64n - 2n;

/** An `eventfd`. */
class EventCounter implements Descriptor {
  readonly inode = new Inode(fileTypes.anonymous, 0o600);
  onChange: (() => void) | undefined;
  readonly #isSemaphore: boolean;
  #count: bigint;

  constructor(count: number, isSemaphore: boolean) {
    this.#count = BigInt(count);
    this.#isSemaphore = isSemaphore;
  }

  read(maxBytes: number): Uint8Array | number {
    if (maxBytes < valueBytes) return errors.EINVAL;
    if (this.#count === 0n) return errors.EAGAIN;
    const bytes = this.peek();
    this.#count -= this.#getNextValue();
    this.onChange?.();
    return bytes;
  }

  peek(): Uint8Array {
    if (this.#count === 0n) return noData;
    const bytes = Buffer.allocUnsafe(valueBytes);
    bytes.writeBigUInt64LE(this.#getNextValue());
    return bytes;
  }

  isReadable(afterBytes: number): boolean {
    return this.#count > (afterBytes === 0 ? 0n : this.#getNextValue());
  }

  write(bytes: Uint8Array): number {
    if (bytes.length < valueBytes) return errors.EINVAL;
    const added = new DataView(bytes.buffer, bytes.byteOffset).getBigUint64(0, true);
    if (added > maxCount) return errors.EINVAL;
    if (this.#count + added > maxCount) return errors.EAGAIN;
    this.#count += added;
    this.onChange?.();
    return valueBytes;
  }

  /** Event loops wake each other very often, so the guest assumes that a write succeeds. */
  countWritableBytes(): number {
    return 64 * valueBytes;
  }

  poll(): number {
    return (
      (this.#count > 0n ? pollEvents.input : 0) | (this.#count < maxCount ? pollEvents.output : 0)
    );
  }

  close(): void {
    this.#count = 0n;
  }

  #getNextValue(): bigint {
    return this.#isSemaphore ? 1n : this.#count;
  }
}

function create({ descriptors }: Process, count: number, flags: number): number {
  return descriptors.add(
    new EventCounter(count >>> 0, hasFlag(flags, semaphoreFlag)),
    openFlags.readWrite | (flags & ~semaphoreFlag),
  );
}

export const eventCalls: Calls = {
  eventfd: (process, [count]) => create(process, count, 0),
  eventfd2: (process, [count, flags]) => create(process, count, flags),
};
