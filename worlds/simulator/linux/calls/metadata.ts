// The calls that read and change the attributes of files.
import {
  type Timespec,
  alignUp,
  encodeIntegers,
  encodeLongs,
  isArm64,
  pageBytes,
  readLong,
  userId,
} from '../abi.ts';
import { errors, fail } from '../errors.ts';
import { maxNameBytes } from '../files/file-system.ts';
import { Directory, type Inode, RegularFile, Symlink } from '../files/inodes.ts';
import type { Arguments } from '../protocol.ts';
import type { CallContext, Calls } from './context.ts';
import { getOpen } from './files.ts';
import { findInode, workingDirectory } from './paths.ts';

function getSize(inode: Inode): number {
  if (inode instanceof RegularFile) return inode.content.size;
  if (inode instanceof Symlink) return inode.target.length;
  return inode instanceof Directory ? pageBytes : 0;
}

function countLinks(inode: Inode): number {
  if (!(inode instanceof Directory)) return inode.parent === undefined ? 1 : inode.links;
  // ext4 also reports 1 for a directory whose subdirectories it has not counted.
  if (inode.links === 0 || !inode.isComplete()) return inode.links;
  return 2 + [...inode.list().values()].filter((child) => child instanceof Directory).length;
}

/** A program may conclude that a file on the same device as /dev/shm needs no sync, as MariaDB does. */
function getDevice({ files }: CallContext, inode: Inode): number {
  const directory = inode instanceof Directory ? inode : inode.parent;
  return directory?.isWithin(files.root.get('dev')) === true ? 2 : 1;
}

export function encodeStat(context: CallContext, inode: Inode): Buffer {
  const { files } = context;
  const mode = inode.type | inode.mode;
  const links = countLinks(inode);
  const size = getSize(inode);
  const installed = inode.installed ?? files.installed;
  const { accessed = installed, modified = installed, changed = installed } = inode;
  return Buffer.concat([
    encodeLongs(getDevice(context, inode), files.getNumber(inode)),
    isArm64
      ? encodeIntegers(mode, links, userId, userId, 0, 0)
      : encodeIntegers(links, 0, mode, userId, userId, 0),
    encodeLongs(0, size, pageBytes, alignUp(size) / 512, ...accessed, ...modified, ...changed),
  ]);
}

function storeStat(context: CallContext, inode: Inode, address: number): number {
  return context.memory.store(address, encodeStat(context, inode));
}

const ext4Magic = 0xef53;
const blocks = 1 << 24;

/** A full disk comes without warning, as an exceeded quota does. */
function storeUsage({ memory }: CallContext, address: number): number {
  return memory.store(
    address,
    encodeLongs(
      ext4Magic,
      pageBytes,
      blocks,
      blocks,
      blocks,
      blocks,
      blocks,
      0,
      maxNameBytes,
      pageBytes,
      0,
    ),
  );
}

function changeMode({ files }: CallContext, inode: Inode, mode: number): number {
  if (inode instanceof Symlink) fail('EOPNOTSUPP');
  inode.mode = mode & 0o7777;
  inode.changed = files.now();
  return 0;
}

function changeOwner({ files }: CallContext, inode: Inode, ids: readonly number[]): number {
  if (ids.some((id) => id !== userId && (id | 0) !== -1)) fail('EPERM');
  inode.changed = files.now();
  return 0;
}

const timeNow = 2 ** 30 - 1;
const timeOmitted = 2 ** 30 - 2;

function setTimes(context: CallContext, [at, path, address, flags]: Arguments): number {
  const now = context.files.now();
  const bytes =
    address === 0 ? encodeLongs(0, timeNow, 0, timeNow) : context.memory.load(address, 32);
  const [accessed, modified] = [0, 16].map((offset): Timespec | undefined => {
    const nanoseconds = readLong(bytes, offset + 8);
    if (nanoseconds === timeOmitted) return undefined;
    if (nanoseconds === timeNow) return now;
    return nanoseconds < 0 || nanoseconds >= 1e9
      ? fail('EINVAL')
      : [readLong(bytes, offset), nanoseconds];
  });
  if ((accessed ?? modified) === undefined) return 0;
  const inode =
    path === 0 ? getOpen(context, at).target.inode : findInode(context, at, path, flags);
  inode.accessed = accessed ?? inode.accessed;
  inode.modified = modified ?? inode.modified;
  inode.changed = now;
  return 0;
}

export const metadataCalls: Calls = {
  fstat: (context, [fd, address]) =>
    storeStat(context, context.descriptors.get(fd).target.inode, address),
  newfstatat: (context, [at, path, address, flags]) =>
    storeStat(context, findInode(context, at, path, flags), address),
  statfs(context, [path, address]) {
    findInode(context, workingDirectory, path);
    return storeUsage(context, address);
  },
  fstatfs: (context, [fd, address]) =>
    context.descriptors.has(fd) ? storeUsage(context, address) : errors.EBADF,
  faccessat2(context, [at, path, mode, flags]) {
    findInode(context, at, path, flags).demand(mode << 6);
    return 0;
  },
  fchmod: (context, [fd, mode]) => changeMode(context, getOpen(context, fd).target.inode, mode),
  fchmodat2: (context, [at, path, mode, flags]) =>
    changeMode(context, findInode(context, at, path, flags), mode),
  fchown: (context, [fd, user, group]) =>
    changeOwner(context, getOpen(context, fd).target.inode, [user, group]),
  fchownat: (context, [at, path, user, group, flags]) =>
    changeOwner(context, findInode(context, at, path, flags), [user, group]),
  utimensat: setTimes,
};
