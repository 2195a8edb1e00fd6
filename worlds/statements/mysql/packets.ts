// The framing and the values of https://mariadb.com/kb/en/clientserver-protocol/.
import { ByteReader, Prefix } from '../codec.ts';
import { maxSqlBytes } from '../sql/parse.ts';
import { formatValue } from '../text.ts';

/** A packet of this length is continued by the next one. */
const maxLength = 0xff_ff_ff;

/** Finds the packets in one direction of a connection. */
export class PacketScanner {
  /** The beginning of the payload that the last `scan` has completed, if any. */
  payload: Buffer | null = null;
  isBetweenPackets = true;
  readonly #body = new Prefix(2 * maxSqlBytes);
  readonly #header = Buffer.alloc(4);
  #read = 0;

  /** Scans at most to the end of the current packet, and returns where it stopped. */
  scan(data: Buffer, start: number): number {
    const bodyStart = start + data.copy(this.#header, Math.min(this.#read, 4), start);
    const length = this.#header.readUIntLE(0, 3);
    const end = Math.min(data.length, start + 4 + length - this.#read);
    this.#body.add(data, bodyStart, end);
    this.#read = (this.#read + end - start) % (4 + length);
    this.isBetweenPackets = this.#read === 0 && length < maxLength;
    this.payload = this.isBetweenPackets ? this.#body.take() : null;
    return end;
  }
}

/** Encodes a short payload. */
export function encodePacket(sequence: number, payload: string): Buffer {
  return Buffer.from(String.fromCharCode(payload.length, 0, 0, sequence) + payload, 'latin1');
}

/** The bytes that follow each marker of a length-encoded integer. */
const lengthSizes: Readonly<Record<number, number>> = { 0xfc: 2, 0xfd: 3, 0xfe: 8 };
/** By type. Any other value begins with its length. */
const numberSizes: Readonly<Record<number, number>> = { 1: 1, 2: 2, 3: 4, 4: 4, 5: 8, 8: 8, 13: 2 };
const float = 4;
const double = 5;
const unsigned = 0x80_00;

export class PayloadReader extends ByteReader {
  readInteger(size: number): number {
    return this.readBytes(size).reduceRight((sum, byte) => sum * 256 + byte, 0);
  }

  readLength(): number {
    const first = this.readInteger(1);
    const size = lengthSizes[first];
    return size === undefined ? first : this.readInteger(size);
  }

  /** `types` is updated, because a caller may send them only once. `streamed` values came earlier. */
  readParameters(count: number, hasNames: boolean, types: number[], streamed: number[]) {
    const nulls = this.readBytes(Math.ceil(count / 8));
    const hasTypes = count > 0 && this.readInteger(1) === 1;
    for (let index = 0; hasTypes && index < count && !this.isDone(); index++) {
      types[index] = this.readInteger(2);
      if (hasNames) this.readBytes(this.readLength());
    }
    return types.slice(0, count).map((type, index) => {
      if (streamed.includes(index)) return '(streamed)';
      return (nulls[index >> 3] ?? 0) & (1 << (index % 8)) ? null : this.#readValue(type);
    });
  }

  #readValue(type: number): string {
    const size = numberSizes[type & ~unsigned];
    const value = this.readBytes(size ?? this.readLength());
    if (value.length !== size) return formatValue(value);
    if (type === float) return String(value.readFloatLE());
    if (type === double) return String(value.readDoubleLE());
    const integer = value.reduceRight((sum, byte) => sum * 256n + BigInt(byte), 0n);
    return String(type & unsigned ? integer : BigInt.asIntN(8 * size, integer));
  }
}
