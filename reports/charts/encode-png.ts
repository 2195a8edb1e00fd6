// The canvas's own encoder tries every filter on every row, and has no option to change that. A chart
// consists mostly of flat areas, which compress as well without filters, in a fraction of the time.
// See https://www.w3.org/TR/png-3/.
// cspell:ignore IHDR IDAT IEND
import { crc32, deflateSync } from 'node:zlib';

/** Rows of pixels from the top, each with one byte for red, green, blue and alpha. */
export interface Bitmap {
  readonly width: number;
  readonly height: number;
  readonly data: Uint8Array | Uint8ClampedArray;
}

const signature = Buffer.from('\x89PNG\r\n\x1a\n', 'latin1');
const bitDepth = 8;
const rgbaColorType = 6;
const bytesPerPixel = 4;
const perceptualIntent = 0;
/** The highest level that uses zlib's fast algorithm. */
const level = 3;

export function encodePng({ width, height, data }: Bitmap): Uint8Array {
  const rowBytes = width * bytesPerPixel;
  // Each row starts with a zero, which means that it has no filter.
  const rows = Buffer.alloc((1 + rowBytes) * height);
  for (let y = 0; y < height; y++) {
    rows.set(data.subarray(y * rowBytes, (y + 1) * rowBytes), y * (1 + rowBytes) + 1);
  }
  // The zeros select the standard methods of compression and filtering, and no interlacing.
  const format = Buffer.of(bitDepth, rgbaColorType, 0, 0, 0);
  return Buffer.concat([
    signature,
    encodeChunk('IHDR', encodeUint32(width), encodeUint32(height), format),
    encodeChunk('sRGB', Buffer.of(perceptualIntent)),
    encodeChunk('IDAT', deflateSync(rows, { level })),
    encodeChunk('IEND'),
  ]);
}

function encodeChunk(type: string, ...fields: readonly Buffer[]): Buffer {
  const body = Buffer.concat([Buffer.from(type), ...fields]);
  return Buffer.concat([encodeUint32(body.length - type.length), body, encodeUint32(crc32(body))]);
}

function encodeUint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}
