import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, resolve } from 'node:path';
import { readTextFile } from '../../core/host/text-file.ts';
import type { SourceFile } from '../../core/system/system.ts';

/** Hashes the current contents of a file and of its relative imports. */
export function hashSourceFile(path: string): SourceFile {
  const hash = createHash('sha256');
  for (const each of listImportedFiles(path)) hash.update(`${readTextFile(each)}\0`);
  return { path, sha256: hash.digest('hex') };
}

/** Lists the file and everything that it transitively imports by relative path. */
export function listImportedFiles(path: string): readonly string[] {
  const seen = new Set<string>();
  const read = (each: string): void => {
    if (seen.has(each) || !existsSync(each)) return;
    seen.add(each);
    for (const specifier of listSpecifiers(each)) {
      if (specifier.startsWith('.')) read(resolve(dirname(each), specifier));
    }
  };
  read(path);
  return [...seen];
}

/** Whether the file or one of its relative imports may import a package other than dtest. */
export function importsPackages(path: string): boolean {
  return listImportedFiles(path)
    .flatMap(listSpecifiers)
    .some(
      (specifier) => !specifier.startsWith('.') && specifier !== 'dtest' && !isBuiltin(specifier),
    );
}

/** Also finds false positives, for example in comments. An extra one is harmless. */
function listSpecifiers(path: string): readonly string[] {
  const imports = readTextFile(path).matchAll(/(?:from|import)\s*\(?\s*['"]([^'"\n]+)['"]/g);
  return [...imports].map(([, specifier = '']) => specifier);
}
