import { posix } from 'node:path';
import type { DataFiles } from '../../../core/cluster/real-node.ts';
import type { DiskTool } from './disk-tool.ts';

/** Bytes travel as hexadecimal text. Linux limits one argument to 128 KiB, and macOS all to 1 MiB. */
const bytesPerArgument = 60_000;
const bytesPerWrite = 4 * bytesPerArgument;
const bytesPerRead = 8 << 20;

/** Gives access to the files of a node, on this machine or on a volume of Docker. */
export function createDataFiles(tool: DiskTool): DataFiles {
  return {
    list: async () => (await tool('paths')).split('\0').filter(Boolean),
    async read(path) {
      const chunks: Buffer[] = [];
      do {
        const offset = chunks.length * bytesPerRead;
        chunks.push(
          Buffer.from(await tool('read', toRelativePath(path), offset, bytesPerRead), 'hex'),
        );
      } while (chunks.at(-1)?.length === bytesPerRead);
      return Buffer.concat(chunks);
    },
    async write(path, content) {
      const writes = split(Buffer.from(content), bytesPerWrite);
      for (const [at, bytes] of writes.entries()) {
        const texts = split(bytes, bytesPerArgument).map((each) => each.toString('hex'));
        await tool('write', toRelativePath(path), at === 0 ? '>' : '>>', ...texts);
      }
    },
    async remove(path) {
      await tool('remove', toRelativePath(path));
    },
    async save(name) {
      await tool('save', toCopyName(name));
    },
    async restore(name) {
      await tool('restore', toCopyName(name));
    },
  };
}

/** Returns at least one chunk, so that an empty file is written too. */
function split(bytes: Buffer, size: number): Buffer[] {
  const length = Math.max(1, Math.ceil(bytes.length / size));
  return Array.from({ length }, (_, at) => bytes.subarray(at * size, (at + 1) * size));
}

function toRelativePath(path: string): string {
  const normal = posix.normalize(path).replace(/\/$/, '');
  if (!['', '.', '..'].includes(normal.split('/')[0] ?? '')) return normal;
  throw new Error(`expected a path inside the data directory, such as "wal/0.log", got "${path}"`);
}

function toCopyName(name = 'default'): string {
  if (/^[\w-]+$/.test(name)) return name;
  throw new Error(`expected the name of a copy to have letters, digits and dashes, got "${name}"`);
}
