// The calls that duplicate, configure, lock and close descriptors.
import { encodeIntegers, encodeLongs, hasFlag, openFlags, readLong } from '../abi.ts';
import { DescriptorTable } from '../descriptor-table.ts';
import { errors, fail, refuse } from '../errors.ts';
import { RegularFile } from '../files/inodes.ts';
import { type FileLock, FileLocks, flockRange } from '../files/locks.ts';
import { OpenFile } from '../files/open-file.ts';
import { Pipe } from '../network/pipe.ts';
import { type Arguments, maxFds } from '../protocol.ts';
import type { CallContext, CallResult, Calls } from './context.ts';
import { getOpen, isReadable, isWritable } from './files.ts';

const commands = {
  duplicate: 0,
  getFdFlags: 1,
  setFdFlags: 2,
  getFlags: 3,
  setFlags: 4,
  duplicateClosedOnExec: 1030,
  setPipeSize: 1031,
  getPipeSize: 1032,
} as const;
const changeableFlags = openFlags.append | openFlags.nonBlocking | openFlags.direct;

function control(context: CallContext, args: Arguments): CallResult {
  const [fd, command, value] = args;
  const { descriptors } = context;
  const description = descriptors.get(fd);
  const { inode } = description.target;
  switch (command) {
    case commands.duplicate:
    case commands.duplicateClosedOnExec:
      if (value < 0 || value >= maxFds) fail('EINVAL');
      return descriptors.duplicate(description, value, command !== commands.duplicate);
    case commands.getFdFlags:
      return Number(descriptors.closedOnExec.has(fd));
    case commands.setFdFlags:
      if (hasFlag(value, 1)) descriptors.closedOnExec.add(fd);
      else descriptors.closedOnExec.delete(fd);
      return 0;
    case commands.getFlags:
      return description.flags;
    case commands.setFlags:
      getOpen(context, fd).flags =
        (description.flags & ~changeableFlags) | (value & changeableFlags);
      return 0;
    case commands.setPipeSize:
      return inode instanceof Pipe ? inode.resize(value) : errors.EBADF;
    case commands.getPipeSize:
      return inode instanceof Pipe ? inode.capacityBytes : errors.EBADF;
    default:
      return lockRange(context, args);
  }
}

const lockKinds = ['shared', 'exclusive', 'none'] as const;
const lockActions = ['get', 'set', 'wait'] as const;
/** `F_GETLK` and `F_OFD_GETLK`, each of which the other actions follow. */
const firstLockCommands = { ofProcess: 5, ofDescription: 36 } as const;

function lockRange(context: CallContext, [fd, command, address]: Arguments): CallResult {
  const { memory, descriptors } = context;
  const { ofProcess, ofDescription } = firstLockCommands;
  const action =
    lockActions[command - ofProcess] ??
    lockActions[command - ofDescription] ??
    refuse(`fcntl with the command ${command}`);
  const { target, flags } = getOpen(context, fd);
  const { inode } = target;
  const bytes = memory.load(address, 32);
  const bases = [
    0,
    target instanceof OpenFile ? target.position : 0,
    inode instanceof RegularFile ? inode.content.size : 0,
  ];
  const start = (bases[bytes.readInt16LE(2)] ?? fail('EINVAL')) + readLong(bytes, 8);
  const end = start + (readLong(bytes, 16) || Infinity);
  const lock = {
    owner: command < ofDescription ? descriptors : target,
    kind: lockKinds[bytes.readInt16LE(0)] ?? fail('EINVAL'),
    from: Math.min(start, end),
    to: Math.max(start, end),
  };
  if (lock.from < 0) fail('EINVAL');
  inode.locks ??= new FileLocks();
  if (action !== 'get') {
    if (lock.kind !== 'none' && !(lock.kind === 'shared' ? isReadable : isWritable)(flags))
      fail('EBADF');
    return takeLock(inode.locks, lock, action === 'wait');
  }
  const other = inode.locks.findConflict(lock);
  if (other === undefined) return memory.store(address, Uint8Array.of(lockKinds.indexOf('none')));
  const length = other.to === Infinity ? 0 : other.to - other.from;
  return memory.store(
    address,
    encodeLongs(
      lockKinds.indexOf(other.kind),
      other.from,
      length,
      other.owner instanceof DescriptorTable ? other.owner.pid : -1,
    ),
  );
}

function takeLock(locks: FileLocks, lock: FileLock, waits: boolean): CallResult {
  if (locks.findConflict(lock) === undefined) {
    locks.set(lock);
    return 0;
  }
  if (!waits) return errors.EAGAIN;
  // Linux detects deadlocks only among the locks of processes.
  if (lock.owner instanceof DescriptorTable && locks.wouldDeadlock(lock)) return errors.EDEADLK;
  return { until: locks.waitFor(lock) };
}

const flockKinds: Readonly<Record<number, FileLock['kind']>> = {
  1: 'shared',
  2: 'exclusive',
  8: 'none',
};
const flockWithoutWaiting = 4;

function duplicateTo(
  { descriptors }: CallContext,
  from: number,
  to: number,
  flags: number,
): number {
  const description = descriptors.get(from);
  if (to < 0 || to >= maxFds) fail('EBADF');
  if (from === to) return to;
  if (descriptors.has(to)) descriptors.close(to);
  return descriptors.duplicate(description, to, hasFlag(flags, openFlags.closeOnExec));
}

/** `TCGETS`, `TIOCGPGRP`, `TIOCGWINSZ` and `TCGETS2`, with which programs look for a terminal. */
const terminalRequests = new Set([0x5401, 0x540f, 0x5413, 0x802c542a]);
const countInput = 0x541b;
const cloneFile = 0x40049409;

export const descriptorCalls: Calls = {
  fcntl: control,
  close({ descriptors }, [fd]) {
    descriptors.close(fd);
    return 0;
  },
  dup: ({ descriptors }, [fd]) => descriptors.duplicate(descriptors.get(fd), 0, false),
  dup2: (context, [from, to]) => duplicateTo(context, from, to, 0),
  dup3: (context, [from, to, flags]) =>
    from === to ? errors.EINVAL : duplicateTo(context, from, to, flags),
  pipe2({ descriptors, memory }, [address, flags]) {
    if (hasFlag(flags, openFlags.direct)) refuse('a pipe with O_DIRECT');
    const pipe = new Pipe();
    const reader = pipe.open({ input: true, output: false });
    const writer = pipe.open({ input: false, output: true });
    return memory.store(
      address,
      encodeIntegers(
        descriptors.add(reader, flags),
        descriptors.add(writer, flags | openFlags.writeOnly),
      ),
    );
  },
  flock(context, [fd, operation]) {
    const kind = flockKinds[operation & ~flockWithoutWaiting] ?? fail('EINVAL');
    const { target: owner } = getOpen(context, fd);
    owner.inode.locks ??= new FileLocks();
    // A conversion is not atomic.
    owner.inode.locks.set({ ...flockRange, owner, kind: 'none' });
    return takeLock(
      owner.inode.locks,
      { ...flockRange, owner, kind },
      !hasFlag(operation, flockWithoutWaiting),
    );
  },
  ioctl(context, [fd, request, address]) {
    const { target } = getOpen(context, fd);
    if (terminalRequests.has(request)) return errors.ENOTTY;
    if (request === cloneFile) return errors.EOPNOTSUPP;
    if (request !== countInput || target.peek === undefined)
      refuse(`ioctl with the request 0x${request.toString(16)}`);
    return context.memory.store(address, encodeIntegers(target.peek(Infinity).length));
  },
};
