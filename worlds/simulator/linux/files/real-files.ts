// Shows a node the files of the real machine. A name is looked up when the node first uses it, and a file
// is copied when the node first changes it, so no write reaches the real machine or another node.
import { lstatSync, readdirSync, readlinkSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { procPath, sysPath } from '../../../../core/host/platform.ts';
import { fromName, toName } from '../abi.ts';
import type { FileSystem } from './file-system.ts';
import { isReadable, virtualPaths } from './initial-files.ts';
import { Directory, type DirectorySource, type Inode, Symlink } from './inodes.ts';

/** The machine has its own. Only the way to the working directory leads through them. */
const replaced = new Set([
  `/${basename(procPath())}`,
  `/${basename(sysPath(''))}`,
  '/dev',
  '/dev/shm',
  virtualPaths.data,
]);
/** Their real entries change all the time, so a listing leaves them out. */
const unlisted = new Set(['/tmp', '/var/tmp', '/run']);
/** The machine's time zone is UTC. */
const hidden = new Set(['/etc/localtime', '/etc/timezone']);

/** The libraries of Python, also in a virtual environment within the project. Without their caches, a start takes seconds. */
const pythonLibraries = /\/(?:site-packages|dist-packages|lib\/python[\d.]*)\//;
/** 2020-01-01, in seconds. */
const fixedSourceTime = 1_577_836_800;

/** `onList` is called with each real directory that a program lists, and the names that it sees. */
export function showRealFiles(
  files: FileSystem,
  cwd: string,
  onList?: (directory: string, names: readonly string[]) => void,
): void {
  // Whether Python finds a valid cache depends on what ran in the project before, and on when its files
  // were checked out. So the project's own modules have no cache and a fixed time. Other files keep
  // their times, because a build tool in a node's command relies on them.
  const isOwn = (path: string): boolean =>
    path.startsWith(`${cwd}/`) && !pythonLibraries.test(path);
  const isOwnCache = (path: string): boolean => basename(path) === '__pycache__' && isOwn(path);
  const isVisible = (path: string): boolean =>
    `${cwd}/`.startsWith(`${path}/`) ||
    !(replaced.has(path) || replaced.has(dirname(path)) || hidden.has(path) || isOwnCache(path));

  const createSource = (directory: string): DirectorySource => ({
    listNames() {
      if (unlisted.has(directory) || !isReadable(directory)) return [];
      const names = readdirSync(directory)
        .filter((name) => !isOwnCache(join(directory, name)))
        .sort();
      onList?.(directory, names);
      return names.map(toName);
    },
    create(name) {
      const path = join(directory, fromName(name));
      try {
        return isVisible(path) ? createInode(path) : undefined;
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === 'EACCES') return undefined;
        throw error;
      }
    },
  });

  /** Sockets, pipes and devices lead out of the simulation, and are left out. */
  const createInode = (path: string): Inode | undefined => {
    const stats = lstatSync(path, { throwIfNoEntry: false });
    if (stats === undefined) return undefined;
    if (stats.isDirectory())
      return new Directory((stats.mode & 0o1777) | 0o700, createSource(path));
    if (stats.isSymbolicLink()) return new Symlink(toName(readlinkSync(path)));
    if (!stats.isFile() || !isReadable(path)) return undefined;
    const file = files.createFile((stats.mode & 0o777) | 0o600, { path, length: stats.size });
    // Python and Java compare this time with that in their caches.
    file.installed =
      path.endsWith('.py') && isOwn(path)
        ? [fixedSourceTime, 0]
        : [Math.floor(stats.mtimeMs / 1000), Math.floor((stats.mtimeMs % 1000) * 1e6)];
    return file;
  };

  files.root.source = createSource('/');
}
