// Joins a user's file and its imports into one script, for a simulated context or a container.
import { isBuiltin } from 'node:module';
import { dirname, resolve } from 'node:path';
import type * as Rolldown from 'rolldown';
import { missingPrefix, refusedPrefix } from '../../bundled/async-node/platform.ts';
import type { BundleSource } from '../../bundled/async-node/simulated/runtime.ts';
import { loadLibrary } from '../databases/library.ts';

export const bundlerName = 'rolldown';

type Replacements = Readonly<Record<string, string | null>>;

/** Bundles an ES module that imports only `dtest` and the modules of Node.js. */
export async function bundleModule(path: string): Promise<string> {
  const { code } = await build(
    path,
    { external: ['dtest'] },
    { format: 'esm', sourcemap: 'inline' },
  );
  return code;
}

/** Bundles a script that evaluates to a `Bundle`. */
export async function bundleNode(path: string, modules: Replacements = {}): Promise<BundleSource> {
  const { code, map } = await build(
    path,
    { plugins: [replaceModules(path, modules)] },
    {
      format: 'cjs',
      exports: 'named',
      dynamicImportInCjs: false,
      postBanner: '(function (exports, require, { __filename, __dirname }) {',
      postFooter: '})',
      sourcemap: 'hidden',
    },
  );
  return { code, map: String(map?.toString()) };
}

async function build(
  path: string,
  input: Rolldown.InputOptions,
  output: Rolldown.OutputOptions,
): Promise<Rolldown.OutputChunk> {
  const rolldown = loadLibrary(bundlerName, 'bundle your file with its imports') as typeof Rolldown;
  const directory = dirname(path);
  const result = await rolldown.build({
    ...input,
    input: path,
    cwd: directory,
    platform: 'node',
    // Node.js ignores it too.
    tsconfig: false,
    logLevel: 'silent',
    write: false,
    // Paths in the source map are relative to this directory, so they are the same on every machine.
    output: {
      ...output,
      dir: directory,
      codeSplitting: false,
      keepNames: true,
      sourcemapExcludeSources: true,
    },
  });
  return result.output[0];
}

/** dtest provides these at run time. */
const provided = new Set(['dtest', 'ws']);

function replaceModules(entry: string, modules: Replacements): Rolldown.Plugin {
  const toName = (specifier: string): string => specifier.replace(/^node:/u, '');
  const replacements = new Map(
    Object.entries(modules).map(([name, target]) => [toName(name), target]),
  );
  const toExternal = (id: string): Rolldown.ResolveIdResult => ({ id, external: true });
  return {
    name: 'replace-modules',
    async resolveId(specifier, importer, { kind }) {
      if (importer === undefined || specifier.startsWith('\0')) return null;
      const name = toName(specifier);
      const target = replacements.get(name);
      if (target === null) return toExternal(`${refusedPrefix}${name}`);
      if (target !== undefined) {
        const found = await this.resolve(target, entry, { kind });
        if (found === null)
          throw new Error(
            `expected \`modules\` to name a module for ${name}, found none at ${resolve(dirname(entry), target)}`,
          );
        // A replacement may build on the original.
        if (found.id !== importer) return found;
      }
      // The streams of Node.js would use the real event loop, and this package is a copy of them.
      if (name === 'stream') {
        if (importer.includes('/readable-stream/')) return toExternal('events');
        return (await this.resolve('readable-stream', entry, { kind })) ?? toExternal(name);
      }
      if (isBuiltin(specifier) || provided.has(name)) return toExternal(specifier);
      const found = await this.resolve(specifier, importer, { kind });
      // Many packages try an optional dependency, and catch the error.
      if (found === null) return toExternal(`${missingPrefix}${name}`);
      return found.id.endsWith('.node')
        ? toExternal(`${refusedPrefix}the native add-on ${name}`)
        : found;
    },
  };
}
