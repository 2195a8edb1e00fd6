const headerBytes = 8;
/** The stream on which the daemon reports its own errors. */
const daemonStream = 3;

/**
 * Decodes Docker's multiplexed output. Each frame has a stream number, three zero bytes, a length
 * and the payload. A truncated last frame is included as far as it goes.
 */
export function demultiplex(output: Buffer): string {
  const parts: Buffer[] = [];
  for (let at = 0; at + headerBytes <= output.length;) {
    const start = at + headerBytes;
    at = start + output.readUInt32BE(at + 4);
    parts.push(output.subarray(start, at));
  }
  return Buffer.concat(parts).toString('utf8');
}

/** Yields the payloads of multiplexed output as they arrive. Throws if the output is incomplete. */
export async function* readFrames(output: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let rest = Buffer.alloc(0);
  for await (const chunk of output) {
    rest = Buffer.concat([rest, chunk]);
    while (rest.length >= headerBytes) {
      const end = headerBytes + rest.readUInt32BE(4);
      if (end > rest.length) break;
      const payload = rest.subarray(headerBytes, end);
      if (rest[0] === daemonStream) throw new Error(payload.toString().trim());
      yield payload;
      rest = rest.subarray(end);
    }
  }
  if (rest.length > 0) throw new Error("Docker's output ended in the middle of a frame");
}

/** Returns at most the last `maxBytes` of a string, starting at a line boundary. */
export function tailOf(text: string, maxBytes: number): string {
  const bytes = Buffer.from(text);
  if (bytes.length <= maxBytes) return text;
  const end = bytes.subarray(bytes.length - maxBytes).toString('utf8');
  return end.slice(end.indexOf('\n') + 1);
}
