// The calls that open, create, rename and remove files.
import { procPath, sysPath } from '../../../../core/host/platform.ts';
import { alignUp, encodeLongs, fileTypes, fromName, hasFlag, openFlags } from '../abi.ts';
import { fail, refuse } from '../errors.ts';
import { openDevice } from '../files/devices.ts';
import { type Entry, isSpecial } from '../files/file-system.ts';
import { Directory, type Inode, RegularFile, Symlink, permissions } from '../files/inodes.ts';
import { OpenFile } from '../files/open-file.ts';
import { maxPathBytes } from '../guest-memory.ts';
import { Pipe } from '../network/pipe.ts';
import type { Arguments } from '../protocol.ts';
import type { CallContext, CallResult, Calls } from './context.ts';
import { getOpen, isReadable, isWritable, resizeFile } from './files.ts';
import { reportNameChange } from './storage-faults.ts';

/** `AT_FDCWD` */
export const workingDirectory = -100;
export const atFlags = {
  noFollow: 0x100,
  removeDirectory: 0x200,
  follow: 0x400,
  emptyPath: 0x1000,
} as const;

const kernelDirectories = [procPath(), sysPath('')];

function getStart({ cwd, descriptors }: CallContext, at: number): Inode {
  return (at | 0) === workingDirectory ? cwd : descriptors.get(at).target.inode;
}

export function locate(context: CallContext, at: number, pathOrAddress: string | number): Entry {
  const { files, memory } = context;
  const path = typeof pathOrAddress === 'string' ? pathOrAddress : memory.loadPath(pathOrAddress);
  // The note lapses if the call succeeds.
  if (kernelDirectories.some((prefix) => path.startsWith(prefix)))
    context.noteGap(`the file ${path}`, path);
  return files.locate(
    path === '' || path.startsWith('/') ? files.root : getStart(context, at),
    path,
  );
}

/** Returns the file that the usual arguments of a call name. */
export function findInode(context: CallContext, at: number, address: number, flags = 0): Inode {
  const path = context.memory.loadPath(address);
  if (path === '' && hasFlag(flags, atFlags.emptyPath)) return getStart(context, at);
  return context.files.find(locate(context, at, path), !hasFlag(flags, atFlags.noFollow));
}

const creationFlags =
  openFlags.create | openFlags.exclusive | openFlags.noTerminal | openFlags.truncate;
const pathFlags = openFlags.path | openFlags.directory | openFlags.noFollow | openFlags.closeOnExec;

/** `O_SYNC` includes `O_DSYNC`. */
const recordedFlags = [
  ['append', 'O_APPEND'],
  ['truncate', 'O_TRUNC'],
  ['dataSync', 'O_DSYNC'],
  ['direct', 'O_DIRECT'],
] as const;

function openAt(context: CallContext, [at, path, given, mode]: Arguments): CallResult {
  const { files, descriptors, logs } = context;
  const flags = hasFlag(given, openFlags.path) ? given & pathFlags : given | openFlags.largeFile;
  const has = (name: keyof typeof openFlags): boolean => hasFlag(flags, openFlags[name]);
  if (has('temporary')) refuse('O_TMPFILE');
  if (has('create') && has('directory')) fail('EINVAL');
  const entry = locate(context, at, path);
  const created = has('create') ? createIfMissing(context, entry, flags, mode) : undefined;
  const inode = created ?? files.find(entry, !has('noFollow'));
  if (has('directory') && !(inode instanceof Directory)) fail('ENOTDIR');
  if (created === undefined && !has('path')) checkAccess(inode, flags);
  if (inode.type === fileTypes.device && !has('path'))
    return openSpecial(context, inode, flags & ~creationFlags);
  if (inode instanceof Pipe && !has('path'))
    return openPipe(context, inode, flags & ~creationFlags);
  const file = new OpenFile(inode, files.disk);
  const fd = descriptors.add(file, flags & ~creationFlags);
  if (!(inode instanceof RegularFile)) return fd;
  if (isWritable(flags)) logs.watch(inode);
  if (files.disk.record && isWritable(flags) && files.disk.holds(inode)) {
    const names = recordedFlags.flatMap(([flag, name]) => (has(flag) ? name : []));
    const change = { verb: 'opened', path: fromName(inode.getPath()), flags: names } as const;
    files.disk.record({ kind: 'file', change });
  }
  if (!has('truncate') || created !== undefined) return fd;
  return resizeFile(context, inode, 0, fd);
}

