// The calls that change the content of a regular file, or make it durable.
import { fileTypes, fromName, hasFlag, openFlags, pageBytes } from '../abi.ts';
import type { Description } from '../descriptor-table.ts';
import type { Sync, SyncOptions } from '../disk/disk.ts';
import type { Range } from '../disk/unsynced-content.ts';
import { errors, fail, refuse } from '../errors.ts';
import type { Content } from '../files/content.ts';
import { type Inode, RegularFile } from '../files/inodes.ts';
import { OpenFile } from '../files/open-file.ts';
import type { Arguments } from '../protocol.ts';
import type { CallContext, CallResult, Calls, Wait } from './context.ts';
import { decideCall } from './storage-faults.ts';

/** The limit of ext4. */
const maxFileBytes = 2 ** 44 - pageBytes;
/** Linux usually keeps the pages of a failed sync in its cache, but it may need the memory. */
const oddsOfEviction = 0.4;
/** The bit that `O_SYNC` has in addition to `O_DSYNC`. */
export const fullSyncFlag = 0o4_000_000;

export function isReadable(flags: number): boolean {
  return !hasFlag(flags, openFlags.writeOnly);
}

export function isWritable(flags: number): boolean {
  return hasFlag(flags, openFlags.accessMode);
}

/** Returns a description that is open for more than its path. */
export function getOpen(
  { descriptors }: CallContext,
  fd: number,
  allows?: typeof isReadable,
): Description {
  const description = descriptors.get(fd);
  return hasFlag(description.flags, openFlags.path) || allows?.(description.flags) === false
    ? fail('EBADF')
    : description;
}

/** A fault or another thread can come between two changes of a file. */
function finishChange(
  context: CallContext,
  verb: 'resized' | 'wrote to',
  file: RegularFile,
  result: number,
): CallResult {
  file.touch(context.files.now());
  if (!context.files.disk.holds(file)) return result;
  context.onEvent({
    kind: verb === 'resized' ? 'file' : 'write',
    name: `${verb} ${fromName(file.getPath())}`,
  });
  const stallMs = context.drawStallMs(verb);
  return stallMs === 0 ? result : { until: stallMs, resume: () => result };
}

function injectError(
  context: CallContext,
  call: string,
  { inode }: OpenFile,
  error: 'EIO' | 'ENOSPC',
): never {
  context.onFailedCall({ verb: call, path: fromName(inode.getPath()), error });
  fail(error);
}

export function resizeFile(
  context: CallContext,
  file: RegularFile,
  size: number,
  result = 0,
): CallResult {
  if (size > maxFileBytes) fail('EFBIG');
  decideCall(context, file, { verb: size > file.content.size ? 'extension of' : 'truncation of' });
  return setSize(context, file, size, result);
}

function setSize(context: CallContext, file: RegularFile, size: number, result = 0): CallResult {
  context.files.disk.resize(file, size);
  return finishChange(context, 'resized', file, result);
}

/** Reads at an offset, or else at the position. */
export function readFile(
  { files: { disk } }: CallContext,
  { target, flags }: Description,
  length: number,
  at?: number,
): Uint8Array {
  const opened = target as OpenFile;
  const offset = at ?? opened.position;
  if (hasFlag(flags, openFlags.direct) && length > 0)
    disk.bypassCache(opened.getFile(), [offset, offset + length]);
  return at === undefined ? opened.read(length) : disk.read(opened.getFile(), at, length);
}

/** Writes at an offset, or else at the position. A full disk takes what fits into the blocks that the file has. */
export function writeFile(
  context: CallContext,
  { target, flags }: Description,
  bytes: Uint8Array,
  at?: number,
): { readonly length: number; readonly result: CallResult } {
  const { disk } = context.files;
  const opened = target as OpenFile;
  const file = opened.getFile();
  if (bytes.length === 0) return { length: 0, result: 0 };
  const offset = hasFlag(flags, openFlags.append) ? file.content.size : (at ?? opened.position);
  if (offset >= maxFileBytes) fail('EFBIG');
  const fitting = disk.holds(file)
    ? file.content.countAllocated(offset, bytes.length)
    : bytes.length;
  const fails = decideCall(context, file, {
    verb: offset + bytes.length > file.content.size ? 'append to' : 'write to',
    length: bytes.length,
    error: fitting < bytes.length ? 'ENOSPC' : undefined,
  });
  const length = fails || disk.isFullFor(file) ? fitting : bytes.length;
  context.logs.record(file, length === 0 ? bytes : bytes.subarray(0, length));
  if (length === 0) injectError(context, 'write to', opened, 'ENOSPC');
  if (length < bytes.length)
    context.onFailedCall({ verb: 'write to', path: fromName(file.getPath()), error: 'short' });
  const accepted = bytes.subarray(0, length);
  let directWrite: Range | undefined;
  if (hasFlag(flags, openFlags.direct)) directWrite = disk.writeDirectly(file, offset, accepted);
  else disk.write(file, offset, accepted);
  if (at === undefined) opened.position = offset + length;
  const result = finishChange(context, 'wrote to', file, length);
  if (!hasFlag(flags, openFlags.dataSync)) return { length, result };
  return {
    length,
    result: syncFile(context, opened, {
      call: 'write to',
      isPartOfWrite: true,
      range: [offset, offset + length],
      isDataOnly: !hasFlag(flags, fullSyncFlag),
      directWrite,
      next: () => length,
    }),
  };
}

