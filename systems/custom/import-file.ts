import { readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { entryUrl } from '../../core/entry-point.ts';
import { isObject } from '../../core/json.ts';
import type { System } from '../../core/system/system.ts';

const dtestUrl = entryUrl('index.ts').href;

/**
 * Imports a user's TypeScript or JavaScript file and returns its default export. Within it, `import
 * … from 'dtest'` resolves to the running dtest, regardless of where either is installed.
 */
export async function importFile(path: string): Promise<unknown> {
  return (await importModule(path)).default;
}

/** Lists the names of the scenarios for `dtest explore` that a system's file exports. */
export async function listScenarios({ file }: System): Promise<readonly string[]> {
  const { scenarios } = file === undefined ? {} : await importModule(file.path);
  return isObject(scenarios) ? Object.keys(scenarios) : [];
}

/** Like `importFile`, but returns all exports. */
export async function importModule(path: string): Promise<Readonly<Record<string, unknown>>> {
  const hooks = registerHooks({
    resolve: (specifier, context, next) =>
      specifier === 'dtest' ? { url: dtestUrl, shortCircuit: true } : next(specifier, context),
    load: (url, context, next) => next(url, { ...context, ...detectFormat(url) }),
  });
  try {
    return (await import(pathToFileURL(path).href)) as Record<string, unknown>;
  } finally {
    hooks.deregister();
  }
}

/**
 * Treats a file with `import` or `export` as an ES module regardless of `package.json`. Otherwise
 * Node.js warns if `type` is missing, and rejects the file if it is "commonjs".
 */
function detectFormat(url: string): { readonly format?: string } {
  if (!/^file:.*\.[jt]s$/.test(url) || url.includes('/node_modules/')) return {};
  const isModule = /^(?:import|export)\b/m.test(readFileSync(fileURLToPath(url), 'utf8'));
  if (!isModule) return {};
  return { format: url.endsWith('.ts') ? 'module-typescript' : 'module' };
}
