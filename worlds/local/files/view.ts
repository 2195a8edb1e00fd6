/*
 * Gives a cluster a throwaway view of the machine's files. The view is the root of a mount namespace, in
 * which each covered directory is the lower layer of an overlay. Writes go to the work directory, last
 * through restarts, and end with the cluster. The nodes share one view, as they would share the machine.
 *
 * The view of an isolated cluster covers every file system, and has no device and no Unix socket of the
 * machine. Any other view covers only the user's own files, and leaves the rest as it is.
 */
// cspell:ignore rbind lowerdir upperdir workdir userxattr devpts newinstance ptmxmode ptmx
import {
  type Stats,
  accessSync,
  constants,
  existsSync,
  lstatSync,
  readFileSync,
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
  /** An empty directory for the layers. */
  readonly stage: string;
  /** The directories that stay real. */
  readonly realDirectories: readonly string[];
  /** The real paths of the directories that must be covered. */
  readonly projects: readonly string[];
  readonly isIsolated: boolean;
}

const devices = ['null', 'zero', 'full', 'random', 'urandom', 'tty'];
/** A larger file that no overlay covers is read-only, because its copy would take too long. */
const maxCopiedBytes = 16_000_000;

/** Builds the view in the new mount namespace of a shell, and makes it the root. */
export async function buildView(shell: Shell, options: ViewOptions): Promise<void> {
  const { projects, isIsolated } = options;
  const view = new View(shell, listMountPoints(), isIsolated);
  await view.enterStage(options.stage);
  const temporary = isIsolated ? [tmpdir(), findTemporaryRoot()] : [];
  const places = [...projects, getHomeDirectory(), ...temporary]
    .filter(existsSync)
    .map((each) => realpathSync(each))
    .filter((each) => each !== '/')
    // A directory comes before those below it, which its overlay would hide.
    .sort();
  if (isIsolated) await view.coverMachine();
  else await view.coverOnly(places);
  for (const place of places) await view.makeWritable(place);
  for (const project of projects) view.assertCovers(project);
  const kernelDirectories = isIsolated ? [procPath(), sysPath('')] : [];
  for (const directory of [...kernelDirectories, ...options.realDirectories]) {
    const path = realpathSync(directory);
    await shell.run(`mkdir -p ${inView(path)} && ${bind(path)}`);
  }
  if (!isIsolated) await view.addSockets();
  await shell.run('cd root && pivot_root . . && umount --lazy . && cd /');
}

/** Quotes the place of a path in the view, relative to the stage. */
function inView(path: string): string {
  return shellQuote(join('root', path));
}

/** Returns the command that shows a path in the view as it really is. */
function bind(path: string): string {
  return `mount --rbind ${shellQuote(path)} ${inView(path)}`;
}

class View {
  readonly #shell: Shell;
  readonly #mountPoints: readonly string[];
  readonly #isIsolated: boolean;
  /** The directories that have a layer of their own. */
  readonly #covered = new Set<string>();
  /** The directories that can have no overlay. They stay empty in an isolated view, and real in another. */
  readonly #refused = new Set<string>();
  /** Only root may let an overlay rename a directory of its lower layer. */
  #overlayOption = 'userxattr';
  #layers = 0;

  constructor(shell: Shell, mountPoints: readonly string[], isIsolated: boolean) {
    this.#shell = shell;
    this.#mountPoints = mountPoints;
    this.#isIsolated = isIsolated;
  }