interface SyncCall extends SyncOptions {
  /** Such as `fsync of`. */
  readonly call: string;
  /**
   * Whether a write has begun it. Linux completes both before a signal ends the process, so the next process
   * cannot read the write without its being durable. A separate sync may as well not have begun.
   */
  readonly isPartOfWrite?: boolean;
  /** Gives the result after a success. Default: 0. */
  readonly next?: () => CallResult;
}

/** A failure is reported once to every description that was open at the time, as Linux's vfs.rst says. */
export function syncFile(
  context: CallContext,
  opened: OpenFile,
  { call, next, isPartOfWrite = false, ...options }: SyncCall,
): Wait {
  const { files, rng, onEvent } = context;
  const { inode, knownFailures } = opened;
  const sync = files.disk.beginSync(inode, options);
  const name = fromName(inode.getPath());
  decideCall(context, inode, { verb: 'sync of', isBeginning: true });
  onEvent({ kind: 'syncing', name });
  return {
    until: context.drawSyncMs(),
    resume() {
      // The sync of a directory fails only if the journal does, which ends the whole file system.
      const error = inode instanceof RegularFile ? 'EIO' : undefined;
      if (decideCall(context, inode, { verb: 'sync of', error }) && inode instanceof RegularFile)
        files.disk.failSync(inode, sync, rng.float() < oddsOfEviction);
      else files.disk.endSync(sync);
      if (inode instanceof RegularFile && inode.failedSyncs > knownFailures) {
        opened.knownFailures = inode.failedSyncs;
        injectError(context, call, opened, 'EIO');
      }
      onEvent({ kind: 'synced', name });
      return next?.() ?? 0;
    },
    onProcessEnd: isPartOfWrite ? () => finishSync(context, inode, sync) : undefined,
  };
}

/** Completes the sync of a process that is ending, unless a power loss is the reason. No fault can wait for it. */
function finishSync({ host, files: { disk } }: CallContext, inode: Inode, sync: Sync): void {
  if (!host.hasPower) return;
  disk.endSync(sync);
  disk.record?.({ kind: 'sync', sync: { path: fromName(inode.getPath()), isComplete: true } });
}

/** Makes a direct write that was in flight when its process ended. */
export function finishDirectWrite(
  context: CallContext,
  { target, flags }: Description,
  bytes: Uint8Array,
  offset: number,
): void {
  const { disk } = context.files;
  const file = (target as OpenFile).getFile();
  if (disk.isFullFor(file)) return;
  const directWrite = disk.writeDirectly(file, offset, bytes);
  if (!hasFlag(flags, openFlags.dataSync)) return;
  const range = [offset, offset + bytes.length] as const;
  const isDataOnly = !hasFlag(flags, fullSyncFlag);
  finishSync(context, file, disk.beginSync(file, { range, isDataOnly, directWrite }));
}

function syncDescriptor(context: CallContext, fd: number, call: SyncCall): CallResult {
  const { target } = getOpen(context, fd);
  return target instanceof OpenFile ? syncFile(context, target, call) : errors.EINVAL;
}

function syncAll({ files: { disk }, drawSyncMs, onEvent }: CallContext): Wait {
  const sync = disk.beginSync('all');
  disk.faults.decideCall({ verb: 'sync of', path: 'all files', isBeginning: true });
  onEvent({ kind: 'syncing', name: 'all files' });
  return {
    until: drawSyncMs(),
    resume() {
      disk.faults.decideCall({ verb: 'sync of', path: 'all files' });
      disk.endSync(sync);
      onEvent({ kind: 'synced', name: 'all files' });
      return 0;
    },
  };
}

