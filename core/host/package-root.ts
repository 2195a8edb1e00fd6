import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/**
 * The directory that contains `cli/`, `bundled/` and `package.json`: the checkout, or `dist/` in
 * the package.
 */
export const packageRoot = dirname(dirname(import.meta.dirname));

/** The directory that has dtest's `bin/` and `docs/`: the checkout, or the parent of the package's `dist/`. */
export const installation: string = existsSync(join(packageRoot, 'bin'))
  ? packageRoot
  : dirname(packageRoot);

export interface PackageJson {
  readonly name: string;
  readonly version: string;
}

/** Reads dtest's own `package.json`. */
export function readPackageJson(): PackageJson {
  return JSON.parse(readFileSync(join(packageRoot, 'package.json'), 'utf8')) as PackageJson;
}
