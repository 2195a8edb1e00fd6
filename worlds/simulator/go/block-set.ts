import { deflateRawSync, inflateRawSync } from 'node:zlib';

/** Encodes the numbers of blocks for `CoveredBlocks`. */
export function createBlockSet(blocks: ReadonlySet<number>): string {
  const bytes: number[] = [];
  for (const block of blocks) bytes[block >> 3] = (bytes[block >> 3] ?? 0) | (1 << (block & 7));
  return deflateRawSync(Uint8Array.from(bytes)).toString('base64');
}

/** Enough for eight million blocks. */
const maxOutputLength = 1 << 20;

/** Decodes the result of `createBlockSet`. */
export function listBlocks(blockSet: string): number[] {
  const bytes = inflateRawSync(Buffer.from(blockSet, 'base64'), { maxOutputLength });
  const blocks: number[] = [];
  for (const [at, byte] of bytes.entries())
    for (let bit = 0; byte >> bit !== 0; bit++) if ((byte >> bit) & 1) blocks.push(8 * at + bit);
  return blocks;
}
