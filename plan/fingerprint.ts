/*
 * Identifies the program under test by its content, so that the results of two programs are never combined.
 * A command is a function that dtest cannot read, so the program is what the system file names. The
 * fingerprint depends on no path, and is therefore the same in each checkout of one commit.
 */
import { hash } from 'node:crypto';
import { type Dirent, constants, readFileSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, extname, join, resolve } from 'node:path';
import { readTextFile } from '../core/host/text-file.ts';
import type { Plan } from '../core/run/run.ts';
import type { System } from '../core/system/system.ts';
import { listImportedFiles } from '../systems/custom/source-file.ts';
import { holdsDependencies } from '../worlds/local/files/project-entries.ts';

/** A script loads other files of its language. */
const scripts = /\.(?:[cm]?[jt]s|py|rb|php|pl|sh|exs?)$/;
/** Any other file that is not executable may be data or a log, which changes with each run. */
const otherCode = /\.(?:jar|dll|so|wasm|sql|proto|ya?ml)$/;
/** It bounds the search beside a script, which may lie in a home directory. */
const maxDirectories = 1000;

/** Returns undefined for a system without a file, which is bundled or was passed as a value. */
export function computeFingerprint(
  { file, launch }: System,
  { programSha256 = '' }: Pick<Plan, 'programSha256'>,
): string | undefined {
  if (file === undefined) return undefined;
  const words = listImportedFiles(file.path).flatMap(
    (path) => readTextFile(path).match(/[\w@./+-]+/g) ?? [],
  );
  const directories = new Set([dirname(file.path), launch.cwd ?? dirname(file.path)]);
  const named = [...directories]
    .flatMap((directory) => [...new Set(words)].map((word) => resolve(directory, word)))
    .filter(isCode);
  const files = new Set([
    ...named,
    ...named.filter((path) => scripts.test(path)).flatMap(listSiblings),
  ]);
  const hashes = [...files].map((path) => hash('sha256', readFileSync(path))).sort();
  return hash('sha256', [file.sha256, programSha256, ...hashes].join()).slice(0, 16);
}

function isCode(path: string): boolean {
  try {
    const { mode } = statSync(path);
    const isFile = (mode & constants.S_IFMT) === constants.S_IFREG;
    return (
      isFile && ((mode & constants.S_IXUSR) !== 0 || scripts.test(path) || otherCode.test(path))
    );
  } catch {
    return false;
  }
}

/** Lists the files with a script's extension in its directory and below, apart from dependencies. */
function listSiblings(script: string): string[] {
  const files: string[] = [];
  const directories = [dirname(script)];
  for (const [at, directory] of directories.entries()) {
    if (at === maxDirectories) break;
    for (const entry of readEntries(directory)) {
      const path = join(directory, entry.name);
      if (entry.name.startsWith('.')) continue;
      if (entry.isFile() && extname(path) === extname(script)) files.push(path);
      if (entry.isDirectory() && !holdsDependencies(path, entry.name) && !isResult(path))
        directories.push(path);
    }
  }
  return files;
}

/** A directory may belong to a container's user, or be removed meanwhile. */
function readEntries(directory: string): Dirent[] {
  try {
    return readdirSync(directory, { withFileTypes: true }).sort((a, b) =>
      a.name < b.name ? -1 : 1,
    );
  } catch {
    return [];
  }
}

function isResult(directory: string): boolean {
  return /^\d{4}-\d\d-\d\dT/.test(basename(directory));
}
