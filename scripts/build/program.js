// Joins the compiled modules into a few chunks, because Node.js spends more time on finding and linking
// a small module than on running it. All entry points share the chunks, so a module exists only once.
import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, posix, relative } from 'node:path';
import { build } from 'rolldown';
import {
  collectModules,
  findNodes,
  isImportMeta,
  listDynamicImports,
  listStaticImports,
  parseModule,
} from './modules.js';
import { defineReplacement } from './replacements.js';

const chunkDirectory = 'chunks';

/** Entry points that stay separate modules: dtest copies them into Docker images and web pages. */
const copiedAsSource = /^bundled\/|\/scripts\//;

/** Replaces the compiled modules in `dist` with chunks. Each entry point keeps its path. */
export async function bundleProgram(dist, entryPoints) {
  const compiled = entryPoints.map((path) => path.replace(/\.ts$/, '.js'));
  const bundled = compiled.filter((path) => !copiedAsSource.test(path));
  const modules = readdirSync(dist, { recursive: true })
    .filter((path) => path.endsWith('.js'))
    .map((path) => join(dist, path));
  const kept = collectModules(
    compiled.filter((path) => copiedAsSource.test(path)).map((path) => join(dist, path)),
    (module) => [...listStaticImports(module), ...listDynamicImports(module)],
  );
  await build({
    input: Object.fromEntries(bundled.map((path) => [nameChunk(path), join(dist, path)])),
    platform: 'node',
    external: (specifier) => !/^(?:[./\0]|@oxc-project\/runtime)/.test(specifier),
    tsconfig: false,
    plugins: [preserveImportMeta(dist), requireBuiltins()],
    preserveEntrySignatures: 'allow-extension',
    output: {
      dir: join(dist, chunkDirectory),
      format: 'esm',
      comments: false,
      codeSplitting: {
        includeDependenciesRecursively: false,
        groups: [{ debugName: 'short paths', name: createChunkNamer(dist, bundled) }],
      },
    },
  });
  for (const path of modules) if (!kept.has(path)) rmSync(path);
  for (const path of bundled) {
    const chunk = posix.relative(dirname(path), `${chunkDirectory}/${nameChunk(path)}.js`);
    writeFileSync(join(dist, path), `export * from './${chunk}';\n`);
  }
}

/** What every command loads, and what `dtest check` adds. These commands can be over in a fraction of a second. */
const shortPaths = {
  start: ['cli/main.js', 'cli/commands.js'],
  check: ['cli/shared/ci/publisher.js', 'cli/check/check-files.js'],
};

/**
 * By default, two modules share a chunk only if the same dynamic imports reach them, which splits the short
 * paths into 170 chunks. Here only the entry points of threads and subprocesses divide them, so that none
 * loads much more than it imports. The library loads nothing of the command line.
 */
function createChunkNamer(dist, entryPoints) {
  const collect = (paths) =>
    collectModules(
      paths.map((path) => join(dist, path)),
      listStaticImports,
    );
  const tiers = Object.entries(shortPaths).map(([name, paths]) => [name, collect(paths)]);
  // An index is the library or a world, and is imported by a process that needs most of these modules anyway.
  const others = entryPoints.filter(
    (path) => !shortPaths.start.includes(path) && posix.basename(path) !== 'index.js',
  );
  const reached = others.map((path) => collect([path]));
  return (id) => {
    const path = relative(dist, id);
    const [tier] = tiers.find(([, modules]) => modules.has(id)) ?? [];
    if (tier === undefined || entryPoints.includes(path)) return null;
    const users = reached.flatMap((modules, at) => (modules.has(id) ? at : []));
    return [tier, ...(path.startsWith('cli/') ? ['cli'] : []), ...users].join('-');
  };
}

function nameChunk(path) {
  return path.replace(/\.js$/, '').replaceAll('/', '-');
}

/** Keeps `import.meta` pointing to a module's original path, where its data files are. */
function preserveImportMeta(dist) {
  return {
    name: 'preserve-import-meta',
    transform: defineReplacement('import.meta', (code, id) => {
      if (!code.includes('import.meta')) return code;
      const module = parseModule(id, code);
      let text = code;
      for (const node of findNodes(module, isImportMeta).reverse()) {
        text = `${text.slice(0, node.getStart(module))}originalMeta${text.slice(node.end)}`;
      }
      return `${declareOriginalMeta(relative(dist, id))}\n${text}`;
    }),
  };
}

/**
 * Importing a built-in module evaluates all of its lazy exports, which loads dozens of others.
 * `getBuiltinModule` does not.
 */
function requireBuiltins() {
  return {
    name: 'require-builtins',
    renderChunk: defineReplacement('imports of built-in modules', (code) =>
      code.replaceAll(
        /^import (\{[^}]*\}) from ("node:[\w/]+");$/gm,
        (_, names, module) =>
          `const ${names.replaceAll(' as ', ': ')} = process.getBuiltinModule(${module});`,
      ),
    ),
  };
}

function declareOriginalMeta(path) {
  const join = "process.getBuiltinModule('path').join";
  return `const originalMeta = {
    url: new URL('../${path}', import.meta.url).href,
    filename: ${join}(import.meta.dirname, '../${path}'),
    dirname: ${join}(import.meta.dirname, '../${dirname(path)}'),
  };`;
}
