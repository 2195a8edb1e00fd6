// The calls on mappings.
import { fileTypes, hasFlag } from '../abi.ts';
import { type Mapping, mapFlags, protections } from '../address-space.ts';
import { fail, refuse } from '../errors.ts';
import { RegularFile } from '../files/inodes.ts';
import { OpenFile } from '../files/open-file.ts';
import type { CallContext, CallResult, Calls } from './context.ts';
import { getOpen, isReadable, isWritable, syncFile } from './files.ts';

/** `MS_SYNC`. Without it, `msync` does nothing on Linux. */
const waitsForDisk = 4;
const advice = { discard: 4, remove: 9 } as const;

function syncMappings(context: CallContext, [first, ...rest]: readonly Mapping[]): CallResult {
  if (first === undefined) return 0;
  const { opened, from, to, base } = first;
  return syncFile(context, opened, {
    call: 'msync of',
    range: [from - base, to - base],
    isDataOnly: true,
    next: () => syncMappings(context, rest),
  });
}

export const memoryCalls: Calls = {
  mmap(context, args) {
    const [, , protection, mode, fd] = args;
    if (hasFlag(mode, mapFlags.anonymous)) return context.addressSpace.map(args, undefined, false);
    const { target, flags } = getOpen(context, fd);
    const writes = hasFlag(mode, mapFlags.shared) && hasFlag(protection, protections.write);
    if (!isReadable(flags) || (writes && !isWritable(flags))) fail('EACCES');
    if (target.inode.type === fileTypes.device) refuse('a mapping of a device');
    if (!(target instanceof OpenFile && target.inode instanceof RegularFile)) fail('ENODEV');
    return context.addressSpace.map(args, target, isWritable(flags));
  },
  munmap: ({ addressSpace }, [address, length]) => addressSpace.unmap([address, length]),
  mremap: ({ addressSpace }, args) => addressSpace.remap(args),
  mprotect: ({ addressSpace }, [address, length, protection]) =>
    addressSpace.setProtection([address, length], protection),
  msync(context, [address, length, flags]) {
    if (address % context.memory.pageBytes !== 0) fail('EINVAL');
    const shared = context.addressSpace.list([address, length]).filter(({ isShared }) => isShared);
    return hasFlag(flags, waitsForDisk) ? syncMappings(context, shared) : 0;
  },
  madvise({ memory }, [address, length, kind]) {
    if (kind === advice.remove) refuse('madvise with MADV_REMOVE');
    // All other advice leaves the content alone, or may do so.
    return kind === advice.discard ? memory.execute('madvise', address, length, kind) : 0;
  },
  // The machine has no swap.
  mlock: () => 0,
  munlock: () => 0,
  mlockall: () => 0,
  munlockall: () => 0,
};
