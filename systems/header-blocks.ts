// HPACK (RFC 7541), the header compression of HTTP/2.
import hpack from 'hpack.js';

/** The default of SETTINGS_HEADER_TABLE_SIZE. */
const options = { table: { maxSize: 4096 } };

/** Literals leave its table empty, so all connections can share it. */
const compressor = hpack.compressor.create(options);

/** Encodes headers as literals that are never indexed (§6.2.3), so that the block can be reused. */
export function encodeHeaders(headers: Readonly<Record<string, string>>): Buffer {
  const fields = Object.entries(headers).map(([name, value]) => ({
    name: name.toLowerCase(),
    value,
    neverIndex: true,
    huffman: false,
  }));
  compressor.write(fields);
  return compressor.read() as Buffer;
}

/**
 * Creates the decoder of one connection. It must receive every header block in order, because a
 * block may refer to earlier ones. It throws on a malformed block.
 */
export function createHeaderDecoder(): (block: Buffer) => Record<string, string> {
  const decompressor = hpack.decompressor.create(options);
  return (block) => {
    decompressor.write(block);
    decompressor.execute();
    const headers: Record<string, string> = {};
    for (;;) {
      const field = decompressor.read() as Record<'name' | 'value', string> | null;
      if (field === null) return headers;
      headers[field.name] = field.value;
    }
  };
}