const allocationModes = { keepSize: 1, punchHole: 2, zeroRange: 16 } as const;

function allocate(context: CallContext, [fd, mode, offset, length]: Arguments): CallResult {
  const { keepSize, punchHole, zeroRange } = allocationModes;
  const { disk } = context.files;
  const { target, flags } = getOpen(context, fd);
  const end = offset + length;
  if (offset < 0 || length <= 0) fail('EINVAL');
  if (hasFlag(mode, ~(keepSize | punchHole | zeroRange))) refuse(`fallocate with the mode ${mode}`);
  if (hasFlag(mode, punchHole) && mode !== (punchHole | keepSize)) fail('EOPNOTSUPP');
  if (!isWritable(flags)) fail('EBADF');
  if (!(target instanceof OpenFile))
    fail(target.inode.type === fileTypes.pipe ? 'ESPIPE' : 'ENODEV');
  if (end > maxFileBytes) fail('EFBIG');
  const file = target.getFile();
  const { content } = file;
  if (!hasFlag(mode, punchHole)) {
    const error = content.countAllocated(offset, length) < length ? 'ENOSPC' : undefined;
    const fails = decideCall(context, file, { verb: 'extension of', error });
    if (fails || (error !== undefined && disk.isFullFor(file)))
      injectError(context, 'fallocate of', target, 'ENOSPC');
    disk.allocate(file, [offset, end]);
  }
  if (hasFlag(mode, punchHole | zeroRange)) {
    for (const page of content.listPages(offset, Math.min(end, content.size))) {
      const from = Math.max(page, offset);
      disk.write(file, from, new Uint8Array(Math.min(page + pageBytes, end, content.size) - from));
    }
  }
  return hasFlag(mode, keepSize) || end <= content.size ? 0 : setSize(context, file, end);
}

const seekData = 3;
const seekHole = 4;

function seek(context: CallContext, [fd, offset, whence]: Arguments): number {
  const { target } = getOpen(context, fd);
  if (whence < 0 || whence > seekHole) fail('EINVAL');
  if (!(target instanceof OpenFile))
    return target.inode.type === fileTypes.device ? 0 : errors.ESPIPE;
  const size = target.inode instanceof RegularFile ? target.inode.content.size : pageBytes;
  const base = [0, target.position, size][whence];
  const position =
    base === undefined ? findExtent(target.getFile().content, offset, whence) : base + offset;
  if (position < 0 || position > maxFileBytes) fail('EINVAL');
  target.position = position;
  return position;
}

function findExtent(content: Content, offset: number, whence: number): number {
  if (offset < 0 || offset >= content.size) fail('ENXIO');
  const pages = content.listPages(offset, content.size);
  if (whence === seekData) return Math.max(offset, pages[0] ?? fail('ENXIO'));
  return Math.min(
    content.size,
    pages.reduce((end, page) => (page <= end ? page + pageBytes : end), offset),
  );
}

/** A hint changes nothing that a program may rely on. */
function acceptHint(context: CallContext, [fd]: Arguments): number {
  return getOpen(context, fd).target.inode.type === fileTypes.pipe ? errors.ESPIPE : 0;
}

const dontNeed = 4;

/** A length of 0 reaches to the end of the file. */
function advise(context: CallContext, args: Arguments): number {
  const [fd, offset, length, advice] = args;
  const { inode } = getOpen(context, fd).target;
  if (advice === dontNeed && inode instanceof RegularFile)
    context.files.disk.dropCache(inode, [offset, length === 0 ? Infinity : offset + length]);
  return acceptHint(context, args);
}

export const fileCalls: Calls = {
  lseek: seek,
  fallocate: allocate,
  ftruncate(context, [fd, size]) {
    if (size < 0) fail('EINVAL');
    const { target, flags } = getOpen(context, fd);
    if (!(target instanceof OpenFile) || !isWritable(flags)) fail('EINVAL');
    return resizeFile(context, target.getFile(), size);
  },
  fsync: (context, [fd]) => syncDescriptor(context, fd, { call: 'fsync of' }),
  fdatasync: (context, [fd]) =>
    syncDescriptor(context, fd, { call: 'fdatasync of', isDataOnly: true }),
  sync: syncAll,
  syncfs: (context, [fd]) =>
    getOpen(context, fd).target instanceof OpenFile ? syncAll(context) : 0,
  sync_file_range: acceptHint,
  fadvise64: advise,
  readahead: acceptHint,
};
