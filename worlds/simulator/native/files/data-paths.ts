// Which files of a node are its data. Runtimes and build tools never sync their caches, and a torn one
// would look like a bug of the program.
import type { PathKind } from '../../linux/disk/disk.ts';
import { virtualPaths } from '../../linux/files/initial-files.ts';

const caches =
  /\/(?:__pycache__|node_modules|target|\.cache|\.npm|\.cargo|\.gradle|\.m2|hsperfdata_user|node-compile-cache)\/|\.(?:class|so)\/$|^\/(?:dev|proc)\//;

/** `cwd` is the working directory of the system. */
export function classifyPath(path: string, cwd: string): PathKind {
  const project = `${cwd}/`;
  const terminated = `${path}/`;
  if (terminated.startsWith(project))
    return caches.test(terminated.slice(project.length - 1)) ? 'cache' : 'data';
  if (terminated.startsWith(`${virtualPaths.data}/`)) return 'data';
  return caches.test(terminated) ? 'cache' : 'other';
}
