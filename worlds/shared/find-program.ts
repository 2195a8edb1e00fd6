import { accessSync, constants, statSync } from 'node:fs';
import { resolve } from 'node:path';

/** Returns the path of a program in the first of these directories that has it. */
export function findProgram(name: string, directories: readonly string[]): string | undefined {
  return directories.map((directory) => resolve(directory, name)).find(isExecutable);
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
