// The calls on files and descriptors that C libraries make, and Go does not.
import { encodeIntegers, fileTypes, hasFlag, openFlags } from '../../abi.ts';
import { getOpen, isWritable } from '../../calls/files.ts';
import { makeCall } from '../../calls/index.ts';
import { encodeStat } from '../../calls/metadata.ts';
import { atFlags, findInode, locate, workingDirectory } from '../../calls/paths.ts';
import { errors, fail, refuse } from '../../errors.ts';
import { Directory, RegularFile, permissions } from '../../files/inodes.ts';
import { OpenFile } from '../../files/open-file.ts';
import { Pipe } from '../../network/pipe.ts';
import { UdpSocket } from '../../network/udp.ts';
import type { Arguments } from '../../protocol.ts';
import type { Calls, Outcome, Process } from '../state.ts';
import { describeInterface } from './interfaces.ts';

const requests = {
  countInput: 0x541b,
  setNonBlocking: 0x5421,
  keepOnExec: 0x5450,
  closeOnExec: 0x5451,
  setAsynchronous: 0x5452,
} as const;
/** The second byte of a request. */
const requestGroups = { socket: 0x89, fileAttributes: 0x66, version: 0x76 } as const;
const typesWithoutInputCount = new Set<number>([fileTypes.device, fileTypes.anonymous]);

function control(process: Process, [fd, given, address]: Arguments): Outcome {
  const { descriptors, memory } = process;
  const description = getOpen(process, fd);
  const { target } = description;
  const request = given >>> 0;
  const group = (request >> 8) & 0xff;
  if (group === requestGroups.socket) return describeInterface(process, request, address);
  // Many file systems lack these.
  if (group === requestGroups.fileAttributes || group === requestGroups.version)
    return errors.ENOTTY;
  if (request === requests.setNonBlocking) {
    description.flags &= ~openFlags.nonBlocking;
    if (memory.load(address, 4).some(Boolean)) description.flags |= openFlags.nonBlocking;
  } else if (request === requests.setAsynchronous) {
    // nginx insists on this, but does not wait for the signal.
    process.noteGap('SIGIO', 'SIGIO');
  } else if (request === requests.closeOnExec) {
    descriptors.closedOnExec.add(fd);
  } else if (request === requests.keepOnExec) {
    descriptors.closedOnExec.delete(fd);
  } else if (request === requests.countInput && target instanceof UdpSocket) {
    const next = target.receive(0, true);
    memory.store(address, encodeIntegers(typeof next === 'number' ? 0 : next.bytes.length));
  } else if (request === requests.countInput && typesWithoutInputCount.has(target.inode.type)) {
    fail('ENOTTY');
  } else {
    return makeCall(process, 'ioctl', [fd, request, address, 0, 0, 0]);
  }
  return 0;
}

const typeMask = 0o170000;

function makeNode(process: Process, at: number, path: number, mode: number): number {
  if ((mode & typeMask) !== fileTypes.pipe) refuse('mknod for anything but a named pipe');
  process.files.link(locate(process, at, path), new Pipe(mode & 0o777 & ~process.umask));
  return 0;
}

/** `O_TMPFILE`. The file has no name, but is on the disk of its directory. */
function openUnnamed(process: Process, [at, path, flags, mode]: Arguments): number {
  const { files, descriptors, umask } = process;
  if (!isWritable(flags)) fail('EINVAL');
  const directory = findInode(process, at, path);
  if (!(directory instanceof Directory)) fail('ENOTDIR');
  directory.demand(permissions.write);
  const file = files.createFile(mode & 0o7777 & ~umask);
  file.parent = directory;
  file.name = `#${files.getNumber(file)}`;
  file.touch(files.now());
  return descriptors.add(new OpenFile(file, files.disk), flags);
}

const maxPreloadedBytes = 1 << 17;

function open(process: Process, [at, path, flags, mode]: Arguments): Outcome {
  if (hasFlag(flags, openFlags.temporary))
    return openUnnamed(process, [at, path, flags, mode, 0, 0]);
  const result = makeCall(process, 'openat', [at, path, flags, mode, 0, 0]);
  if (typeof result !== 'number' || isWritable(flags)) return result;
  const inode = process.descriptors.find(result)?.target.inode;
  if (!(inode instanceof RegularFile)) return result;
  process.kernel.loader.noteOpened(inode);
  if (!hasFlag(flags, openFlags.path | openFlags.direct)) preload(process, result, inode);
  return result;
}

/** Sends a small file to the guest, which then answers the reads of it. */
function preload(process: Process, fd: number, file: RegularFile): void {
  const { content } = file;
  if (!content.canReadAhead() || content.size > maxPreloadedBytes) return;
  const status = encodeStat(process, file);
  const data = Buffer.concat([status, content.read(0, content.size)]);
  process.image.message.add('preload', fd, status.length, data);
}

const marksOnly = 4;
/** `F_SETOWN`, which matters only for SIGIO, and `F_SET_RW_HINT`. */
const harmlessCommands = new Set([8, 1036]);

export const fileCalls: Calls = {
  ioctl: control,
  fcntl: (process, args) =>
    harmlessCommands.has(args[1]) && process.descriptors.has(args[0])
      ? 0
      : makeCall(process, 'fcntl', args),
  openat: open,
  open: (process, [path, flags, mode]) =>
    open(process, [workingDirectory, path, flags, mode, 0, 0]),
  creat: (process, [path, mode]) =>
    open(process, [
      workingDirectory,
      path,
      openFlags.create | openFlags.truncate | openFlags.writeOnly,
      mode,
      0,
      0,
    ]),
  chown: (process, [path, user, group]) =>
    makeCall(process, 'fchownat', [workingDirectory, path, user, group, 0, 0]),
  lchown: (process, [path, user, group]) =>
    makeCall(process, 'fchownat', [workingDirectory, path, user, group, atFlags.noFollow, 0]),
  mknod: (process, [path, mode]) => makeNode(process, workingDirectory, path, mode),
  mknodat: (process, [at, path, mode]) => makeNode(process, at, path, mode),
  close_range({ descriptors }, [first, last, flags]) {
    if (first >>> 0 > last >>> 0) fail('EINVAL');
    for (const fd of descriptors
      .list()
      .filter((each) => each >= first >>> 0 && each <= last >>> 0)) {
      if (hasFlag(flags, marksOnly)) descriptors.closedOnExec.add(fd);
      else descriptors.close(fd);
    }
    return 0;
  },
};
