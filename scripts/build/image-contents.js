import { readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { collectModules, listDynamicImports, listStaticImports } from './modules.js';

const contentsFile = 'docker/images/bundled/contents.json';

/**
 * Throws unless the bundled image gets every module that its programs import. `dist` must be complete,
 * so that packages are imported by path.
 */
export function verifyImageContents(dist, entryPoints) {
  const { directories, packages } = JSON.parse(readFileSync(join(dist, contentsFile), 'utf8'));
  const included = [...directories, ...packages.map((name) => `node_modules/${name}`)];
  const isIncluded = (path) => included.some((each) => path.startsWith(`${join(dist, each)}/`));
  const programs = entryPoints.map((path) => join(dist, path.replace(/\.ts$/, '.js')));
  collectModules(programs.filter(isIncluded), (module) => {
    const imports = [...listStaticImports(module), ...listDynamicImports(module)];
    const missing = imports.find((path) => !isIncluded(path));
    if (missing === undefined) return imports;
    throw new Error(
      `expected ${relative(dist, module.fileName)} to import only what the bundled image contains, ` +
        `got ${relative(dist, missing)}; add its package or directory to ${contentsFile}`,
    );
  });
}
