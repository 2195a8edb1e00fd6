// Which files of a node are its data. Runtimes and build tools never sync their caches, and a torn one
// would look like a bug of the program.
import type { PathKind } from '../disk/disk.ts';
import { virtualPaths } from './initial-files.ts';

/** Only tools write to these. */
const caches =
  /\/(?:__pycache__|node_modules|\.npm|\.cargo|\.gradle|\.m2|hsperfdata_user|node-compile-cache)\/|\.(?:class|so)\/$|^\/proc\//;
/** Tools write to these, but a program may keep its data there too. */
const buildDirectories = /\/(?:target|\.cache)\//;

/** `cwd` is the working directory of the system. */
export function classifyPath(path: string, cwd: string): PathKind {
  const terminated = `${path}/`;
  if (terminated.startsWith(`${cwd}/`)) {
    const inProject = terminated.slice(cwd.length);
    if (caches.test(inProject)) return 'cache';
    return buildDirectories.test(inProject) ? 'other' : 'data';
  }
  if (terminated.startsWith(`${virtualPaths.data}/`)) return 'data';
  if (terminated.startsWith('/dev/')) return 'memory';
  return caches.test(terminated) ? 'cache' : 'other';
}
