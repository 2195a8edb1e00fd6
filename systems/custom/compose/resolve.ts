import { existsSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { type ComposeDocument, readDocument } from './document.ts';
import { readEnvFile, readRawEnvFile } from './env-file.ts';
import type { Variables } from './interpolate.ts';
import { mergeMappings, omitPaths } from './merge.ts';
import {
  type ComposeModel,
  type Mapping,
  type ServiceModel,
  isMapping,
  mapValues,
  parseBoolean,
  withLocation,
} from './model.ts';
import { normalizeService, resolvePath, toMapping, toText } from './normalize.ts';

interface Scope {
  /** The base of relative paths. */
  readonly directory: string;
  readonly variables: Variables;
  readonly onUnset: (name: string) => void;
  /** The files and services that are being resolved, for detecting cycles. */
  readonly ancestors: readonly string[];
}

/** Returns the variables of a project: those of its `.env` file, overridden by `outer`. */
export function readProjectVariables(directory: string, outer: Variables): Variables {
  const path = join(directory, '.env');
  // A directory of that name is usually a Python environment.
  const isFile = statSync(path, { throwIfNoEntry: false })?.isFile() === true;
  return isFile ? { ...readEnvFile(path, outer), ...outer } : outer;
}

/**
 * Resolves Compose files without Compose: interpolation, `include`, `extends` and merging. It leaves
 * `env_file` to `resolveEnvironment`, because the files of a disabled service may be missing.
 */
export function resolveModel(
  paths: readonly string[],
  variables: Variables,
  onUnset: (name: string) => void,
): ComposeModel {
  const directory = dirname(paths[0] ?? '.');
  const provisional = { COMPOSE_PROJECT_NAME: '', ...variables };
  const names = paths.map((path) => readDocument(path, provisional, () => undefined).content.name);
  const name = toText(
    [basename(directory), ...names, variables.COMPOSE_PROJECT_NAME].findLast(Boolean) ?? '',
  )
    .toLowerCase()
    .replaceAll(/[^a-z0-9_-]/g, '')
    .replace(/^[_-]+/, '');
  const merged = mergeFiles(paths, {
    directory,
    variables: { ...variables, COMPOSE_PROJECT_NAME: name },
    onUnset,
    ancestors: [],
  });
  return { services: {}, volumes: {}, networks: {}, secrets: {}, configs: {}, ...merged, name };
}

function mergeFiles(paths: readonly string[], outer: Scope): Mapping {
  let merged: Mapping = {};
  for (const path of paths) {
    const scope = enter(outer, path);
    const document = readDocument(path, scope.variables, scope.onUnset);
    for (const entry of [document.content.include ?? []].flat()) {
      const included = withLocation(document.locate(['include']), () => include(entry, scope));
      merged = mergeMappings(merged, included);
    }
    const resolveFiles = (section: string): Mapping =>
      mapValues(readSection(document, section), (definition) =>
        isMapping(definition) && typeof definition.file === 'string'
          ? { ...definition, file: resolvePath(scope.directory, definition.file) }
          : definition,
      );
    merged = mergeMappings(omitPaths(merged, document.discarded), {
      services: mapValues(readSection(document, 'services'), (_, name) =>
        resolveService(document, name, scope),
      ),
      volumes: readSection(document, 'volumes'),
      networks: readSection(document, 'networks'),
      secrets: resolveFiles('secrets'),
      configs: resolveFiles('configs'),
    });
  }
  const services = merged.services as ComposeModel['services'];
  // Only now is it known that no file names a context.
  const withContexts = mapValues(services, (service) =>
    service.build === undefined
      ? service
      : { ...service, build: { context: outer.directory, ...service.build } },
  );
  return { ...merged, services: withContexts };
}

function readSection(document: ComposeDocument, name: string): Mapping {
  const location = `${document.locate([name])}: ${name}`;
  return withLocation(location, () => toMapping(document.content[name] ?? {}));
}

function enter(scope: Scope, step: string): Scope {
  const ancestors = [...scope.ancestors, step];
  if (scope.ancestors.includes(step)) {
    throw new Error(
      `expected no cycle of \`include\` or \`extends\`, got ${ancestors.join(' -> ')}`,
    );
  }
  return { ...scope, ancestors };
}

/** An included project has its own directory and its own `.env` file. */
function include(entry: unknown, scope: Scope): Mapping {
  const long: Mapping = isMapping(entry) ? entry : { path: entry };
  const resolveAll = (value: unknown): readonly string[] =>
    [value ?? []].flat().map((path) => resolvePath(scope.directory, toText(path)));
  const paths = resolveAll(long.path);
  const [first] = paths;
  if (first === undefined) throw new Error('expected a `path` in `include`, got none');
  const [directory = dirname(first)] = resolveAll(long.project_directory);
  const envFiles = resolveAll(long.env_file);
  const defaults = envFiles.reduce<Variables>(
    (earlier, path) => ({ ...earlier, ...readEnvFile(path, { ...earlier, ...scope.variables }) }),
    envFiles.length === 0 ? readProjectVariables(directory, scope.variables) : {},
  );
  return mergeFiles(paths, { ...scope, directory, variables: { ...defaults, ...scope.variables } });
}

function resolveService(document: ComposeDocument, name: string, outer: Scope): Mapping {
  const scope = enter(outer, `${document.locate([])}#${name}`);
  const locate = (keys: readonly string[]): string => document.locate(['services', name, ...keys]);
  const declared = readSection(document, 'services')[name];
  if (declared === undefined) {
    throw new Error(`expected the service "${name}" in ${document.locate([])}, found none`);
  }
  const { extends: parent, ...own } = normalizeService(declared, scope.directory, locate);
  if (parent == null) return own;
  const base = withLocation(locate(['extends']), () => {
    const { service, file }: Mapping = isMapping(parent) ? parent : { service: parent };
    if (file === undefined) return resolveService(document, toText(service), scope);
    const path = resolvePath(scope.directory, toText(file));
    const other = readDocument(path, scope.variables, scope.onUnset);
    return resolveService(other, toText(service), { ...scope, directory: dirname(path) });
  });
  const discarded = document.discarded
    .filter(([section, service]) => section === 'services' && service === name)
    .map((path) => path.slice(2));
  return mergeMappings(omitPaths(base, discarded), own);
}

/** Returns a service's variables: those of its `env_file`, overridden by its `environment`. */
export function resolveEnvironment(
  { env_file: files = [], environment = {} }: ServiceModel,
  variables: Variables,
): Record<string, string> {
  const declared = inheritVariables(environment, variables);
  const values: Record<string, string> = {};
  for (const { path, required, format } of files) {
    if (!existsSync(path)) {
      if (!parseBoolean(required, true)) continue;
      throw new Error(
        `expected the env_file ${path}, found none; create it, or give it \`required: false\``,
      );
    }
    const outer = { ...values, ...declared, ...variables };
    Object.assign(values, format === 'raw' ? readRawEnvFile(path) : readEnvFile(path, outer));
  }
  return inheritVariables({ ...values, ...environment }, variables);
}

/** Gives each name without a value that of the project's variable, or omits it if there is none. */
export function inheritVariables(
  declared: Readonly<Record<string, string | null>>,
  variables: Variables,
): Record<string, string> {
  return Object.fromEntries(
    Object.entries(declared).flatMap(([name, value]) => {
      const text = value ?? variables[name];
      return text === undefined ? [] : [[name, text]];
    }),
  );
}