function createIfMissing(
  context: CallContext,
  given: Entry,
  flags: number,
  mode: number,
): Inode | undefined {
  const { files, umask } = context;
  const follows = !hasFlag(flags, openFlags.exclusive | openFlags.noFollow);
  const entry = follows ? files.follow(given, true) : given;
  if (entry.hasTrailingSlash && !isSpecial(entry)) fail('EISDIR');
  if (entry.inode !== undefined && !hasFlag(flags, openFlags.exclusive)) return undefined;
  const file = files.createFile(mode & 0o7777 & ~umask);
  addName(context, entry, file);
  return file;
}

function addName(context: CallContext, entry: Entry, inode: Inode): void {
  if (entry.inode === undefined) reportNameChange(context, 'creation of', entry);
  context.files.link(entry, inode);
}

function checkAccess(inode: Inode, flags: number): void {
  const writes = hasFlag(flags, openFlags.accessMode | openFlags.truncate);
  if (inode instanceof Symlink) fail('ELOOP');
  if (inode instanceof Directory && (writes || hasFlag(flags, openFlags.create))) fail('EISDIR');
  inode.demand((isReadable(flags) ? permissions.read : 0) | (writes ? permissions.write : 0));
  if (inode.type === fileTypes.socket) fail('ENXIO');
}

/** Opens a named pipe, which usually waits for its other end. */
function openPipe({ descriptors }: CallContext, pipe: Pipe, flags: number): CallResult {
  const input = isReadable(flags);
  const waits = !hasFlag(flags, openFlags.nonBlocking);
  if (!input && !waits && pipe.readers.size === 0) fail('ENXIO');
  const fd = descriptors.add(pipe.open({ input, output: isWritable(flags) }), flags);
  const isAlone = pipe.readers.size === 0 || pipe.writers.size === 0;
  return waits && isAlone ? { until: descriptors.get(fd).waiters, resume: () => fd } : fd;
}

const standardStreams = ['stdin', 'stdout', 'stderr'];

function openSpecial({ descriptors, rng }: CallContext, inode: Inode, flags: number): number {
  // A number is the name of a descriptor in /dev/fd.
  const fd = /^\d+$/.test(inode.name) ? Number(inode.name) : standardStreams.indexOf(inode.name);
  return fd < 0
    ? descriptors.add(openDevice(inode, rng), flags)
    : descriptors.duplicate(descriptors.get(fd), 0, hasFlag(flags, openFlags.closeOnExec));
}

function changeDirectory(context: CallContext, inode: Inode): number {
  if (!(inode instanceof Directory)) fail('ENOTDIR');
  inode.demand(permissions.search);
  context.cwd = inode;
  return 0;
}

/** The offset of the name in a `linux_dirent64`. */
const nameAt = 19;

