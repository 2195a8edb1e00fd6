import { existsSync, globSync, realpathSync, statSync } from 'node:fs';
import { basename, delimiter, dirname, join, resolve } from 'node:path';
import type { BindMount, Container } from '../core/system/container.ts';
import { containsPath } from '../core/host/contains-path.ts';
import { getGroupId, getHomeDirectory, getUserId } from '../core/host/platform.ts';
import { findProgram } from '../worlds/shared/find-program.ts';

/**
 * The host's programs, libraries and their configuration. `/usr/sbin` is missing because Docker must
 * be able to create its init process there.
 */
const systemPaths = [
  ...['/usr/bin', '/usr/lib', '/usr/lib64', '/usr/libexec', '/usr/local', '/usr/share', '/opt'],
  ...['/etc/alternatives', '/etc/ld.so.cache', '/etc/ssl/certs', '/etc/passwd', '/etc/group'],
];

/**
 * Describes a container that runs a program of this machine, as the current user. It sees the system
 * directories, the program's installation and the project at their usual paths, all read-only.
 */
export function createHostContainer(
  image: string,
  [program = '', ...args]: readonly string[],
  { directory, searchPath }: { readonly directory: string; readonly searchPath: string },
): Container {
  const executable = requireProgram(program, directory, searchPath);
  const wanted = [
    ...systemPaths,
    // A distribution's JDK links to its configuration there.
    ...globSync('/etc/java*'),
    directory,
    ...listAncestors(directory).map((ancestor) => join(ancestor, 'node_modules')),
    findInstallation(executable),
    findInstallation(realpathSync(executable)),
    // A script that the program runs may be outside the project.
    ...args.filter((arg) => arg.includes('/') && isFile(resolve(directory, arg))),
  ].map((path) => resolve(directory, path));
  const paths = [...new Set(wanted)].filter((path) => path !== '/' && existsSync(path));
  const roots = paths.filter(
    (path) => !paths.some((other) => other !== path && containsPath(other, path)),
  );
  // A link inside a mounted directory resolves only if its target is mounted too.
  const linkTargets = paths
    .map((path) => realpathSync(path))
    .filter((path) => !roots.some((root) => containsPath(root, path)));
  return {
    image,
    cwd: directory,
    user: `${getUserId()}:${getGroupId()}`,
    environment: { PATH: searchPath, HOME: '/tmp' },
    mounts: [...new Set([...roots, ...linkTargets])].map(toReadOnlyMount),
  };
}

function requireProgram(program: string, directory: string, searchPath: string): string {
  const directories = program.includes('/') ? [''] : searchPath.split(delimiter);
  const found = findProgram(
    program,
    directories.map((each) => resolve(directory, each)),
  );
  if (found !== undefined) return found;
  throw new Error(
    `Expected the program "${program}" on this machine, to mount it into the containers, but found none. ` +
      'Install it, or give the system an `image`.',
  );
}

/** Returns the prefix of `PREFIX/bin/program`, such as a conda environment, or else the program. */
function findInstallation(executable: string): string {
  const prefix = dirname(dirname(executable));
  const isInstallation =
    /^s?bin$/.test(basename(dirname(executable))) &&
    existsSync(join(prefix, 'lib')) &&
    !['/', '/usr', getHomeDirectory()].includes(prefix);
  return isInstallation ? prefix : executable;
}

function listAncestors(path: string): readonly string[] {
  return path === dirname(path) ? [] : [path, ...listAncestors(dirname(path))];
}

function isFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile();
}

function toReadOnlyMount(path: string): BindMount {
  const mount = { kind: 'bind', source: path, target: path } as const;
  return { ...mount, readOnly: true, options: [], containsProject: false };
}
