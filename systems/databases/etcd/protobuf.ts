/**
 * The subset of the Protocol Buffers wire format that etcd's API needs: varints and
 * length-delimited fields (protobuf.dev, "Encoding"). It is hand-written because a generated client
 * would use more CPU than etcd, and would dominate the measurement.
 */

/** An encoded field, including its tag. */
export type Field = Uint8Array;

const wireTypes = { varint: 0, fixed64: 1, bytes: 2, fixed32: 5 } as const;

/** Encodes a protobuf message by concatenating its encoded fields. */
export function message(...fields: readonly Field[]): Uint8Array {
  return fields.length === 1 && fields[0] !== undefined ? fields[0] : Buffer.concat(fields);
}

/** Encodes a protobuf varint field with a value from 0 to 2^53. Booleans are 0 and 1. */
export function numberField(field: number, value: number): Field {
  const bytes: number[] = [];
  pushVarint(bytes, field * 8 + wireTypes.varint);
  pushVarint(bytes, value);
  return Uint8Array.from(bytes);
}

/** Like `numberField`, with all 64 bits. */
export function bitsField(field: number, value: bigint): Field {
  const bytes: number[] = [];
  pushVarint(bytes, field * 8 + wireTypes.varint);
  let rest = value;
  for (; rest >= 0x80n; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80);
  return Uint8Array.from([...bytes, Number(rest)]);
}

/**
 * Encodes a length-delimited protobuf field: bytes, a nested message, or a string with one
 * character per byte.
 */
export function bytesField(field: number, value: string | Uint8Array): Field {
  const header: number[] = [];
  pushVarint(header, field * 8 + wireTypes.bytes);
  pushVarint(header, value.length);
  const encoded = Buffer.allocUnsafe(header.length + value.length);
  encoded.set(header);
  if (typeof value === 'string') encoded.write(value, header.length, 'latin1');
  else encoded.set(value, header.length);
  return encoded;
}

function pushVarint(bytes: number[], value: number): void {
  let rest = value;
  for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) bytes.push((rest % 0x80) | 0x80);
  bytes.push(rest);
}

/** A decoded message, including unknown fields. */
export interface DecodedMessage {
  /** The last value of a varint field, with all 64 bits, or 0 if it is absent. */
  bits(field: number): bigint;
  /** Like `bits`, for values below 2^53. */
  number(field: number): number;
  /** The last value of a bytes field, or undefined if it is absent. */
  bytes(field: number): Uint8Array | undefined;
  /** All values of a bytes field. */
  all(field: number): readonly Uint8Array[];
}

/**
 * Decodes a protobuf message without a schema, and returns accessors by field number. Throws with
 * the byte offset if it is malformed.
 */
export function readMessage(from: Uint8Array): DecodedMessage {
  const numbers = new Map<number, bigint>();
  const byteFields = new Map<number, Uint8Array[]>();
  const cursor: Cursor = { from, at: 0 };
  while (cursor.at < from.length) {
    const tag = Number(nextVarint(cursor));
    const field = Math.floor(tag / 8);
    switch (tag % 8) {
      case wireTypes.varint:
        numbers.set(field, nextVarint(cursor));
        break;
      case wireTypes.bytes: {
        const value = nextBytes(cursor, Number(nextVarint(cursor)));
        const before = byteFields.get(field);
        if (before === undefined) byteFields.set(field, [value]);
        else before.push(value);
        break;
      }
      case wireTypes.fixed64:
        nextBytes(cursor, 8);
        break;
      case wireTypes.fixed32:
        nextBytes(cursor, 4);
        break;
      default:
        throw new Error(`expected a field of a known kind at byte ${cursor.at}, got tag ${tag}`);
    }
  }
  const bits = (field: number): bigint => numbers.get(field) ?? 0n;
  return {
    bits,
    number: (field) => Number(bits(field)),
    bytes: (field) => byteFields.get(field)?.at(-1),
    all: (field) => byteFields.get(field) ?? [],
  };
}

interface Cursor {
  readonly from: Uint8Array;
  at: number;
}

/** Ten bytes carry 64 bits. */
const maxVarintBytes = 10;

function nextVarint(cursor: Cursor): bigint {
  const { from, at } = cursor;
  let value = 0n;
  for (let each = 0; each < maxVarintBytes; each++) {
    const byte = from[at + each];
    if (byte === undefined) throw new Error(`expected a number at byte ${at}, got the end`);
    value |= BigInt(byte & 0x7f) << BigInt(7 * each);
    if (byte >= 0x80) continue;
    cursor.at = at + each + 1;
    return value;
  }
  throw new Error(`expected a number of at most ${maxVarintBytes} bytes at byte ${at}`);
}

function nextBytes(cursor: Cursor, length: number): Uint8Array {
  const end = cursor.at + length;
  if (end > cursor.from.length) {
    throw new Error(`expected ${length} bytes at byte ${cursor.at}, got the end`);
  }
  const value = cursor.from.subarray(cursor.at, end);
  cursor.at = end;
  return value;
}
