// The files that a machine starts with. They are durable, and no run changes what the next one sees.
import { accessSync, constants, readdirSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { procPath } from '../../../../core/host/platform.ts';
import { fileTypes, toName, userId } from '../abi.ts';
import { nameServer } from '../network/socket-address.ts';
import { listConstantFiles } from './constant-files.ts';
import { deviceNames } from './devices.ts';
import type { FileSystem } from './file-system.ts';
import { Directory, Inode, Symlink } from './inodes.ts';

/** The paths that a program sees. They are the same on every machine, as a seed requires. */
export const virtualPaths = {
  program: '/usr/bin/program',
  data: '/data',
  cwd: '/work',
  home: '/home/user',
  sharedMemory: '/dev/shm',
  /** The output of an Antithesis SDK. Some SDKs need a regular file, and no disk fault must reach it. */
  assertions: '/dev/shm/dtest-assertions.jsonl',
} as const;

const timeZones = '/usr/share/zoneinfo';

export interface Installation {
  /** The real working directory of the system. */
  readonly cwd: string | undefined;
  readonly hostname: string;
  /** The content of /etc/hosts. */
  readonly hosts: string;
}

/** Installs one program, which sees only its working directory of the real machine. */
export function installFiles(
  files: FileSystem,
  installation: Installation & { readonly executable: string },
): void {
  const { cwd, executable } = installation;
  installSystemFiles(files, installation);
  installProgram(files, executable);
  install(files, procPath('self/exe'), new Symlink(virtualPaths.program));
  importDirectory(files, makeDirectories(files, timeZones), timeZones);
  makeDirectories(files, virtualPaths.cwd);
  // The real working directory may be in /dev/shm, but its copy is on the disk.
  const project = toName(cwd ?? virtualPaths.cwd);
  files.disk.classify = (path) =>
    isWithin(path, virtualPaths.sharedMemory) && !isWithin(path, project) ? 'memory' : 'data';
  if (cwd === undefined) return;
  for (const path of new Set([virtualPaths.cwd, cwd]))
    importDirectory(files, makeDirectories(files, path), cwd);
}

function isWithin(path: string, directory: string): boolean {
  return path === directory || path.startsWith(`${directory}/`);
}

export function installProgram(files: FileSystem, path: string): void {
  install(
    files,
    virtualPaths.program,
    files.createFile(0o755, { path, length: statSync(path).size }),
  );
}

/** Installs the devices, and the files that describe the machine. */
export function installSystemFiles(files: FileSystem, { hostname, hosts }: Installation): void {
  for (const path of [
    virtualPaths.data,
    virtualPaths.home,
    '/tmp',
    '/var/tmp',
    virtualPaths.sharedMemory,
  ])
    makeDirectories(files, path);
  for (const name of deviceNames)
    install(files, `/dev/${name}`, new Inode(fileTypes.device, 0o666));
  const texts = {
    '/etc/hosts': hosts,
    '/etc/hostname': `${hostname}\n`,
    '/etc/nsswitch.conf': 'hosts: files dns\n',
    '/etc/resolv.conf': `nameserver ${nameServer}\n`,
    '/etc/passwd': `user:x:${userId}:${userId}::${virtualPaths.home}:/bin/sh\n`,
    '/etc/group': `user:x:${userId}:\n`,
  };
  for (const [path, text] of Object.entries(texts)) installText(files, path, text);
  for (const [path, text] of Object.entries(listConstantFiles(hostname)))
    installText(files, path, `${text}\n`);
}

export function installText(files: FileSystem, path: string, text: string): void {
  install(files, path, files.createFile(0o644, Buffer.from(text)));
}

export function install(files: FileSystem, path: string, inode: Inode): void {
  makeDirectories(files, dirname(path)).set(toName(basename(path)), inode);
}

export function makeDirectories({ root }: FileSystem, path: string): Directory {
  return toName(path).split('/').filter(Boolean).reduce(makeDirectory, root);
}

function makeDirectory(parent: Directory, name: string): Directory {
  const existing = parent.get(name);
  if (existing instanceof Directory) return existing;
  const directory = new Directory(0o755);
  parent.set(name, directory);
  return directory;
}

/** Adds copies of what a real directory has, once the program looks into it. */
function importDirectory(files: FileSystem, directory: Directory, source: string): void {
  directory.importers.push(() => {
    for (const name of isReadable(source) ? readdirSync(source).sort() : []) {
      const path = join(source, name);
      const stats = isReadable(path) ? statSync(path, { throwIfNoEntry: false }) : undefined;
      if (stats?.isDirectory() === true)
        importDirectory(files, makeDirectory(directory, toName(name)), path);
      else if (stats?.isFile() === true)
        directory.set(
          toName(name),
          files.createFile((stats.mode & 0o777) | 0o600, { path, length: stats.size }),
        );
    }
  });
}

export function isReadable(path: string): boolean {
  try {
    accessSync(path, constants.R_OK);
    return true;
  } catch {
    return false;
  }
}
