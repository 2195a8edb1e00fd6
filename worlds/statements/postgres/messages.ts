// The framing of https://www.postgresql.org/docs/current/protocol-message-formats.html.
import { ByteReader } from '../codec.ts';

const headerBytes = 5;

/** Finds the messages in one direction of a connection, without copying them. */
export class MessageScanner {
  /** The type of the current message, or 0 for a startup message, which has none. */
  type = 0;
  /** Where the part of the body that the last `scan` passed begins in its buffer. */
  bodyStart = 0;
  /** Whether that part is the beginning of the body. */
  isBodyNew = false;
  isMalformed = false;
  readonly #isKnownType = new Uint8Array(256);
  #headerRead = 0;
  #length = 0;
  #bodyRead = 0;

  constructor(types: string) {
    for (const type of Buffer.from(types)) this.#isKnownType[type] = 1;
  }

  isBetweenMessages(): boolean {
    return this.#headerRead === 0;
  }

  /** Declares that the next message has no type. */
  expectStartup(): void {
    this.type = 0;
    this.#headerRead = 1;
  }

  /** Scans at most to the end of the current message, and returns where it stopped. */
  scan(data: Buffer, start: number): number {
    let at = start;
    for (; this.#headerRead < headerBytes && at < data.length; at++) {
      const byte = data[at] ?? 0;
      if (this.#headerRead++ > 0) {
        this.#length = (this.#length << 8) | byte;
        continue;
      }
      this.type = byte;
      if (this.#isKnownType[byte] === 0) this.isMalformed = true;
    }
    this.bodyStart = at;
    this.isBodyNew = false;
    if (this.#headerRead < headerBytes) return at;
    if (this.#length < 4) this.isMalformed = true;
    if (this.isMalformed) return data.length;
    const size = Math.min(data.length - at, this.#length - 4 - this.#bodyRead);
    this.isBodyNew = this.#bodyRead === 0 && size > 0;
    this.#bodyRead += size;
    if (this.#bodyRead === this.#length - 4) this.#headerRead = this.#length = this.#bodyRead = 0;
    return at + size;
  }
}

export interface Message {
  readonly type: string;
  readonly body: Buffer;
  readonly isTruncated: boolean;
}

/** Splits bytes that begin with a message. */
export function* splitMessages(data: Buffer): Generator<Message> {
  for (let at = 0; at + headerBytes <= data.length;) {
    const end = at + 1 + data.readInt32BE(at + 1);
    const type = data.toString('latin1', at, at + 1);
    yield { type, body: data.subarray(at + headerBytes, end), isTruncated: end > data.length };
    at = end;
  }
}

export function encodeMessage(type: string, body: string | Buffer = ''): Buffer {
  const message = Buffer.concat([Buffer.from(`${type}\0\0\0\0`), Buffer.from(body)]);
  message.writeInt32BE(message.length - 1, 1);
  return message;
}

export class BodyReader extends ByteReader {
  readInteger(size: 2 | 4): number {
    const bytes = this.readBytes(size);
    if (bytes.length < size) return 0;
    return size === 2 ? bytes.readUInt16BE() : bytes.readInt32BE();
  }

  /** Reads a list that begins with its length. */
  readIntegers(size: 2 | 4): readonly number[] {
    return Array.from({ length: this.readInteger(2) }, () => this.readInteger(size));
  }

  readString(maxBytes = Infinity): string {
    const start = this.at;
    const terminator = this.body.indexOf(0, start);
    const end = terminator < 0 ? this.body.length : terminator;
    this.at = end + 1;
    return this.body.toString('utf8', start, Math.min(end, start + maxBytes));
  }
}
