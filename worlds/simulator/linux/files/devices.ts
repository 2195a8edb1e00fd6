import type { Rng } from '../../../../core/math/rng.ts';
import { fileTypes, noData, openFlags, pollEvents } from '../abi.ts';
import type { DescriptorTable } from '../descriptor-table.ts';
import type { Descriptor } from '../descriptor.ts';
import { errors } from '../errors.ts';
import { Inode } from './inodes.ts';

export const deviceNames = [
  'null',
  'zero',
  'random',
  'urandom',
  'stdin',
  'stdout',
  'stderr',
] as const;

export function drawBytes(length: number, rng: Rng): Uint8Array {
  return new Uint8Array(length).map(() => rng.int(0, 255));
}

/** Opens a file of /dev, other than a standard stream. */
export function openDevice(inode: Inode, rng: Rng): Descriptor {
  return {
    inode,
    read(length) {
      if (inode.name === 'zero') return new Uint8Array(length);
      return inode.name === 'random' || inode.name === 'urandom' ? drawBytes(length, rng) : noData;
    },
    write: ({ length }) => length,
    close: () => undefined,
  };
}

/** Opens the first three descriptors. Without `input`, the first is /dev/null. */
export function openStandardStreams(
  descriptors: DescriptorTable,
  input: Descriptor | undefined,
  rng: Rng,
  print: (bytes: Uint8Array, fd: 1 | 2) => void,
): void {
  descriptors.add(input ?? openDevice(new Inode(fileTypes.device, 0o666), rng), 0);
  for (const fd of [1, 2] as const)
    descriptors.add(
      createOutput((bytes) => print(bytes, fd)),
      openFlags.writeOnly,
    );
}

/** Creates a pipe that dtest reads at once. */
function createOutput(receive: (bytes: Uint8Array) => void): Descriptor {
  return {
    inode: new Inode(fileTypes.pipe, 0o600),
    read: () => errors.EBADF,
    write(bytes) {
      receive(bytes);
      return bytes.length;
    },
    poll: () => pollEvents.output,
    countWritableBytes: () => 2 ** 30,
    close: () => undefined,
  };
}
