// What a seed depends on besides its plan: programs, libraries, the project's files, and the processor.
import { hash } from 'node:crypto';
import { readFileSync, realpathSync, statSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import type { Json, JsonObject } from '../../../core/json.ts';
import { isReadable, virtualPaths } from '../linux/files/initial-files.ts';
import type { RegularFile } from '../linux/files/inodes.ts';
import { readProcessorFeatures } from '../linux/processor.ts';

/** These can have thousands of files. */
const packageDirectories = /\/(?:node_modules|site-packages|__pycache__)\//;
const maxHashedBytes = 2 ** 30;
const maxNamedFiles = 3;

/** Collects the real files from which the programs of a run get their code. */
export class ProgramFiles {
  readonly #cwd: string;
  readonly #paths = new Set<string>();
  #hasCode = false;

  constructor(cwd = '.') {
    this.#cwd = realpathSync(cwd);
  }

  addCode(file: RegularFile): void {
    const path = file.content.getOriginalPath();
    this.#hasCode = true;
    // The plan has the hash of a program that dtest has built.
    if (path !== undefined && file.getPath() !== virtualPaths.program) this.#paths.add(path);
  }

  /** An opened file counts if it may be a script or a class of the project. */
  addOpened({ content }: RegularFile): void {
    const path = content.getOriginalPath() ?? '';
    if (path.endsWith('.jar') || (this.#isInProject(path) && !packageDirectories.test(path)))
      this.#paths.add(path);
  }

  toFacts(): Record<string, Json> {
    if (!this.#hasCode) return {};
    const entries = [...this.#paths]
      .sort()
      .map(
        (path) =>
          [this.#isInProject(path) ? relative(this.#cwd, path) : path, hashFile(path)] as const,
      );
    return {
      programFiles: Object.fromEntries(entries),
      processorFeatures: readProcessorFeatures(),
    };
  }

  #isInProject(path: string): boolean {
    return path.startsWith(`${this.#cwd}/`);
  }
}

/** Names the first few files that differ from the facts of a saved run. */
export function listChangedFiles({ programFiles }: JsonObject, cwd = '.'): string[] {
  return Object.entries(typeof programFiles === 'object' ? (programFiles ?? {}) : {})
    .filter(([path, sha256]) => hashFile(resolve(cwd, path)) !== sha256)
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
