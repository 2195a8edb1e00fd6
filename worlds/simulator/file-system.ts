// The files of an async node. They share a machine's flat drive with its write-ahead log, under their
// absolute paths. A directory is an empty file whose name ends with a slash.
import { InjectedDiskError } from '../../bundled/async-node/simulated/disk-errors.ts';
import type {
  FileFacts,
  OpenFile,
  OpenMode,
  SystemCalls,
} from '../../bundled/async-node/simulated/machine.ts';
import type { Rng } from '../../core/math/rng.ts';
import type { Drive } from './drive.ts';
import { type DiskHealth, type FileChange, rejectsWrite, syncFile } from './mounted-disk.ts';

export interface FileSystemOptions {
  readonly drive: Drive;
  readonly health: DiskHealth;
  readonly rng: Rng;
  readonly onSync: () => void;
  readonly onWrite: (bytes: Uint8Array) => void;
  readonly onFileChange?: ((change: FileChange) => void) | undefined;
}

const descriptions = {
  EEXIST: 'file already exists',
  EIO: 'i/o error',
  EISDIR: 'illegal operation on a directory',
  ENOENT: 'no such file or directory',
  ENOSPC: 'no space left on device',
  ENOTDIR: 'not a directory',
  ENOTSUP: 'the simulator cannot rename a directory',
};

function fail(
  code: keyof typeof descriptions,
  path: string,
  Failure: new (message: string) => Error = Error,
): never {
  throw Object.assign(new Failure(`${code}: ${descriptions[code]}, '${path}'`), { code });
}

const directoryFacts: FileFacts = { size: 4096, isDirectory: true };

export function createFileSystem(options: FileSystemOptions): SystemCalls {
  const { drive, onFileChange } = options;
  const listBelow = (path: string): string[] => {
    const prefix = toDirectoryName(path);
    return drive
      .names()
      .flatMap((name) => (name.startsWith(prefix) ? name.slice(prefix.length) : []));
  };
  const isDirectory = (path: string): boolean => path === '/' || drive.has(`${path}/`);
  const assertDirectory = (path: string, of: string): void => {
    if (isDirectory(path)) return;
    const isBelowFile = drive.names().some((name) => `${path}/`.startsWith(`${name}/`));
    fail(isBelowFile ? 'ENOTDIR' : 'ENOENT', of);
  };
  const assertParent = (path: string): void =>
    assertDirectory(path.slice(0, path.lastIndexOf('/')) || '/', path);
  const assertFile = (path: string): void => {
    if (drive.has(path)) return;
    assertParent(path);
    fail(isDirectory(path) ? 'EISDIR' : 'ENOENT', path);
  };
  return {
    open(path, mode) {
      if (mode.isExclusive && (drive.has(path) || isDirectory(path))) fail('EEXIST', path);
      if (isDirectory(path))
        return mode.writes ? fail('EISDIR', path) : openDirectory(options, path);
      if (mode.creates && !drive.has(path)) {
        assertParent(path);
        drive.create(path);
        onFileChange?.('created');
      }
      assertFile(path);
      return openFile(options, path, mode);
    },
    stat(path) {
      if (isDirectory(path)) return directoryFacts;
      assertFile(path);
      return { size: drive.size(drive.open(path)), isDirectory: false };
    },
    rename(from, to) {
      if (isDirectory(from)) fail('ENOTSUP', from);
      assertParent(from);
      assertParent(to);
      assertFile(from);
      if (isDirectory(to)) fail('EISDIR', to);
      drive.rename(from, to);
      onFileChange?.('renamed');
    },
    unlink(path) {
      assertFile(path);
      drive.remove(path);
      onFileChange?.('removed');
    },
    mkdir(path) {
      if (drive.has(path) || isDirectory(path)) fail('EEXIST', path);
      assertParent(path);
      drive.create(`${path}/`);
    },
    readdir(path) {
      assertDirectory(path, path);
      const entries = listBelow(path).map((rest) => rest.split('/', 1).join());
      return [...new Set(entries)].filter((entry) => entry !== '').sort();
    },
  };
}

function toDirectoryName(path: string): string {
  return path === '/' ? path : `${path}/`;
}

function openDirectory({ drive }: FileSystemOptions, path: string): OpenFile {
  const reject = (): never => fail('EISDIR', path);
  return {
    read: reject,
    write: reject,
    truncate: reject,
    sync: () => drive.syncNames(toDirectoryName(path)),
    stat: () => directoryFacts,
  };
}

function openFile(options: FileSystemOptions, path: string, { truncates }: OpenMode): OpenFile {
  const { drive, health, rng } = options;
  const file = drive.open(path);
  const write = (position: number, bytes: Uint8Array): void => {
    if (rejectsWrite(health)) fail('ENOSPC', path, InjectedDiskError);
    drive.write(file, position, bytes);
    options.onWrite(bytes);
  };
  const truncate = (length: number): void => {
    if (length > drive.size(file)) write(length, new Uint8Array(0));
    if (length === drive.size(file)) return;
    drive.truncate(file, length);
    // The truncation often reaches the disk before the new content, which is why rewriting a file is unsafe.
    if (length === 0 && rng.float() < 0.5) drive.sync(file);
    options.onFileChange?.('truncated');
  };
  if (truncates) truncate(0);
  return {
    read: (position, length) => drive.readAt(file, position, length),
    write(position, bytes) {
      if (bytes.length > 0) write(position, bytes);
    },
    truncate,
    sync() {
      if (!syncFile(drive, file, health)) fail('EIO', path, InjectedDiskError);
      options.onSync();
    },
    stat: () => ({ size: drive.size(file), isDirectory: false }),
  };
}
