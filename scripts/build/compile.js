import { execFileSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Compiles the entry points and their imports as `tsconfig.build.json` says. The linter checks the types. */
export function compile(root, entryPoints) {
  // `tsc` takes either a project or files, so the files need a project of their own.
  const project = join(root, 'dist/tsconfig.json');
  const files = entryPoints.map((path) => join(root, path));
  mkdirSync(join(root, 'dist'), { recursive: true });
  writeFileSync(project, JSON.stringify({ extends: '../tsconfig.build.json', files }));
  const tsc = join(root, 'node_modules/typescript/bin/tsc');
  // Standard output of `npm pack` must stay machine-readable.
  execFileSync(process.execPath, [tsc, '--project', project], { stdio: ['ignore', 2, 2] });
  rmSync(project);
}
