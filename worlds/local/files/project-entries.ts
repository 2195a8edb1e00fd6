/* Chooses which files of a project are copied for its nodes. The rest is too costly, and is only referred to. */
// cspell:ignore pyvenv
import { type Stats, accessSync, constants, existsSync, lstatSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { containsPath } from '../../../core/host/contains-path.ts';
import { workDirectoryPrefix } from '../work-directory.ts';
import type { FileLayout } from './layout.ts';

export interface ProjectEntry {
  readonly path: string;
  readonly stats: Stats;
  /** If false, a view shows the entry through an overlay, and a copy without a view links to it. */
  readonly isCopied: boolean;
}

interface Size {
  readonly entries: number;
  readonly bytes: number;
}

/** A view can protect the rest, so this only bounds the time of a start, to a few seconds. */
const maxWithView: Size = { entries: 20_000, bytes: 500_000_000 };
const maxWithoutView: Size = { entries: 200_000, bytes: 2_000_000_000 };
/** A directory that is this small may only be named like one of dependencies. */
const maxOfDependencies: Size = { entries: 300, bytes: 10_000_000 };
const dependencyDirectories =
  /^(?:node_modules|vendor|third_party|target|_deps|CMakeFiles|\.gradle|\.git)$/;
const resultDirectory = /^\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d\.\d{3}/;

/** Whether a directory has the dependencies or the build cache of a project, and so no data. */
export function holdsDependencies(path: string, name: string): boolean {
  return dependencyDirectories.test(name) || existsSync(join(path, 'pyvenv.cfg'));
}

/** Lists the project's entries, each directory before its content. Throws if too much must be copied. */
export function listProjectEntries(layout: FileLayout): readonly ProjectEntry[] {
  const { project, cwd, workDir, hasView, copies } = layout;
  // Several copies would share what is not copied.
  const mayRefer = hasView && copies.length === 1;
  const max = mayRefer ? maxWithView : maxWithoutView;
  const selection = new Selection();
  const addLevel = (directory: string): void => {
    for (const entry of listEntries(directory)) {
      const { path, stats } = entry;
      if (path === workDir) continue;
      if (stats.isDirectory() && [cwd, workDir].some((each) => containsPath(path, each))) {
        selection.addAlone(entry);
        addLevel(path);
      } else if (hasView && stats.isDirectory() && !containsPath(cwd, path)) {
        selection.addAlone({ ...entry, isCopied: false });
      } else if (!selection.addWhole(entry, max)) {
        if (!mayRefer) throw new Error(describeExcess(project, path, max));
        selection.addAlone({ ...entry, isCopied: false });
      }
    }
  };
  addLevel(project);
  return selection.entries;
}

class Selection {
  readonly entries: ProjectEntry[] = [];
  #bytes = 0;

  /** Adds an entry without its content. */
  addAlone(entry: ProjectEntry): void {
    this.entries.push(entry);
    if (entry.isCopied && entry.stats.isFile()) this.#bytes += entry.stats.size;
  }

  /** Adds an entry with its content. Adds nothing and returns false if the total would exceed `max`. */
  addWhole(entry: ProjectEntry, max: Size): boolean {
    const before = this.#measure();
    if (this.#add(entry, max)) return true;
    this.#truncate(before);
    return false;
  }

  #add(entry: ProjectEntry, max: Size, isInDependencies = false): boolean {
    const { path, stats, isCopied } = entry;
    const hasContent = isCopied && stats.isDirectory();
    if (hasContent && !isInDependencies && holdsDependencies(path, basename(path))) {
      this.#addDependencies(entry);
      return true;
    }
    this.addAlone(entry);
    if (this.entries.length > max.entries || this.#bytes > max.bytes) return false;
    return !hasContent || listEntries(path).every((each) => this.#add(each, max, isInDependencies));
  }

  #addDependencies(entry: ProjectEntry): void {
    const before = this.#measure();
    const max = {
      entries: before.entries + maxOfDependencies.entries,
      bytes: before.bytes + maxOfDependencies.bytes,
    };
    if (this.#add(entry, max, true)) return;
    this.#truncate(before);
    this.addAlone({ ...entry, isCopied: false });
  }

  #measure(): Size {
    return { entries: this.entries.length, bytes: this.#bytes };
  }

  #truncate({ entries, bytes }: Size): void {
    this.entries.length = entries;
    this.#bytes = bytes;
  }
}

/**
 * Leaves out the results and the work directories of dtest, what vanishes meanwhile, and sockets. A program
 * removes its old socket before it listens, and could not remove a mount point.
 */
function listEntries(directory: string): readonly ProjectEntry[] {
  return listNames(directory)
    .filter((name) => !name.startsWith(workDirectoryPrefix) && !resultDirectory.test(name))
    .flatMap((name) => {
      const path = join(directory, name);
      const stats = lstatSync(path, { throwIfNoEntry: false });
      if (stats === undefined || stats.isSocket()) return [];
      return [{ path, stats, isCopied: canCopy(path, stats) }];
    });
}

function listNames(directory: string): readonly string[] {
  try {
    return readdirSync(directory);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw error;
  }
}

function canCopy(path: string, stats: Stats): boolean {
  if (!stats.isFile() && !stats.isDirectory()) return stats.isSymbolicLink();
  try {
    accessSync(path, stats.isFile() ? constants.R_OK : constants.R_OK | constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

function describeExcess(project: string, path: string, { entries, bytes }: Size): string {
  return (
    `expected at most ${bytes / 1e9} GB and ${entries.toLocaleString('en')} files in ${project}, apart from dependencies, ` +
    `because the nodes run in a copy of it, but reached that in ${path}; ` +
    'move large data out of the project, or use --world docker'
  );
}