  /**
   * Finds a place for the layers. Some file systems cannot be the upper layer of an overlay, such as NFS and
   * the root of a container. An isolated view then uses memory, because a copy could not replace it.
   */
  async enterStage(stage: string): Promise<void> {
    const path = shellQuote(stage);
    await this.#shell.run(`cd ${path}`);
    if (!(await this.#chooseOverlayOption())) {
      if (!this.#isIsolated) throw new Error(`Linux refused an overlay that writes to ${stage}`);
      await this.#shell.run(`mount -t tmpfs dtest ${path} && cd ${path}`);
    }
    await this.#shell.run('mkdir -m 755 root');
  }

  async coverMachine(): Promise<void> {
    await this.#shell.run('mount --bind root root');
    await this.#cover('/');
    await this.#addDevices();
  }

  async coverOnly(places: readonly string[]): Promise<void> {
    await this.#shell.run('mount --rbind / root');
    for (const place of places) {
      if (this.#findLayer(place) !== undefined) continue;
      // If it is put together from its entries, they must not go to the real directory.
      const empty = this.#nameLayer();
      await this.#shell.run(`mkdir ${empty} && mount --bind ${empty} ${inView(place)}`);
      await this.#cover(place);
    }
  }

  assertCovers(path: string): void {
    const nearest = this.#findLayer(path) ?? '/';
    if (this.#refused.has(nearest)) throw new Error(`Linux refused an overlay of ${nearest}`);
  }

  /**
   * Without root, an overlay cannot change anything below a directory of another user, such as
   * `/var/tmp`. So the first directory on the way to a place that this user may change gets its own.
   */
  async makeWritable(place: string): Promise<void> {
    if (isRootUser()) return;
    let top = place;
    while (!this.#covered.has(top) && isOwn(top) && isOwn(dirname(top))) top = dirname(top);
    if (!this.#covered.has(top)) await this.#cover(top);
  }

  /** A Unix socket cannot be reached through an overlay, so each one is mounted by itself. */
  async addSockets(): Promise<void> {
    for (const path of listUnixSockets().filter((each) => this.#findLayer(each) !== undefined)) {
      const target = inView(path);
      await this.#attempt(`{ [ -e ${target} ] || : >${target}; } && ${bind(path)}`);
    }
  }

  /**
   * Adds a directory with the file systems below it. Without root, Linux refuses an overlay that would
   * uncover what such a file system hides. The directory is then put together from its entries.
   */
  async #cover(directory: string): Promise<void> {
    const below = this.#mountPoints.filter(
      (each) => each !== directory && containsPath(directory, each),
    );
    this.#covered.add(directory);
    if (await this.#overlay(shellQuote(directory), inView(directory))) {
      const nearest = below.filter(
        (each) => !below.some((other) => other !== each && containsPath(other, each)),
      );
      await this.#add(nearest);
    } else if (below.length > 0 && isReadable(directory)) {
      await this.#add(readdirSync(directory).map((name) => join(directory, name)));
    } else {
      this.#refused.add(directory);
      if (!this.#isIsolated) await this.#attempt(bind(directory));
    }
  }

  /** The devices of the machine include its disks. */
  async #addDevices(): Promise<void> {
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
        await this.#cover(path);
      } else if (found?.isFile() === true && found.size > maxCopiedBytes) {
        await this.#attempt(
          `: >${target} && mount --bind ${source} ${target} && { mount -o remount,bind,ro ${target} || umount ${target}; }`,
        );
      } else if (found?.isFile() === true || found?.isSymbolicLink() === true) {
        await this.#attempt(`cp -P --preserve=mode,timestamps ${source} ${target}`);
      }
    }
  }

  /** Tries an overlay of an empty directory, and returns whether any option works. */
  async #chooseOverlayOption(): Promise<boolean> {
    await this.#shell.run('mkdir -p trial/inner');
    const rename = 'mv --no-target-directory trial/inner trial/other && mkdir trial/inner';
    for (const option of isRootUser() ? ['redirect_dir=on', 'userxattr'] : ['userxattr']) {
      this.#overlayOption = option;
      // Root in a container may mount an overlay whose attributes it cannot write.
      if ((await this.#overlay('trial', 'trial')) && (await this.#attempt(rename))) return true;
    }
    return false;
  }

  /** Both paths are quoted. */
  #overlay(source: string, target: string): Promise<boolean> {
    const layer = this.#nameLayer();
    // The descriptor spares the escaping of commas and colons in a path.
    const layers = `lowerdir=${procPath('self/fd/3')},upperdir=${layer}/upper,workdir=${layer}/work`;
    return this.#attempt(
      `mkdir -p ${layer}/upper ${layer}/work && chmod --reference=${source} ${layer}/upper && ` +
        `{ chown --reference=${source} ${layer}/upper || true; } && ` +
        `mount -t overlay -o ${layers},${this.#overlayOption} dtest ${target} 3<${source}`,
    );
  }

  #nameLayer(): string {
    return `layer${String(this.#layers++)}`;
  }

  /** Returns the nearest covered directory that contains a path. */
  #findLayer(path: string): string | undefined {
    return [...this.#covered]
      .filter((each) => containsPath(each, path))
      .sort()
      .at(-1);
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

/** Lists the real paths of the sockets that programs of this machine have bound. */
function listUnixSockets(): readonly string[] {
  const table = readFileSync(procPath('self/net/unix'), 'utf8');
  const paths = new Set(table.match(/(?<=^(?:\S+ +){7})\/.*/gm));
  return [...paths]
    .filter((path) => statEntry(path)?.isSocket() === true)
    .map((path) => realpathSync(path));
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
