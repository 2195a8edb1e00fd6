import { alignUp, encodeLongs, noData, pageBytes, readLong } from './abi.ts';
import { getCallNumber } from './calls/numbers.ts';
import { fail, refuse } from './errors.ts';
import type { Channel } from './launcher.ts';
import { type Message, type Request, maxDataBytes } from './protocol.ts';

/** A range of a guest's memory. */
export type Span = readonly [address: number, length: number];

export const maxPathBytes = 4096;
const usualPathBytes = 256;
const maxSpans = 1024;

/** The memory of a process that waits for a reply. */
export class GuestMemory {
  /** The address of a page that the guest does not use. */
  scratch = 0;
  /** The size of a page of the real kernel. */
  pageBytes: number = pageBytes;
  /** The current call, until its data is overwritten. */
  call: Request | undefined;
  beforeStore: ((span: Span) => void) | undefined;
  readonly #channel: Channel;
  readonly #message: Message;

  constructor(channel: Channel, message: Message) {
    this.#channel = channel;
    this.#message = message;
  }

  /** Returns a copy. */
  load(address: number, length: number): Buffer {
    if (length < 0 || (length > 0 && address < pageBytes)) fail('EFAULT');
    const bytes = Buffer.allocUnsafe(length);
    let at = this.call?.address === address ? this.call.data.copy(bytes) : 0;
    while (at < length) {
      this.#message.add('load', address + at, Math.min(maxDataBytes, length - at));
      at += this.#ask().data.copy(bytes, at);
    }
    return bytes;
  }

  loadPath(address: number): string {
    const attached = this.call?.address === address ? this.call.data : noData;
    const length = attached.indexOf(0);
    if (length >= 0 && length < maxPathBytes) return attached.toString('latin1', 0, length);
    for (let path = ''; path.length < maxPathBytes;) {
      const at = address + path.length;
      // The next page may not be mapped.
      path += this.load(
        at,
        Math.min(usualPathBytes, alignUp(at + 1) - at, maxPathBytes - path.length),
      ).toString('latin1');
      if (path.includes('\0')) return path.slice(0, path.indexOf('\0'));
    }
    return fail('ENAMETOOLONG');
  }

  /** Reads an array of `iovec`. */
  loadSpans(address: number, count: number): Span[] {
    if (count < 0 || count > maxSpans) fail('EINVAL');
    const bytes = this.load(address, 16 * count);
    return Array.from({ length: count }, (_, index) => [
      readLong(bytes, 16 * index),
      readLong(bytes, 16 * index + 8),
    ]);
  }

  /** Joins the content of spans, up to a limit. */
  gather(spans: readonly Span[], maxBytes = Infinity): Buffer {
    let left = maxBytes;
    const parts = spans.map(([address, length]) => {
      const part = this.load(address, Math.min(length, left));
      left -= part.length;
      return part;
    });
    return parts.length === 1 ? (parts[0] as Buffer) : Buffer.concat(parts);
  }

  /** Returns 0, the result of most calls that store something. */
  store(address: number, bytes: Uint8Array): 0 {
    if (bytes.length === 0) return 0;
    if (address < pageBytes) fail('EFAULT');
    this.beforeStore?.([address, bytes.length]);
    for (let at = 0; at < bytes.length; at += maxDataBytes) {
      if (this.#message.length > 8 * maxDataBytes) this.flush();
      const part = bytes.length > maxDataBytes ? bytes.subarray(at, at + maxDataBytes) : bytes;
      this.#message.add('store', address + at, 0, part);
    }
    return 0;
  }

  /** Fills spans, and returns the number of bytes that fit. */
  scatter(spans: readonly Span[], bytes: Uint8Array): number {
    let at = 0;
    for (const [address, length] of spans) {
      this.store(address, bytes.subarray(at, at + length));
      at += length;
    }
    return Math.min(at, bytes.length);
  }

  /** Makes a real system call in the process. */
  execute(name: string, ...args: readonly number[]): number {
    this.#message.add('execute', getCallNumber(name), 0, encodeLongs(...args));
    return this.#ask().args[0];
  }

  /** Waits until the guest has carried out all commands. */
  flush(): void {
    this.#message.add('load', 0, 0);
    this.#ask();
  }

  #ask(): Request {
    this.call = undefined;
    this.#channel.write(this.#message.take());
    const request = this.#channel.read();
    return request?.op === 'answer'
      ? request
      : refuse(request?.data.toString() ?? 'more memory than this machine has');
  }
}

/** Returns what is left of spans after their first bytes. */
export function skipBytes(spans: readonly Span[], count: number): Span[] {
  let left = count;
  return spans.map(([address, length]) => {
    const skipped = Math.min(left, length);
    left -= skipped;
    return [address + skipped, length - skipped];
  });
}

export function countBytes(spans: readonly Span[]): number {
  return spans.reduce((sum, [, length]) => sum + length, 0);
}
