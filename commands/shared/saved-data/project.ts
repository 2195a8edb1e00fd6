import { existsSync, realpathSync } from 'node:fs';
import { isAbsolute, join, relative, sep } from 'node:path';
import { execaSync } from 'execa';
import { containsPath } from '../../../core/host/contains-path.ts';
import { findProjectRoot, listAncestors } from '../../../core/host/project-root.ts';
import { addPublicTexts } from '../../../core/secrets/mask.ts';
import { askHost } from '../../../core/host/host-exchange.ts';
import { isFile } from '../../../results/kinds.ts';

/** The project of the working directory. */
export function getCurrentProject(): string {
  return findProjectRoot(process.cwd()) ?? process.cwd();
}

/**
 * Lists the real paths of the existing files that a saved path may mean, best match first. A
 * run may not say where its project began, so every suffix of the path is tried.
 */
export function listMatchingFiles(path: string, project: string): readonly string[] {
  const directories = listAncestors(process.cwd()).filter((each) => containsPath(project, each));
  const segments = path.split(sep).filter((segment) => segment !== '' && segment !== '..');
  const suffixes = segments.map((_, index) => segments.slice(index).join(sep));
  return [path, ...suffixes]
    .flatMap((each) => (isAbsolute(each) ? [] : directories.map((start) => join(start, each))))
    .filter(isFile)
    .map((file) => realpathSync(file));
}

/** Whether Git tracks a file; undefined if the project is no repository, or Git cannot read it. */
export function isTracked(file: string, project: string): boolean | undefined {
  const listed = askGit(project, [
    'ls-files',
    '--recurse-submodules',
    '--',
    relative(project, file),
  ]);
  return listed === undefined ? undefined : listed !== '';
}

/** Returns the fact that names the commit of the current project, if it has one. */
export function describeCommit(): { readonly commit?: string } {
  const commit = askGit(getCurrentProject(), ['rev-parse', '--verify', '--quiet', 'HEAD']);
  if (commit === undefined) return {};
  // In CI, a variable has it too.
  addPublicTexts([commit]);
  return { commit };
}

/** A reader needs only a few to know what was being worked on. */
const maxEditedFiles = 20;

/** Returns the fact that lists the tracked files which differ from that commit, if any do. */
export function describeEdits(): { readonly uncommitted?: string[] } {
  const command = ['--no-optional-locks', 'status', '--porcelain', '-z', '--no-renames', '-uno'];
  const entries = askGit(getCurrentProject(), command)?.split('\0').filter(Boolean) ?? [];
  // Each entry begins with two letters for its state, and a space.
  const uncommitted = entries.slice(0, maxEditedFiles).map((entry) => entry.slice(3));
  return uncommitted.length === 0 ? {} : { uncommitted };
}

function askGit(project: string, command: readonly string[]): string | undefined {
  if (!existsSync(join(project, '.git'))) return undefined;
  return askHost(['git', project, ...command], () => runGit(project, command)) ?? undefined;
}

function runGit(project: string, command: readonly string[]): string | null {
  // A repository's configuration can name programs to run, for watching files and for fetching.
  const options = ['-c', 'core.fsmonitor=false', '--literal-pathspecs'];
  const env = { GIT_ALLOW_PROTOCOL: '' };
  const { failed, stdout } = execaSync('git', [...options, ...command], {
    cwd: project,
    env,
    timeout: 30_000,
    reject: false,
  });
  return failed ? null : stdout;
}
