import { constants, writeSync } from 'node:fs';
/* oxlint-disable eslint-js/no-restricted-syntax -- This is the disk of a node, and not of the harness. */
import { type FileHandle, mkdir, readdir, rename, unlink } from 'node:fs/promises';
/* oxlint-enable eslint-js/no-restricted-syntax */
import { dirname, join } from 'node:path';
import { openFile } from '../../../core/host/open-file.ts';
import { getOs } from '../../../core/host/platform.ts';
import type { Disk, DiskFile } from './disk.ts';
import { type WritePolicy, createWritePolicy } from './write-policy.ts';

const readBytes = 1 << 20;

/**
 * With O_DSYNC, a write returns as durable as after fdatasync (POSIX synchronized I/O data
 * integrity completion), in one system call instead of two. Not every system has it, and on macOS
 * the data stays in the drive's cache, which only fdatasync flushes (libuv uses F_FULLFSYNC).
 */
const { O_CREAT, O_EXCL, O_RDWR } = constants;
const O_DSYNC =
  getOs() === 'darwin' ? 0 : ((constants as { readonly O_DSYNC?: number }).O_DSYNC ?? 0);

/** Opens the directory at `path`, creating it durably if necessary. */
export async function openOsDisk(path: string): Promise<Disk> {
  const created = await mkdir(path, { recursive: true });
  if (created !== undefined) await syncParents(created, path);
  const policy = createWritePolicy();
  return {
    list: () => readdir(path),
    read: (name, fromOffset = 0) => readFrom(join(path, name), fromOffset),
    create: async (name) =>
      wrapHandle(
        await openFile(join(path, name), O_RDWR | O_CREAT | O_EXCL | O_DSYNC, 0o644),
        policy,
      ),
    // No O_CREAT: a missing file is an error, not an empty log.
    open: async (name) => wrapHandle(await openFile(join(path, name), O_RDWR | O_DSYNC), policy),
    rename: (from, to) => rename(join(path, from), join(path, to)),
    remove: (name) => unlink(join(path, name)),
    syncDirectory: () => syncDirectory(path),
  };
}

/** Syncs the parent of every newly created directory, from `last` up to `first`. */
async function syncParents(first: string, last: string): Promise<void> {
  for (let directory = last; directory.length >= first.length; directory = dirname(directory)) {
    await syncDirectory(dirname(directory));
  }
}

async function syncDirectory(path: string): Promise<void> {
  await using handle = await openFile(path, 'r');
  await handle.sync();
}

async function* readFrom(path: string, fromOffset: number): AsyncIterable<Uint8Array> {
  await using handle = await openFile(path, 'r');
  let position = fromOffset;
  for (;;) {
    const buffer = Buffer.allocUnsafeSlow(readBytes);
    const { bytesRead } = await handle.read(buffer, 0, readBytes, position);
    if (bytesRead === 0) return;
    position += bytesRead;
    yield buffer.subarray(0, bytesRead);
  }
}

/**
 * Files are preallocated with zeros. A write that does not extend the file takes half the work and
 * half the time, because no metadata has to be made durable. Each extension is itself a synced write,
 * so the step grows with the file.
 */
const minExtensionBytes = 128 << 10;
const zeros = Buffer.alloc(1 << 20);

/** A larger write, such as a snapshot, always runs in the thread pool. */
const maxBlockingBytes = 256 << 10;

async function wrapHandle(handle: FileHandle, policy: WritePolicy): Promise<DiskFile> {
  let end = (await handle.stat()).size;
  /** The file's size, including preallocated space. */
  let allocatedEnd = end;
  // An earlier process's writes may be only in the page cache.
  let isDurable = end === 0;

  const writeAll = async (bytes: Uint8Array, from: number): Promise<void> => {
    let written = 0;
    while (written < bytes.length) {
      const left = bytes.length - written;
      if (left <= maxBlockingBytes && policy.shouldBlock(performance.now())) {
        written += writeSync(handle.fd, bytes, written, left, from + written);
        policy.recordBlocked(performance.now());
      } else {
        written += (await handle.write(bytes, written, left, from + written)).bytesWritten;
      }
    }
    isDurable &&= O_DSYNC !== 0;
  };
  const preallocate = async (lengthBytes: number): Promise<void> => {
    const extensionBytes = Math.min(zeros.length, Math.max(minExtensionBytes, Math.floor(end / 2)));
    // Preallocation does not pay off for large writes.
    if (end + lengthBytes <= allocatedEnd || lengthBytes > extensionBytes / 2) return;
    const more = zeros.subarray(0, end + extensionBytes - allocatedEnd);
    await writeAll(more, allocatedEnd);
    allocatedEnd += more.length;
  };
  return {
    async append(bytes) {
      // Awaiting also lets the messages of this turn go out before a write blocks.
      await preallocate(bytes.length);
      await writeAll(bytes, end);
      end += bytes.length;
      allocatedEnd = Math.max(allocatedEnd, end);
    },
    async truncate(lengthBytes) {
      isDurable = false;
      await handle.truncate(lengthBytes);
      end = lengthBytes;
      allocatedEnd = lengthBytes;
    },
    // fdatasync also flushes the file size, which is the only metadata that recovery needs.
    async sync() {
      if (isDurable) return;
      await handle.datasync();
      isDurable = true;
    },
    async close() {
      if (allocatedEnd > end) await handle.truncate(end);
      await handle.close();
    },
  };
}
