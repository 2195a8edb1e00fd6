/** The subset of HPACK (RFC 7541), the header compression of HTTP/2, that a gRPC client needs. */

type Field = readonly [name: string, value: string];

/** Encodes ASCII headers as literals without indexing (§6.2.2), so that the block can be reused. */
export function encodeHeaders(headers: Readonly<Record<string, string>>): Buffer {
  const fields = Object.entries(headers).flatMap(([name, value]) => [
    0,
    ...encodeString(name),
    ...encodeString(value),
  ]);
  return Buffer.from(fields);
}

function encodeString(text: string): number[] {
  const length = [Math.min(text.length, 0x7f)];
  for (let rest = text.length - 0x7f; rest >= 0; rest = rest < 0x80 ? -1 : rest >> 7) {
    length.push(rest < 0x80 ? rest : (rest & 0x7f) | 0x80);
  }
  return [...length, ...Buffer.from(text, 'latin1')];
}

/** Entries 8 to 14 of the static table (appendix A). No other entry affects the result of a call. */
const staticStatuses = ['200', '204', '206', '304', '400', '404', '500'];
const staticTable = Array.from({ length: 61 }, (_, at): Field => {
  const status = staticStatuses[at - 7];
  return status === undefined ? ['ignored', ''] : [':status', status];
});

/**
 * The dynamic table has 4,096 bytes, and an entry takes at least 32 (§4.1). Keeping this many of
 * the newest entries therefore keeps all that the server can refer to.
 */
const maxDynamicEntries = 128;

interface Cursor {
  readonly bytes: Uint8Array;
  at: number;
}

/**
 * Creates the decoder of one connection. It must receive every header block in order, because a
 * block may refer to earlier ones. It throws on a malformed block.
 */
export function createHeaderDecoder(): (block: Uint8Array) => Record<string, string> {
  const table = [...staticTable];
  const lookUp = (index: number): Field => {
    const field = table[index - 1];
    if (field === undefined) throw new Error(`expected a known header index, got ${index}`);
    return field;
  };
  const readLiteral = (cursor: Cursor, prefixBits: number): Field => {
    const index = readInteger(cursor, prefixBits);
    const name = index === 0 ? readString(cursor) : lookUp(index)[0];
    return [name, readString(cursor)];
  };
  /** Reads one representation (§6). A table size update has no field. */
  const readField = (cursor: Cursor): Field | null => {
    const first = cursor.bytes[cursor.at] ?? 0;
    if (first >= 0x80) return lookUp(readInteger(cursor, 7));
    if (first < 0x20) return readLiteral(cursor, 4);
    if (first < 0x40) {
      readInteger(cursor, 5);
      return null;
    }
    const field = readLiteral(cursor, 6);
    table.splice(staticTable.length, 0, field);
    if (table.length > staticTable.length + maxDynamicEntries) table.pop();
    return field;
  };
  return (bytes) => {
    const headers: Record<string, string> = {};
    const cursor = { bytes, at: 0 };
    while (cursor.at < bytes.length) {
      const field = readField(cursor);
      if (field !== null) headers[field[0]] = field[1];
    }
    return headers;
  };
}

function readByte(cursor: Cursor): number {
  const byte = cursor.bytes[cursor.at++];
  if (byte === undefined) throw new Error('expected a complete header, got the end of the block');
  return byte;
}

/** Reads an integer that starts in the low bits of the current byte (§5.1). */
function readInteger(cursor: Cursor, prefixBits: number): number {
  const mask = (1 << prefixBits) - 1;
  let value = readByte(cursor) & mask;
  if (value < mask) return value;
  for (let shift = 0; shift < 28; shift += 7) {
    const byte = readByte(cursor);
    value += (byte & 0x7f) << shift;
    if (byte < 0x80) return value;
  }
  throw new Error('expected an integer of at most 28 bits in a header, got a longer one');
}

function readString(cursor: Cursor): string {
  const isCompressed = (cursor.bytes[cursor.at] ?? 0) >= 0x80;
  const length = readInteger(cursor, 7);
  const bytes = cursor.bytes.subarray(cursor.at, cursor.at + length);
  if (bytes.length < length) {
    throw new Error(`expected a header string of ${length} bytes, got ${bytes.length}`);
  }
  cursor.at += length;
  return isCompressed ? decodeHuffman(bytes) : Buffer.from(bytes).toString('latin1');
}

/**
 * The Huffman code (appendix B) is canonical, so the code lengths determine it. gRPC allows only
 * printable ASCII in headers, and the longer codes of other bytes are omitted.
 */
/* cspell:disable */
const charactersByCodeBits: Readonly<Record<number, string>> = {
  5: '012aceiost',
  6: ' %-./3456789=A_bdfghlmnpru',
  7: ':BCDEFGHIJKLMNOPQRSTUVWYjkqvwxyz',
  8: '&*,;XZ',
  10: '!"()?',
  11: "'+|",
  12: '#>',
  13: '\0$@[]~',
  14: '^}',
  15: '<`{',
  19: '\\',
};
/* cspell:enable */
const maxCodeBits = 19;

function decodeHuffman(bytes: Uint8Array): string {
  let text = '';
  let bits = 0;
  /** The position of the bits read so far among the codes of that length. */
  let rank = 0;
  for (const byte of bytes) {
    for (let shift = 7; shift >= 0; shift--) {
      bits++;
      rank = 2 * rank + ((byte >> shift) & 1);
      const characters = charactersByCodeBits[bits] ?? '';
      if (rank < characters.length) {
        text += characters.charAt(rank);
        bits = 0;
        rank = 0;
      } else if (bits === maxCodeBits) {
        throw new Error('expected printable ASCII in a header, got another byte');
      } else {
        rank -= characters.length;
      }
    }
  }
  // At most seven bits of padding may remain (§5.2).
  if (bits > 7) throw new Error('expected a complete character at the end of a header');
  return text;
}
