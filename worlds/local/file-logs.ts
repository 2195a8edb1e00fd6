import { glob } from 'node:fs/promises';
import { resolve } from 'node:path';
import { readLogEnd } from './log-file.ts';

/** Reads the tails of a node's log files, each under a header as `tail` prints it. */
export async function readFileLogs(
  directory: string,
  patterns: readonly string[],
): Promise<string> {
  const texts: string[] = [];
  for await (const path of glob(patterns, { cwd: directory })) {
    texts.push(`==> ${path} <==\n${await readLogEnd(resolve(directory, path))}`);
  }
  return texts.join('\n');
}