function listDirectory(context: CallContext, [fd, address, capacity]: Arguments): number {
  const { target } = getOpen(context, fd);
  const directory = target.inode;
  if (!(target instanceof OpenFile && directory instanceof Directory)) fail('ENOTDIR');
  if (directory.links === 0) fail('ENOENT');
  // The order of ext4 is arbitrary. This one is rarely the order that a careless program expects.
  if (target.position === 0 || target.listing === undefined)
    target.listing = ['.', '..', ...[...directory.list().keys()].reverse()];
  const records: Buffer[] = [];
  let length = 0;
  for (; target.position < target.listing.length; target.position++) {
    const name = target.listing[target.position] as string;
    const inode =
      [directory, directory.parent ?? directory][target.position] ?? directory.get(name);
    if (inode === undefined) continue;
    const record = Buffer.alloc(alignUp(nameAt + name.length + 1, 8));
    if (length === 0 && record.length > capacity) fail('EINVAL');
    if (length + record.length > capacity) break;
    record.set(encodeLongs(context.files.getNumber(inode), target.position + 1));
    record.writeUInt16LE(record.length, 16);
    record.writeUInt8(inode.type >> 12, 18);
    record.write(name, nameAt, 'latin1');
    records.push(record);
    length += record.length;
  }
  context.memory.store(address, Buffer.concat(records));
  return length;
}

const renameModes = ['replace', 'keep', 'exchange'] as const;
const setGroupId = 0o2000;

export const pathCalls: Calls = {
  openat: openAt,
  getdents64: listDirectory,
  mkdirat(context, [at, path, mode]) {
    const entry = locate(context, at, path);
    addName(
      context,
      entry,
      new Directory((mode & 0o1777 & ~context.umask) | (entry.directory.mode & setGroupId)),
    );
    return 0;
  },
  symlinkat(context, [target, at, path]) {
    const inode = new Symlink(context.memory.loadPath(target) || fail('ENOENT'));
    addName(context, locate(context, at, path), inode);
    return 0;
  },
  linkat(context, [fromAt, from, toAt, to, flags]) {
    const follow = hasFlag(flags, atFlags.follow) ? 0 : atFlags.noFollow;
    const inode = findInode(context, fromAt, from, follow | (flags & atFlags.emptyPath));
    // Devices, pipes and shared memory have file systems of their own.
    const isInMemory = inode.parent === undefined && inode !== context.files.root;
    if (isInMemory || inode.type === fileTypes.device) fail('EXDEV');
    addName(context, locate(context, toAt, to), inode);
    return 0;
  },
  unlinkat(context, [at, path, flags]) {
    const entry = locate(context, at, path);
    if (entry.inode !== undefined) reportNameChange(context, 'removal of', entry);
    if (hasFlag(flags, atFlags.removeDirectory)) context.files.removeDirectory(entry);
    else context.files.unlink(entry);
    return 0;
  },
  renameat2(context, [fromAt, from, toAt, to, flags]) {
    const mode = renameModes[flags] ?? fail('EINVAL');
    const source = locate(context, fromAt, from);
    const target = locate(context, toAt, to);
    if (source.inode !== undefined) reportNameChange(context, 'rename to', target);
    context.files.rename(source, target, mode);
    return 0;
  },
  readlinkat(context, [at, path, address, length]) {
    const link = findInode(context, at, path, atFlags.noFollow | atFlags.emptyPath);
    if (!(link instanceof Symlink))
      fail(context.memory.loadPath(path) === '' ? 'ENOENT' : 'EINVAL');
    return context.memory.scatter([[address, length]], Buffer.from(link.target, 'latin1'));
  },
  truncate(context, [path, size]) {
    if (size < 0) fail('EINVAL');
    const inode = findInode(context, workingDirectory, path);
    if (!(inode instanceof RegularFile)) fail(inode instanceof Directory ? 'EISDIR' : 'EINVAL');
    inode.demand(permissions.write);
    return resizeFile(context, inode, size);
  },
  chdir: (context, [path]) => changeDirectory(context, findInode(context, workingDirectory, path)),
  fchdir: (context, [fd]) => changeDirectory(context, context.descriptors.get(fd).target.inode),
  getcwd({ cwd, memory }, [address, length]) {
    if (cwd.links === 0) fail('ENOENT');
    const path = Buffer.from(`${cwd.getPath()}\0`, 'latin1');
    if (path.length > maxPathBytes) fail('ENAMETOOLONG');
    return path.length > length ? fail('ERANGE') : memory.scatter([[address, length]], path);
  },
};
