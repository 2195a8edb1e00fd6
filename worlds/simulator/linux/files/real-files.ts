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

export function showRealFiles(files: FileSystem, cwd: string): void {
  const isVisible = (path: string): boolean =>
    `${cwd}/`.startsWith(`${path}/`) ||
    !(replaced.has(path) || replaced.has(dirname(path)) || hidden.has(path));

  const createSource = (directory: string): DirectorySource => ({
    listNames: () =>
      unlisted.has(directory) || !isReadable(directory)
        ? []
        : readdirSync(directory).sort().map(toName),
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
    file.installed = [Math.floor(stats.mtimeMs / 1000), Math.floor((stats.mtimeMs % 1000) * 1e6)];
    return file;
  };

  files.root.source = createSource('/');
}
