import { existsSync, realpathSync } from 'node:fs';
import { type LoadFnOutput, registerHooks } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { entryUrl } from '../../core/entry-point.ts';
import { stripTypes } from '../../core/host/strip-types.ts';
import { readTextFile } from '../../core/host/text-file.ts';
import { isObject } from '../../core/json.ts';
import type { System } from '../../core/system/system.ts';
import { discoverInSource } from '../../core/secrets/origins.ts';
import { discoverAtPath } from './secret-files.ts';
import { watchReads } from './watch-reads.ts';

const dtestUrl = entryUrl('index.ts').href;

/**
 * The user's own ES modules by URL, as they were first loaded. `reimportFile` evaluates this text, so
 * that an edit does not affect a running campaign.
 */
const ownModules = new Map<string, LoadFnOutput>();

/** The URLs that each of them imports, apart from packages. */
const ownImports = new Map<string, Set<string>>();
/** The URL to which the path of each imported file has led. */
const resolvedUrls = new Map<string, string>();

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
export function importModule(path: string): Promise<Readonly<Record<string, unknown>>> {
  return importInstance(path, editedInstances.get(path));
}

/** An imported file, with the user's own modules that it imports. */
export interface LoadedSource {
  readonly url: string;
  /** The JavaScript of the ES modules, by URL, as they were loaded. */
  readonly modules: Readonly<Record<string, string>>;
  /** The paths of the CommonJS modules. */
  readonly scripts: readonly string[];
}

export function getLoadedSource(path: string): LoadedSource {
  const url = resolvedUrls.get(path) ?? pathToFileURL(path).href;
  const urls = new Set([url]);
  const modules: Record<string, string> = {};
  const scripts: string[] = [];
  for (const each of urls) {
    for (const imported of ownImports.get(each) ?? []) urls.add(imported);
    const loaded = ownModules.get(each);
    if (loaded !== undefined) modules[each] = toJavaScript(loaded);
    else if (/\.c?[jt]s$/.test(each)) scripts.push(fileURLToPath(each));
  }
  return { url, modules, scripts };
}

const strippedSources = new WeakMap<LoadFnOutput, string>();

function toJavaScript(loaded: LoadFnOutput): string {
  const source = loaded.source as string;
  if (loaded.format !== 'module-typescript') return source;
  const script = strippedSources.get(loaded) ?? stripTypes(source);
  strippedSources.set(loaded, script);
  return script;
}

let instances = 0;
const editedInstances = new Map<string, string>();

/** Makes later imports in this process see an edit that dtest has made to a file. */
export function noteEdit(path: string, source: string): void {
  const url = pathToFileURL(realpathSync(path)).href;
  const known = ownModules.get(url);
  if (known === undefined) return;
  ownModules.set(url, { ...known, source });
  editedInstances.set(path, `instance-${++instances}`);
}

let previousReimport: Promise<unknown> = Promise.resolve();

/**
 * Like `importFile`, but evaluates the file and the user's own ES modules that it imports again, so that
 * their variables start afresh. Packages and CommonJS modules are shared with earlier imports.
 */
export async function reimportFile(path: string): Promise<unknown> {
  // The hooks apply to the whole thread, so two imports at once would get the same instance.
  const importing = previousReimport.then(() => importInstance(path, `instance-${++instances}`));
  previousReimport = importing.catch(() => undefined);
  return (await importing).default;
}

/**
 * Node.js caches a module by its URL and its `type` attribute, so a new `instance` as the type evaluates
 * it again. A query in the URL would do that too, but would show in stack traces, and so differ between
 * two runs of a seed.
 */
async function importInstance(
  path: string,
  instance: string | undefined,
): Promise<Record<string, unknown>> {
  const fileUrl = pathToFileURL(path).href;
  const ownUrls = new Set<string>();
  const hooks = registerHooks({
    resolve(specifier, context, next) {
      if (specifier === 'dtest') return { url: dtestUrl, shortCircuit: true };
      const resolved = next(specifier, context);
      const { url } = resolved;
      const { parentURL: parent = '' } = context;
      if (specifier === fileUrl) {
        resolvedUrls.set(path, url);
      } else if (ownUrls.has(parent) && isOutsidePackages(url)) {
        ownImports.set(parent, (ownImports.get(parent) ?? new Set()).add(url));
      } else {
        return resolved;
      }
      ownUrls.add(url);
      if (instance === undefined || !ownModules.has(url)) return resolved;
      return { ...resolved, importAttributes: { type: instance } };
    },
    load(url, context, next) {
      const known = ownModules.get(url);
      if (known !== undefined) return { ...known, shortCircuit: true };
      const loaded = next(url, { ...context, ...detectFormat(url) });
      if (!ownUrls.has(url) || loaded.format?.startsWith('module') !== true) return loaded;
      // Node.js decodes only UTF-8.
      const decoded = { ...loaded, source: readTextFile(fileURLToPath(url)) };
      ownModules.set(url, decoded);
      return decoded;
    },
  });
  let failure: unknown;
  try {
    using _ = watchReads(ownUrls);
    return (await import(fileUrl)) as Record<string, unknown>;
  } catch (error) {
    failure = error;
  } finally {
    hooks.deregister();
    // Afterwards, because a module may load further variables from a file.
    for (const url of ownUrls) discoverInModule(url);
  }
  throw await addPosition(
    failure,
    [...ownUrls].filter((url) => ownModules.has(url)),
  );
}

/** Learns the secrets in a module, which may also be data, such as JSON. */
function discoverInModule(url: string): void {
  const path = fileURLToPath(url);
  const source = ownModules.get(url)?.source as string | undefined;
  if (source !== undefined) discoverInSource(source, process.env);
  else if (/\.c?[jt]s$/.test(path) && existsSync(path))
    discoverInSource(readTextFile(path), process.env);
  else discoverAtPath(path);
}

/** Adds the file and the line to a syntax error. */
async function addPosition(error: unknown, moduleUrls: readonly string[]): Promise<unknown> {
  if (!(error instanceof SyntaxError)) return error;
  const { locateSyntaxError } = await import('./syntax-error.ts');
  const position = locateSyntaxError(error, moduleUrls);
  if (position === undefined) return error;
  return new SyntaxError(`syntax error in ${position}: ${error.message}`, { cause: error });
}

function isOutsidePackages(url: string): boolean {
  return url.startsWith('file:') && !url.includes('/node_modules/') && url !== dtestUrl;
}

/**
 * Treats a file with `import` or `export` as an ES module regardless of `package.json`. Otherwise
 * Node.js warns if `type` is missing, and rejects the file if it is "commonjs".
 */
function detectFormat(url: string): { readonly format?: string } {
  if (!/^file:.*\.[jt]s$/.test(url) || url.includes('/node_modules/')) return {};
  const isModule = /^(?:import|export)\b/m.test(readTextFile(fileURLToPath(url)));
  if (!isModule) return {};
  return { format: url.endsWith('.ts') ? 'module-typescript' : 'module' };
}
