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
    },
  });
  for (const path of modules) if (!kept.has(path)) rmSync(path);
  for (const path of bundled) {
    const chunk = posix.relative(dirname(path), `${chunkDirectory}/${nameChunk(path)}.js`);
    writeFileSync(join(dist, path), `export * from './${chunk}';\n`);
  }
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
