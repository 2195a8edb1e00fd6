/* Asks Git which files a CI runner will get. */
import { existsSync } from 'node:fs';
import { appendFile, readFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { execa } from 'execa';
import { UsageError } from '../../../core/failure.ts';

/** GitHub reads workflows only at the root of a repository. */
export function findRepository(directory: string): string | undefined {
  if (existsSync(join(directory, '.git'))) return directory;
  return dirname(directory) === directory ? undefined : findRepository(dirname(directory));
}

/** Whether `git add` would leave out a file. Outside a repository, nothing is ignored. */
export async function isIgnored(path: string, root: string): Promise<boolean> {
  const { failed } = await execa('git', ['check-ignore', '--quiet', '--', path], {
    cwd: root,
    reject: false,
  });
  return !failed;
}

/** Makes sure that Git will commit a file. Resolves with the file that it has changed, if any. */
export async function exemptFromIgnoring(path: string, root: string): Promise<readonly string[]> {
  if (!(await isIgnored(path, root))) return [];
  if (dirname(path) !== root && (await isIgnored(dirname(path), root))) {
    throw new UsageError(
      `expected Git to commit ${path}, which the workflow installs, but it ignores that directory; change .gitignore, or install dtest from another directory`,
    );
  }
  // The nearest file takes precedence over all other rules.
  return [await appendRule(dirname(path), `!/${basename(path)}`)];
}

/** The project may have source in `store/`, which Git must not ignore. */
export async function chooseStore(directory: string): Promise<string> {
  const { stdout, failed } = await execa('git', ['ls-files', 'store'], {
    cwd: directory,
    reject: false,
  });
  return failed || stdout === '' ? 'store' : 'dtest-store';
}

/** Resolves with the file that it has changed, if any. */
export async function ignoreStore(directory: string, store: string): Promise<readonly string[]> {
  const lines = (await readRules(directory)).split('\n');
  if (lines.some((line) => line.trim().replaceAll('/', '') === store)) return [];
  return [await appendRule(directory, `/${store}/`)];
}

async function readRules(directory: string): Promise<string> {
  const path = join(directory, '.gitignore');
  return existsSync(path) ? readFile(path, 'utf8') : '';
}

async function appendRule(directory: string, rule: string): Promise<string> {
  const path = join(directory, '.gitignore');
  const text = await readRules(directory);
  await appendFile(path, `${text === '' || text.endsWith('\n') ? '' : '\n'}${rule}\n`);
  return path;
}
