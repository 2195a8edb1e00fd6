import { stat } from 'node:fs/promises';
import { UsageError, messageOf } from '../../../core/failure.ts';
import { openFile } from '../../../core/host/open-file.ts';
import { type FileContent, removeNamedFile, writeNamedFile } from '../../../core/host/files.ts';

/** How each kind of report begins, by its flag. Other files of its format, such as a `pom.xml`, must not match. */
const signatures = {
  junit: /^<\?xml[^>]*>\s*<testsuite/u,
  markdown: /^## \p{Extended_Pictographic}/u,
  html: /^<!doctype html>\n<html lang="en">\n<head>\n<meta charset="utf-8">\n<meta http-equiv=/u,
} as const;
const signatureBytes = 200;

type ReportKind = keyof typeof signatures;

const reportKinds = Object.keys(signatures) as ReportKind[];

/** The paths of the requested reports. */
export type ReportFiles = { readonly [Kind in ReportKind]?: string | undefined };

/** The shell may have connected such a stream to a regular file, which is then meant to get the report. */
const streamPath = /^\/dev\/(stdout|stderr|fd\/\d+)$/;

/** Throws `UsageError` before the work starts if an output path is empty, a directory, or a file with other content. */
export async function validateOutputPaths(files: ReportFiles): Promise<void> {
  for (const flag of reportKinds) {
    const path = files[flag];
    if (path === undefined) continue;
    if (path.trim() === '') throw new UsageError(`expected --${flag} to name a file, got nothing`);
    const found = await stat(path).catch(() => null);
    if (found?.isDirectory() === true)
      throw new UsageError(`expected --${flag} to name a file, got the directory ${path}`);
    if (found?.isFile() !== true || found.size === 0 || streamPath.test(path)) continue;
    if (await isReplaceable(path, signatures[flag])) continue;
    throw new UsageError(
      `expected --${flag} to name a new file or an earlier report, got ${path}, whose content would be lost; choose another path, or remove the file`,
    );
  }
}

/** Finds the paths of reports in a command line that may be too wrong to be parsed. */
export function findReportFiles(argv: readonly string[]): ReportFiles {
  const files: Record<string, string> = {};
  for (const [at, word] of argv.entries()) {
    if (word === '--') break;
    const kind = reportKinds.find((each) => word.split('=')[0] === `--${each}`);
    if (kind === undefined) continue;
    const path = word.includes('=') ? word.slice(word.indexOf('=') + 1) : argv[at + 1];
    if (path !== undefined && !path.startsWith('-')) files[kind] = path;
  }
  return files;
}

/**
 * Selects the paths that hold a report or nothing. Any other file may be an input, as in `dtest
 * check --junit history.edn`, and a device or a pipe must receive only one report.
 */
export async function selectReplaceable(files: ReportFiles): Promise<ReportFiles> {
  const selected: Record<string, string> = {};
  for (const kind of reportKinds) {
    const path = files[kind];
    if (path === undefined || streamPath.test(path)) continue;
    if (await isReplaceable(path, signatures[kind])) selected[kind] = path;
  }
  return selected;
}

async function isReplaceable(path: string, signature: RegExp): Promise<boolean> {
  const found = await stat(path).catch(() => null);
  if (found === null) return true;
  if (!found.isFile()) return false;
  await using file = await openFile(path).catch(() => null);
  const start = await file?.read(Buffer.alloc(signatureBytes));
  return signature.test(start?.buffer.toString() ?? '');
}

/**
 * Renders and writes the files that have a path. Returns the write errors instead of throwing, so
 * that the verdict is still printed.
 */
export async function writeFiles(
  files: readonly (readonly [string | undefined, () => FileContent | Promise<FileContent>])[],
): Promise<readonly string[]> {
  const errors: string[] = [];
  for (const [path, content] of files) {
    if (path === undefined) continue;
    const rendered = await content();
    try {
      await writeNamedFile(path, rendered);
    } catch (error) {
      errors.push(`${path} could not be written: ${messageOf(error)}`);
    }
  }
  return errors;
}

/** Removes the reports of an earlier command. A failure shows when the new report is written. */
export async function removeReports(files: ReportFiles): Promise<void> {
  for (const path of Object.values(files)) {
    if (path !== undefined) await removeNamedFile(path).catch(() => undefined);
  }
}
