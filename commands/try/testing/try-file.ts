import { copyFile, mkdtempDisposable, readdir, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { trySystem } from '../try-system.ts';

/**
 * Tries a system file with these fields, in a project that has `server` from this directory as
 * `server.mjs`. Resolves also with the files that the project has afterwards.
 */
export async function tryFile(server: string, fields: string, files: Record<string, string> = {}) {
  await using project = await mkdtempDisposable(join(tmpdir(), 'dtest-try-file-'));
  await copyFile(join(import.meta.dirname, server), join(project.path, 'server.mjs'));
  const source = `import { defineSystem, http, shell, tcp } from 'dtest';
export default defineSystem({ name: 'sample', fullRestart: false, ${fields} });`;
  for (const [name, text] of Object.entries({ ...files, 'dtest.system.ts': source }))
    await writeFile(join(project.path, name), text);
  const system = join(project.path, 'dtest.system.ts');
  const result = await trySystem({ system, world: 'local', timeout: '10s' });
  return { ...result, files: await readdir(project.path) };
}
