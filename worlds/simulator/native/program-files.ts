// What a seed depends on besides its plan: programs, libraries, the project's files, the directories that are listed, and the processor.
import { hash } from 'node:crypto';
import { readFileSync, realpathSync, statSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { type Json, type JsonObject, isObject } from '../../../core/json.ts';
import { isReadable, virtualPaths } from '../linux/files/initial-files.ts';
import type { RegularFile } from '../linux/files/inodes.ts';
import { readProcessorFeatures } from '../linux/processor.ts';

/** These can have thousands of files, which are therefore among the `otherFiles`. */
const packageDirectories = /\/(?:node_modules|site-packages|__pycache__)\//;
const maxHashedBytes = 2 ** 30;
const maxNamedFiles = 3;
/** The hash of one of the `otherFiles` only has to notice a change. */
const shortHashLength = 12;
const maxOtherFiles = 5000;

/** Collects the real files from which the programs of a run get their code, and the others that they read. */
export class ProgramFiles {
  /** The real path of the programs' working directory. */
  readonly cwd: string;
  readonly #paths = new Set<string>();
  /** In the order of their first use. */
  readonly #otherPaths = new Set<string>();
  /** The hash of the names in each listed directory. */
  readonly #listings = new Map<string, string>();
  #hasCode = false;
  #hasRaceDetector = false;

  constructor(cwd = '.') {
    this.cwd = realpathSync(cwd);
  }

  addCode(file: RegularFile, { hasRaceDetector }: { readonly hasRaceDetector: boolean }): void {
    const path = file.content.getOriginalPath();
    this.#hasCode = true;
    this.#hasRaceDetector ||= hasRaceDetector;
    // The plan has the hash of a program that dtest has built.
    if (path !== undefined && file.getPath() !== virtualPaths.program) this.#paths.add(path);
  }

  /** An opened file counts as code if it may be a script or a class of the project. */
  addOpened({ content }: RegularFile): void {
    const path = content.getOriginalPath();
    if (path === undefined) return;
    if (path.endsWith('.jar') || (this.#isInProject(path) && !packageDirectories.test(path)))
      this.#paths.add(path);
    else if (this.#otherPaths.size < maxOtherFiles) this.#otherPaths.add(path);
  }

  /** Python lists the directory of its script, so a file that nothing reads can change its run. */
  addListing(directory: string, names: readonly string[]): void {
    if (this.#listings.has(directory) || this.#listings.size >= maxOtherFiles) return;
    this.#listings.set(directory, hash('sha256', names.join('/')).slice(0, shortHashLength));
  }

  toFacts(): Record<string, Json> {
    if (!this.#hasCode) return {};
    const entries = [...this.#paths]
      .sort()
      .map((path) => [this.#name(path), hashFile(path)] as const);
    const others = [...this.#otherPaths.difference(this.#paths)].map(
      (path) => [this.#name(path), hashFile(path)?.slice(0, shortHashLength) ?? null] as const,
    );
    const listings = [...this.#listings].map(
      ([path, sha256]) => [path === this.cwd ? '.' : this.#name(path), sha256] as const,
    );
    return {
      programFiles: Object.fromEntries(entries),
      otherFiles: Object.fromEntries(others),
      listedDirectories: Object.fromEntries(listings),
      processorFeatures: readProcessorFeatures(),
      ...(this.#hasRaceDetector && { hasRaceDetector: true }),
    };
  }

  #name(path: string): string {
    return this.#isInProject(path) ? relative(this.cwd, path) : path;
  }

  #isInProject(path: string): boolean {
    return path.startsWith(`${this.cwd}/`);
  }
}

/** Names the first few files that differ from the facts of a saved run. */
export function listChangedFiles({ programFiles, otherFiles }: JsonObject, cwd = '.'): string[] {
  const hasChanged = (path: string, saved: Json | undefined): boolean => {
    const now = hashFile(resolve(cwd, path));
    return typeof saved === 'string' ? now?.startsWith(saved) !== true : now !== saved;
  };
  return [programFiles, otherFiles]
    .flatMap((files) => (isObject(files) ? Object.entries(files) : []))
    .filter(([path, sha256]) => hasChanged(path, sha256))
    .slice(0, maxNamedFiles)
    .map(([path]) => path);
}

export function hasProcessorChanged({ processorFeatures }: JsonObject): boolean {
  return processorFeatures !== undefined && processorFeatures !== readProcessorFeatures();
}

const hashes = new Map<string, string>();

function hashFile(path: string): string | null {
  const stats = isReadable(path) ? statSync(path) : undefined;
  if (stats?.isFile() !== true || stats.size > maxHashedBytes) return null;
  const key = [path, stats.size, stats.ctimeMs].join();
  // The files of /proc have no size, and reading one may block.
  const sha256 = hashes.get(key) ?? hash('sha256', stats.size === 0 ? '' : readFileSync(path));
  hashes.set(key, sha256);
  return sha256;
}
