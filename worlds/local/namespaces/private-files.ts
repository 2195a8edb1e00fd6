/*
 * Gives a cluster a throwaway view of the machine's files. The view is the root of a mount namespace, in
 * which each file system is the lower layer of an overlay. Writes go to memory, last through restarts, and
 * end with the namespace. A Unix socket cannot be reached through an overlay. Only the directories of the
 * nodes are the real ones. The nodes share one view, as they would share the machine.
 */
// cspell:ignore rbind lowerdir upperdir workdir userxattr devpts newinstance ptmxmode ptmx
import {
  type Stats,
  accessSync,
  constants,
  existsSync,
  lstatSync,
  readdirSync,
  realpathSync,
  statSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { containsPath } from '../../../core/host/contains-path.ts';
import {
  getGroupId,
  getHomeDirectory,
  getUserId,
  isRootUser,
  procPath,
  sysPath,
} from '../../../core/host/platform.ts';
import { shellQuote } from '../../../core/host/shell-quote.ts';
import { ScriptFailure, type Shell } from '../../links/shell.ts';
import { hasVolume } from '../storage/volume.ts';
import { findTemporaryRoot } from '../temporary-root.ts';
import { listMountPoints } from '../mount-points.ts';

export interface ViewOptions {
  /** An empty directory, over which the namespace mounts the layers. */
  readonly stage: string;
  /** The directories that stay real. */
  readonly realDirectories: readonly string[];
  /** Where the nodes start. It must be in the view. */
  readonly project: string;
}

const devices = ['null', 'zero', 'full', 'random', 'urandom', 'tty'];
/** A larger file that no overlay covers is read-only, because its copy would take too much memory. */
const maxCopiedBytes = 16_000_000;

/** Builds the view in the new mount namespace of a shell, and makes it the root. */
export async function buildPrivateView(shell: Shell, options: ViewOptions): Promise<void> {
  const stage = shellQuote(options.stage);
  await shell.run(
    `mount -t tmpfs dtest ${stage} && cd ${stage} && mkdir -m 755 root && mount --bind root root`,
  );
  const view = new View(shell, listMountPoints());
  await view.cover('/');
  await view.addDevices();
  const project = realpathSync(options.project);
  const places = [project, getHomeDirectory(), tmpdir(), findTemporaryRoot()].filter(existsSync);
  // A directory comes before those below it, which its overlay would hide.
  for (const place of places.map((each) => realpathSync(each)).sort())
    await view.makeWritable(place);
  view.assertIncludes(project);
  for (const directory of [procPath(), sysPath(''), ...options.realDirectories]) {
    const path = realpathSync(directory);
    await shell.run(
      `mkdir -p ${inView(path)} && mount --rbind ${shellQuote(path)} ${inView(path)}`,
    );
  }
  await shell.run('cd root && pivot_root . . && umount --lazy . && cd /');
}

/** Quotes the place of a path in the view, relative to the stage. */
function inView(path: string): string {
  return shellQuote(join('root', path));
}

class View {
  readonly #shell: Shell;
  readonly #mountPoints: readonly string[];
  /** The directories that have a layer of their own. */
  readonly #covered = new Set<string>();
  /** The directories that stay empty. */
  readonly #omitted = new Set<string>();

  constructor(shell: Shell, mountPoints: readonly string[]) {
    this.#shell = shell;
    this.#mountPoints = mountPoints;
  }

  /**
   * Adds a directory with the file systems below it. Without root, Linux refuses an overlay that would
   * uncover what such a file system hides. The directory is then put together from its entries. One that
   * can have no overlay for another reason stays empty.
   */
  async cover(directory: string): Promise<void> {
    const below = this.#mountPoints.filter(
      (each) => each !== directory && containsPath(directory, each),
    );
    this.#covered.add(directory);
    if (await this.#overlay(directory)) {
      const nearest = below.filter(
        (each) => !below.some((other) => other !== each && containsPath(other, each)),
      );
      await this.#add(nearest);
    } else if (below.length > 0 && isReadable(directory)) {
      await this.#add(readdirSync(directory).map((name) => join(directory, name)));
    } else {
      this.#omitted.add(directory);
    }
  }

  assertIncludes(path: string): void {
    const layers = [...this.#covered].filter((each) => containsPath(each, path)).sort();
    const nearest = layers.at(-1) ?? '/';
    if (this.#omitted.has(nearest)) throw new Error(`Linux refused an overlay of ${nearest}`);
  }

  /**
   * Without root, an overlay cannot change anything below a directory of another user, such as
   * `/var/tmp`. So the first directory on the way to a place that this user may change gets its own.
   */
  async makeWritable(place: string): Promise<void> {
    if (isRootUser()) return;
    let top = place;
    while (!this.#covered.has(top) && isOwn(top) && isOwn(dirname(top))) top = dirname(top);
    if (!this.#covered.has(top)) await this.cover(top);
  }

  /** The devices of the machine include its disks. */
  async addDevices(): Promise<void> {
    await this.#shell.run(`(
      set -e
      mkdir -p root/dev
      mount -t tmpfs -o mode=755 dtest root/dev
      for name in ${devices.join(' ')}; do : >root/dev/$name; mount --bind /dev/$name root/dev/$name; done
      cd root/dev
      mkdir -m 1777 shm pts
      mount -t devpts -o newinstance,ptmxmode=666 dtest pts
      ln -s pts/ptmx ptmx
      cp -P /dev/fd /dev/stdin /dev/stdout /dev/stderr .
    ) || false`);
  }

  async #add(paths: readonly string[]): Promise<void> {
    for (const path of paths.filter((each) => !isSpecial(each))) {
      const found = statEntry(path);
      const [source, target] = [shellQuote(path), inView(path)];
      if (found?.isDirectory() === true) {
        await this.#attempt(`mkdir -p ${target} && chmod --reference=${source} ${target}`);
        await this.cover(path);
      } else if (found?.isFile() === true && found.size > maxCopiedBytes) {
        await this.#attempt(
          `: >${target} && mount --bind ${source} ${target} && { mount -o remount,bind,ro ${target} || umount ${target}; }`,
        );
      } else if (found?.isFile() === true || found?.isSymbolicLink() === true) {
        await this.#attempt(`cp -P --preserve=mode,timestamps ${source} ${target}`);
      }
    }
  }

  #overlay(directory: string): Promise<boolean> {
    const layer = `layer${String(this.#covered.size)}`;
    const source = shellQuote(directory);
    // The descriptor spares the escaping of commas and colons in a path.
    const layers = `lowerdir=${procPath('self/fd/3')},upperdir=${layer}/upper,workdir=${layer}/work,userxattr`;
    return this.#attempt(
      `mkdir -p ${layer}/upper ${layer}/work && chmod --reference=${source} ${layer}/upper && ` +
        `{ chown --reference=${source} ${layer}/upper || true; } && ` +
        `mount -t overlay -o ${layers} dtest ${inView(directory)} 3<${source}`,
    );
  }

  /** What fails is missing from the view, which is safe. */
  async #attempt(script: string): Promise<boolean> {
    try {
      await this.#shell.run(script);
      return true;
    } catch (error) {
      if (error instanceof ScriptFailure) return false;
      throw error;
    }
  }
}

/** The volume of a node, also of another run, cannot lose its power while an overlay holds it. */
function isSpecial(path: string): boolean {
  return (
    [procPath(), sysPath(''), '/dev'].some((each) => containsPath(resolve(each), path)) ||
    hasVolume(dirname(path))
  );
}

function isOwn(path: string): boolean {
  const { uid, gid } = statSync(path);
  return uid === getUserId() && gid === getGroupId();
}

function statEntry(path: string): Stats | undefined {
  try {
    return lstatSync(path);
  } catch {
    return undefined;
  }
}

function isReadable(path: string): boolean {
  try {
    accessSync(path, constants.R_OK);
    return true;
  } catch {
    return false;
  }
}
