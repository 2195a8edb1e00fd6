// Mappings of files, and memory that processes share. Shared memory is always a file, if need be one without a name.
import {
  alignUp,
  encodeIntegers,
  encodeLongs,
  fileTypes,
  hasFlag,
  openFlags,
  userId,
} from '../../abi.ts';
import { type Mapping, mapFlags, protections } from '../../address-space.ts';
import { getOpen, isReadable } from '../../calls/files.ts';
import { makeCall } from '../../calls/index.ts';
import { errors, fail, refuse } from '../../errors.ts';
import { RegularFile } from '../../files/inodes.ts';
import { OpenFile } from '../../files/open-file.ts';
import { type Arguments, restartable } from '../../protocol.ts';
import type { Calls, Outcome, Process } from '../state.ts';
import { clocks, loadTimeout, readNowNs, toMonotonicNs } from '../time.ts';

function createUnnamedFile({ files }: Process, size: number): RegularFile {
  const file = files.createFile(0o700);
  file.isSharedMemory = true;
  file.content.resize(size);
  return file;
}

function mapShared({ files, addressSpace }: Process, file: RegularFile, args: Arguments): number {
  const opened = new OpenFile(file, files.disk);
  const result = addressSpace.map(args, opened, true);
  opened.close();
  return result;
}

function map(process: Process, args: Arguments): Outcome {
  const [address, length, protection, flags, fd] = args;
  const { addressSpace, image } = process;
  const isShared = hasFlag(flags, mapFlags.shared);
  const inode = hasFlag(flags, mapFlags.anonymous) ? undefined : getOpen(process, fd).target.inode;
  if (inode === undefined || (inode.type === fileTypes.device && inode.name === 'zero')) {
    return isShared
      ? mapShared(process, createUnnamedFile(process, alignUp(length, image.memory.pageBytes)), [
          address,
          length,
          protection,
          flags & ~mapFlags.anonymous,
          0,
          0,
        ])
      : addressSpace.map(
          [address, length, protection, flags | mapFlags.anonymous, -1, 0],
          undefined,
          false,
        );
  }
  if (inode instanceof RegularFile) inode.content.onRead?.();
  if (isShared || !(inode instanceof RegularFile)) return makeCall(process, 'mmap', args);
  if (!isReadable(getOpen(process, fd).flags)) fail('EACCES');
  if (hasFlag(flags, mapFlags.fixed) && addressSpace.list([address, length]).length > 0)
    addressSpace.prepareOverwrite([address, length]);
  return image.mapPrivately(inode, args);
}

const futexOperations = { wait: 0, wake: 1, waitUntil: 9, wakeBits: 10 } as const;
const futexFlags = { private: 128, wallClock: 256 } as const;

function callFutex(process: Process, [address, given, value, timeout, , bits]: Arguments): Outcome {
  const { kernel, files, memory, addressSpace, pid } = process;
  const { wait, wake, waitUntil, wakeBits } = futexOperations;
  const operation = given & ~(futexFlags.private | futexFlags.wallClock);
  const hasAllBits = (operation === waitUntil || operation === wakeBits) && (bits | 0) === -1;
  if (operation !== wait && operation !== wake && !hasAllBits)
    refuse(`futex with the operation ${operation}`);
  const [mapping] = addressSpace.list([address, 4]);
  const key =
    mapping === undefined
      ? `process ${pid} ${address}`
      : `file ${files.getNumber(mapping.opened.inode)} ${address - mapping.base}`;
  const waiters = kernel.futexes.get(key) ?? [];
  kernel.futexes.set(key, waiters);
  if (operation === wake || operation === wakeBits) {
    const woken = waiters.splice(0, Math.max(1, value | 0));
    for (const resume of woken) resume();
    return woken.length;
  }
  if (memory.load(address, 4).readInt32LE() !== (value | 0)) return errors.EAGAIN;
  const timeNs = loadTimeout(process, timeout);
  const clock = hasFlag(given, futexFlags.wallClock) ? clocks.wall : clocks.monotonic;
  return {
    on: [waiters],
    timeoutNs:
      operation === wait ? timeNs : toMonotonicNs(kernel, clock, timeNs) - readNowNs(process),
    onTimeout: () => errors.ETIMEDOUT,
    interrupted: timeout === 0 ? restartable : errors.EINTR,
    resume: () => 0,
  };
}

const segmentFlags = {
  create: 0o1000,
  exclusive: 0o2000,
  hugePages: 0o4000,
  readOnly: 0o10000,
} as const;
const segmentCommands = { remove: 0, describe: 2 } as const;

function getSegment(process: Process, [key, size, flags]: Arguments): number {
  const { kernel } = process;
  const [id] = [...kernel.segments].find(([, segment]) => key !== 0 && segment.key === key) ?? [];
  if (id !== undefined) return hasFlag(flags, segmentFlags.exclusive) ? errors.EEXIST : id;
  if (key !== 0 && !hasFlag(flags, segmentFlags.create)) fail('ENOENT');
  if (hasFlag(flags, segmentFlags.hugePages)) fail('ENOMEM');
  const file = createUnnamedFile(process, size);
  file.retain();
  kernel.segments.set(++kernel.lastId, { key, file });
  return kernel.lastId;
}

function controlSegment({ kernel, memory }: Process, [id, command, address]: Arguments): number {
  const segment = kernel.segments.get(id) ?? fail('EINVAL');
  const { key, file } = segment;
  const attachments = [...kernel.processes.values()]
    .flatMap(({ addressSpace }): Mapping[] => addressSpace.list([0, Infinity]))
    .filter(({ opened }) => opened.inode === file).length;
  if (command === segmentCommands.describe) {
    const permissions = Buffer.concat(
      [encodeIntegers(key, userId, userId, userId, userId, 0o600)],
      48,
    );
    return memory.store(
      address,
      Buffer.concat([permissions, encodeLongs(file.content.size, 0, 0, 0, 0, attachments)]),
    );
  }
  if (command !== segmentCommands.remove) refuse(`shmctl with the command ${command}`);
  segment.key = 0;
  if (attachments > 0) return 0;
  kernel.segments.delete(id);
  file.release();
  return 0;
}

export const memoryCalls: Calls = {
  mmap: map,
  futex: callFutex,
  memfd_create: (process, [, flags]) =>
    process.descriptors.add(
      new OpenFile(createUnnamedFile(process, 0), process.files.disk),
      openFlags.readWrite | (hasFlag(flags, 1) ? openFlags.closeOnExec : 0),
    ),
  shmget: getSegment,
  shmctl: controlSegment,
  shmat(process, [id, address, flags]) {
    const { file } = process.kernel.segments.get(id) ?? fail('EINVAL');
    if (address !== 0) refuse('shmat with an address');
    const protection =
      protections.read | (hasFlag(flags, segmentFlags.readOnly) ? 0 : protections.write);
    return mapShared(process, file, [0, file.content.size, protection, mapFlags.shared, 0, 0]);
  },
  shmdt({ addressSpace }, [address]) {
    const { opened } = addressSpace.list([address, 1])[0] ?? fail('EINVAL');
    return addressSpace.unmap([address, opened.getFile().content.size]);
  },
};
