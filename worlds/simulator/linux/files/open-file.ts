import type { Descriptor } from '../descriptor.ts';
import type { Disk } from '../disk/disk.ts';
import { errors, fail } from '../errors.ts';
import { Directory, type Inode, RegularFile } from './inodes.ts';

/** An open regular file or directory, or any file that was opened with `O_PATH`. */
export class OpenFile implements Descriptor {
  readonly inode: Inode;
  position = 0;
  /** The failed syncs of the file that it need not report. */
  knownFailures: number;
  /** The names of a directory, as they were when its listing began. */
  listing: readonly string[] | undefined;
  readonly #disk: Disk;

  constructor(inode: Inode, disk: Disk) {
    this.inode = inode;
    this.#disk = disk;
    this.knownFailures = inode instanceof RegularFile ? inode.failedSyncs : 0;
    inode.retain();
  }

  getFile(): RegularFile {
    if (this.inode instanceof RegularFile) return this.inode;
    return fail(this.inode instanceof Directory ? 'EISDIR' : 'EBADF');
  }

  peek(maxBytes: number): Uint8Array {
    return this.getFile().content.read(this.position, maxBytes);
  }

  read(maxBytes: number): Uint8Array {
    const bytes = this.#disk.read(this.getFile(), this.position, maxBytes);
    this.position += bytes.length;
    return bytes;
  }

  /** A write to a file can take time, so calls/files.ts makes it. */
  write(): number {
    return errors.EINVAL;
  }

  close(): void {
    this.inode.locks?.release(this);
    this.inode.release();
  }
}
