// Bundles each imported package into one file under dist/node_modules/, so that users get neither
// unused files nor install scripts.
// cspell:ignore tldts
import { cpSync, existsSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { build } from 'rolldown';
import { ts as typescript } from 'ts-json-schema-generator';
import { licensesOf, listPackages } from './licenses.js';
import { defineReplacement } from './replacements.js';

/**
 * Optional imports of bundled packages: native code with a JavaScript fallback, and the compiler
 * that oclif loads for TypeScript programs.
 */
const triedInVain = ['cpu-features', 'msgpackr-extract', 'typescript', /\.node$/];

/**
 * Imports that are loaded at startup but never used by dtest: dockerode's for BuildKit, and
 * mysql2's for AWS.
 */
const neverCalled = ['@grpc/grpc-js', '@grpc/proto-loader', 'protobufjs', 'aws-ssl-profiles'];

/** Reports embed the browser build of Chart.js, which also works in Node.js. */
const chartJs = { name: 'chart.js', file: 'chart.umd.min.js', inlines: '@kurkle/color' };

/** Defines the globals that CommonJS code expects. */
const postBanner = [
  "const require = process.getBuiltinModule('module').createRequire(import.meta.url);",
  'const { dirname: __dirname, filename: __filename } = import.meta;',
].join('\n');

/**
 * oclif's template engine finds the global object by compiling a string while it loads, which fails under
 * `node --disallow-code-generation-from-strings`.
 */
const useGlobalThis = {
  name: 'use-global-this',
  transform: defineReplacement('the global object of ejs', (code, id) =>
    /[\\/]ejs[\\/]/.test(id)
      ? code.replace("(new Function('return this;'))()", 'globalThis')
      : code,
  ),
};

/** oclif sorts its commands by the locale, and loading its data takes a twentieth of the time of a short command. */
const sortWithoutLocale = {
  name: 'sort-without-locale',
  transform: defineReplacement("the order of oclif's commands", (code, id) =>
    /[\\/]@oclif[\\/]/.test(id)
      ? code.replace('a.id.localeCompare(b.id)', '(a.id < b.id ? -1 : 1)')
      : code,
  ),
};

/** oclif needs the result only for its version string, and loading the package slows every command. */
const skipWslDetection = replaceModule('wsl-utils', 'export const isWsl = false;');

/** Only the jar of tough-cookie needs the list of public suffixes, and dtest does not use that jar. */
const skipPublicSuffixes = replaceModule('tldts', 'export const getDomain = undefined;');

const skipUnusedImports = neverCalled.map((name) => replaceModule(name, ''));

/** As `importByPath` does for imports. */
const requireChartJsByPath = {
  name: 'require-chart-js-by-path',
  renderChunk: defineReplacement('the import of Chart.js', (code) =>
    code.replaceAll(`${chartJs.name}/auto`, `../${chartJs.name}/${chartJs.file}`),
  ),
};

/**
 * Bundles each package that `dist` imports, except the `installed` dependencies. Lists the bundled
 * packages in `bundled-dependencies.json`, because `npm ls` and `npm audit` cannot see them.
 */
export async function bundlePackages({ root, dist, installed }) {
  const from = join(root, 'node_modules');
  const to = join(dist, 'node_modules');
  const imported = Object.groupBy(importsOf(dist), packageOf);
  const inlined = [];
  for (const [name, specifiers] of Object.entries(imported)) {
    if (installed.includes(name) || name === chartJs.name) continue;
    inlined.push(...(await bundle(name, { specifiers, from, to, installed })));
  }
  inlined.push(...copyChartJs(from, to));
  const rewrite = defineReplacement('imports of bundled packages', importByPath);
  for (const path of listScripts(dist)) {
    writeFileSync(path, rewrite(readFileSync(path, 'utf8'), path, dist));
  }
  const list = JSON.stringify(listPackages(inlined), null, 2);
  writeFileSync(join(dist, 'bundled-dependencies.json'), `${list}\n`);
}

/**
 * Replaces the names of bundled packages in imports by relative paths. Yarn's Plug'n'Play resolves only
 * declared dependencies by name.
 */
function importByPath(original, path, dist) {
  let text = original;
  for (const { fileName, pos } of listImports(original).toReversed()) {
    const target = findBundledFile(dist, fileName);
    if (target === undefined) continue;
    const start = original.indexOf(fileName, pos);
    const specifier = `./${relative(dirname(path), target)}`;
    text = `${text.slice(0, start)}${specifier}${text.slice(start + fileName.length)}`;
  }
  return text;
}

function findBundledFile(dist, specifier) {
  if (!isPackageSpecifier(specifier)) return undefined;
  const name = packageOf(specifier);
  const directory = join(dist, 'node_modules', name);
  if (!existsSync(directory)) return undefined;
  const { exports } = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));
  const file = exports[`.${specifier.slice(name.length)}`];
  return file === undefined ? undefined : join(directory, file);
}

