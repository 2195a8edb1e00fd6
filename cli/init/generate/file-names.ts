/* Names the generated files so that they stay out of the project's own build. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { readTextFile } from '../../../core/host/text-file.ts';
import { systemFileNames } from '../../shared/system-file.ts';
import type { Project } from '../sources/project.ts';

export interface FileNames {
  readonly system: string;
  readonly config: string;
}

/**
 * By default, tsc compiles every TypeScript file of a project, and one more beside `src/` moves all
 * output to `dist/src/`. With `allowJs` that holds for JavaScript too, but never for hidden files.
 */
export function chooseFileNames({ directory, manifest }: Project): FileNames {
  const existing = systemFileNames.find((name) => existsSync(join(directory, name)));
  if (existing !== undefined) return pairWithConfig(existing);
  const tsconfig = join(directory, 'tsconfig.json');
  if (existsSync(tsconfig)) {
    // A configuration that it extends may set the option.
    const mayCompileJs = /^(?!\s*\/[/*]).*"(?:(?:allow|check)Js"\s*:\s*true|extends")/m.test(
      readTextFile(tsconfig),
    );
    return pairWithConfig(mayCompileJs ? '.dtest.system.mjs' : 'dtest.system.mjs');
  }
  // A package without `"type": "module"` would load a .ts file as CommonJS.
  const isCommonJs = manifest !== undefined && manifest.type !== 'module';
  return pairWithConfig(isCommonJs ? 'dtest.system.mts' : 'dtest.system.ts');
}

function pairWithConfig(system: string): FileNames {
  const config = system.startsWith('.') ? 'dtest.config.json' : system.replace('system', 'config');
  return { system, config };
}
