import type { Socket } from 'node:net';

const maxQueuedBytes = 64 * 1024;

/** What has arrived from a socket and has not been scanned. The socket pauses while there is much. */
export class Inbox {
  /** How the stream ends after the queued bytes. Null while it is open, and once the end is passed on. */
  ending: 'close' | 'reset' | null = null;
  readonly #socket: Socket;
  readonly #chunks: Buffer[] = [];
  #size = 0;

  constructor(socket: Socket) {
    this.#socket = socket;
  }

  add(chunk: Buffer): void {
    this.#chunks.push(chunk);
    this.#size += chunk.length;
    if (this.#size >= maxQueuedBytes) this.#socket.pause();
  }

  /**
   * Stops reading until the receiver has taken what was written to it, which may be the read buffer
   * itself. A slow receiver then causes no garbage. The inbox must be empty.
   */
  pauseUntilWritten(receiver: Socket): void {
    if (receiver.writableLength === 0 || !receiver.writable) return;
    this.#socket.pause();
    receiver.write('', () => this.#socket.resume());
  }

  peek(): Buffer | undefined {
    return this.#chunks[0];
  }

  /** Removes and returns the beginning of the first chunk. */
  take(size: number): Buffer {
    const chunk = this.#chunks[0] ?? Buffer.alloc(0);
    if (size < chunk.length) this.#chunks[0] = chunk.subarray(size);
    else this.#chunks.shift();
    this.#size -= size;
    if (this.#size === 0) this.#socket.resume();
    return chunk.subarray(0, size);
  }
}

/** Bytes that have been scanned and are withheld from their receiver. */
export class Withheld {
  size = 0;
  #pieces: Buffer[] = [];
  #timer: NodeJS.Timeout | undefined;

  add(piece: Buffer): void {
    this.#pieces.push(piece);
    this.size += piece.length;
  }

  /** Calls back unless the bytes are taken in time. An earlier deadline stays in force. */
  setDeadline(delayMs: number, onExpired: () => void): void {
    this.#timer ??= setTimeout(onExpired, delayMs);
  }

  take(): Buffer {
    const bytes = Buffer.concat(this.#pieces);
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#pieces = [];
    this.size = 0;
    return bytes;
  }
}
