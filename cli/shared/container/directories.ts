// The directories that the container shares with the Mac. Each has the same path in both, so that every
// path in the output opens on the Mac.
import { existsSync, mkdirSync, realpathSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { installation } from '../../../core/host/package-root.ts';
import { findProjectRoot, listAncestors } from '../../../core/host/project-root.ts';
import { containsPath } from '../../../core/host/contains-path.ts';
import { getCacheDirectory } from '../../../core/host/platform.ts';
import type { System } from '../../../core/system/system.ts';
import type { SharedDirectory } from '../../../docker/command-container.ts';

/** Lists dtest itself, its cache, the projects of the systems, and the places of further paths that a command reads or writes. */
export function listSharedDirectories(
  systems: readonly System[],
  paths: readonly string[],
): SharedDirectory[] {
  mkdirSync(getCacheDirectory(), { recursive: true });
  const ofSystems = systems.flatMap(({ file, launch }) =>
    [file?.path ?? [], launch.cwd ?? []].flat(),
  );
  const places = [process.cwd(), ...ofSystems].map(findDirectory);
  return shareDirectories([
    installation,
    getCacheDirectory(),
    ...places.map((place) => findProjectRoot(place) ?? place),
    // Node.js looks for packages in every ancestor, also outside the project.
    ...[installation, ...places]
      .flatMap(listAncestors)
      .map((each) => join(each, 'node_modules'))
      .filter(existsSync),
    ...paths.map(findDirectory),
  ]);
}

/** Returns the path itself if it is a directory, and otherwise its nearest ancestor that exists. */
function findDirectory(path: string): string {
  const isDirectory = (each: string): boolean => existsSync(each) && statSync(each).isDirectory();
  return listAncestors(resolve(path)).find(isDirectory) ?? '/';
}

/**
 * Returns the fewest mounts that show existing directories. One behind a link, such as /tmp on macOS,
 * appears under both of its paths, because dtest and Node.js resolve some paths and not others.
 */
export function shareDirectories(directories: readonly string[]): SharedDirectory[] {
  const targets = [...new Set(directories.flatMap((each) => [each, realpathSync(each)]))].filter(
    // A path such as /dev/stdout works in the container as it is.
    (target) => target !== '/' && !containsPath('/dev', target),
  );
  return targets
    .filter((target) => !targets.some((other) => other !== target && containsPath(other, target)))
    .map((target) => ({ source: realpathSync(target), target }));
}
