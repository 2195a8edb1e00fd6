/* Learns the secrets in the files that belong to a system: those that it names, and the `.env` of its service. */
import { readdirSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { parseEnv } from 'node:util';
import { readTextFile } from '../../core/host/text-file.ts';
import { addSecret } from '../../core/secrets/mask.ts';
import { discoverInFile, discoverInVariables, maxFileBytes } from '../../core/secrets/origins.ts';

const variablesFile = /^\.env\.|\.env$/;

/** Learns the secrets of a file, or of the files with variables in a directory. It need not exist. */
export function discoverAtPath(path: string): void {
  for (const name of listNames(path).filter((each) => variablesFile.test(each)))
    discoverInVariables(parseEnv(readSmallFile(join(path, name))));
  const content = readSmallFile(path);
  if (variablesFile.test(basename(path))) discoverInVariables(parseEnv(content));
  else discoverInFile(content);
}

/** Learns the content of a file that is declared as a secret, even if it is a plain word. */
export function discoverSecretFile(path: string): void {
  addSecret(readSmallFile(path).trim());
  discoverAtPath(path);
}

/** Returns an empty text for anything but a small file that dtest may read. A pipe would block. */
export function readSmallFile(path: string): string {
  try {
    const stats = statSync(path);
    return stats.isFile() && stats.size <= maxFileBytes ? readTextFile(path) : '';
  } catch {
    return '';
  }
}

function listNames(directory: string): readonly string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}