/** Lists the package specifiers that `dist` imports, such as `hono` and `hono/streaming`. */
function importsOf(dist) {
  const found = listScripts(dist)
    .flatMap((path) => listImports(readFileSync(path, 'utf8')))
    .map(({ fileName }) => fileName);
  return [...new Set(found)].filter(isPackageSpecifier).sort();
}

function listScripts(dist) {
  return readdirSync(dist, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && entry.name.endsWith('.js'))
    .map((entry) => join(entry.parentPath, entry.name));
}

function listImports(text) {
  return typescript.preProcessFile(text, true, true).importedFiles;
}

function isPackageSpecifier(specifier) {
  return !/^(\.|node:)/.test(specifier);
}

function packageOf(specifier) {
  return specifier.split('/', specifier.startsWith('@') ? 2 : 1).join('/');
}

/** Bundles one package, and returns the files that the bundle contains. */
async function bundle(name, { specifiers, from, to, installed }) {
  const entries = new Map();
  for (const specifier of specifiers) {
    entries.set(specifier.slice(name.length + 1) || 'index', await reexport(specifier));
  }
  const { output } = await build({
    cwd: from,
    input: Object.fromEntries([...entries.keys()].map((entry) => [entry, entry])),
    platform: 'node',
    external: [...triedInVain, ...installed, `${chartJs.name}/auto`],
    plugins: [
      modules(entries),
      ...skipUnusedImports,
      useGlobalThis,
      sortWithoutLocale,
      skipWslDetection,
      skipPublicSuffixes,
      requireChartJsByPath,
    ],
    // A package that hides `require` from bundlers gets the one from the banner.
    checks: { eval: false },
    output: { dir: join(to, name), format: 'esm', postBanner, minify: true },
  });
  const exports = [...entries.keys()].map((entry) => [
    entry === 'index' ? '.' : `./${entry}`,
    `./${entry}.js`,
  ]);
  describe(name, { from, to, type: 'module', exports: Object.fromEntries(exports) });
  const inlined = output.flatMap(({ moduleIds = [] }) => moduleIds);
  writeFileSync(join(to, name, 'LICENSE'), licensesOf(inlined));
  return inlined;
}

/** Re-exports by name, because Node.js detects named CommonJS exports that the bundler does not. */
async function reexport(specifier) {
  const names = Object.keys(await import(specifier)).filter((name) => name !== 'module.exports');
  return `export { ${names.join(', ')} } from '${specifier}';`;
}

/** Creates a bundler plugin that serves these sources as virtual modules. */
function modules(texts) {
  return {
    name: 'modules',
    resolveId: (name) => (texts.has(name) ? `\0${name}` : undefined),
    load: (id) => texts.get(id.slice(1)),
  };
}

/** Creates a bundler plugin that replaces a package with this source. */
function replaceModule(name, source) {
  const redirect = defineReplacement(`the module ${name}`, (specifier) => `\0${specifier}`);
  return {
    ...modules(new Map([[name, source]])),
    resolveId: (specifier) => (specifier === name ? redirect(specifier) : undefined),
  };
}

/** Copies the browser build of Chart.js, and returns the manifests of the packages in it. */
function copyChartJs(from, to) {
  const { name, file, inlines } = chartJs;
  cpSync(join(from, name, 'dist', file), join(to, name, file));
  const exports = { '.': `./${file}`, './auto': `./${file}` };
  describe(name, { from, to, type: 'commonjs', exports });
  const inlined = [name, inlines].map((each) => join(from, each, 'package.json'));
  writeFileSync(join(to, name, 'LICENSE'), licensesOf(inlined));
  return inlined;
}

function describe(name, { from, to, type, exports }) {
  const { version, license } = JSON.parse(readFileSync(join(from, name, 'package.json'), 'utf8'));
  const manifest = { name, version, license, type, exports };
  mkdirSync(join(to, name), { recursive: true });
  writeFileSync(join(to, name, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
}
