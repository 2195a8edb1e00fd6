import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { parseEnv } from 'node:util';
import { parse } from 'yaml';
import { readTextFile } from '../../../core/host/text-file.ts';
import { isObject } from '../../../core/json.ts';

/** The files that describe a service. `dtest init` does not read source code. */
export interface Project {
  readonly directory: string;
  /** The name of the service. */
  readonly name: string;
  /** Every file, relative to the directory, those nearest to the root first. */
  readonly paths: readonly string[];
  /** READMEs and shell scripts that start the service, those nearest to the root first. */
  readonly documents: readonly SourceFile[];
  readonly procfile: SourceFile | undefined;
  readonly dockerfile: SourceFile | undefined;
  /** Those with a default name first. */
  readonly composeFiles: readonly SourceFile[];
  readonly openApiFiles: readonly SourceFile[];
  /** Example requests for the HTTP client of an editor. */
  readonly httpFiles: readonly SourceFile[];
  readonly protos: readonly SourceFile[];
  /** Undefined if there is no `package.json`. */
  readonly manifest: Manifest | undefined;
}

export interface SourceFile {
  /** Relative to the project directory. */
  readonly path: string;
  readonly text: string;
}

/** The relevant fields of `package.json`. */
export interface Manifest {
  readonly name?: string;
  readonly type?: string;
  readonly workspaces?: unknown;
  readonly scripts?: Readonly<Record<string, string>>;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
}

const maxFiles = 300;
const maxBytes = 1_000_000;
const maxDepth = 5;
/** `node_modules` */
const ignoredDirectories =
  /^(?:\..*|node_modules|dist|build|out|target|vendor|third_party|venv|env|__pycache__|tests?|coverage|store)$/;

/** Each pattern matches a path relative to the project directory. */
const patterns = {
  /** `README.md`, `doc/quick-start.md` */
  readme: /^(?:docs?\/)?(?:readme|quick.?start|getting.?started|usage)(?:\.\w+)?$/i,
  /** `scripts/start-cluster.sh` */
  script: /^(?:scripts?\/)?(?:start|run|launch|cluster)[\w-]*\.sh$/i,
  /** `Procfile` */
  procfile: /^Procfile$/,
  /** `Dockerfile` */
  dockerfile: /^Dockerfile$/i,
  /** `deploy/docker-compose.yml` */
  compose: /^(?:[^/]+\/)?(?:docker-)?compose\.ya?ml$/,
  /** `deploy/three-nodes.yml` */
  yaml: /^(?:[^/]+\/){0,2}[^/]+\.ya?ml$/,
  /** `api/kv.swagger.json` */
  openApi: /(?:^|[/.])(?:openapi|swagger)\.(?:json|ya?ml)$/i,
  /** `requests/users.http` */
  http: /\.http$/i,
  /** `api/kv.proto` */
  proto: /\.proto$/,
};

/** The words of `my store (v2)`. */
const namePart = /[\w.]+(?:-+[\w.]+)*/g;

/** Reads the files that describe the service in a directory. */
export function readProject(directory: string): Project {
  const paths = listFiles(directory);
  const read = (pattern: RegExp): readonly SourceFile[] =>
    paths
      .filter((path) => pattern.test(path) && statSync(join(directory, path)).size <= maxBytes)
      .slice(0, maxFiles)
      .map((path) => ({ path, text: readTextFile(join(directory, path)) }));
  const manifest = readManifest(directory);
  return {
    directory,
    name: toSystemName(manifest?.name ?? basename(directory)),
    paths,
    documents: [...read(patterns.readme), ...read(patterns.script)],
    procfile: read(patterns.procfile)[0],
    dockerfile: read(patterns.dockerfile)[0],
    composeFiles: [
      ...read(patterns.compose),
      ...read(patterns.yaml).filter(
        (file) => !patterns.compose.test(file.path) && hasServices(file),
      ),
    ],
    openApiFiles: read(patterns.openApi),
    httpFiles: read(patterns.http),
    protos: read(patterns.proto),
    manifest,
  };
}

/** Whether a file declares containers by itself, unlike an override file or a template. */
function hasServices({ text }: SourceFile): boolean {
  // Parsing is slow, and a project may have megabytes of other YAML.
  if (!/services["']?\s*:/.test(text)) return false;
  try {
    const { services } = parse(text, { merge: true, logLevel: 'error' }) as { services?: unknown };
    const declared = isObject(services) ? Object.values(services) : [];
    return declared.some((each) => isObject(each) && ('image' in each || 'build' in each));
  } catch {
    return false;
  }
}

/** Lists relative paths in breadth-first order. */
function listFiles(directory: string): readonly string[] {
  const paths: string[] = [];
  let level = [directory];
  for (let depth = 0; depth < maxDepth; depth++) {
    const entries = level.flatMap((each) => readdirSync(each, { withFileTypes: true }));
    level = [];
    for (const entry of entries) {
      const path = join(entry.parentPath, entry.name);
      if (entry.isFile()) paths.push(relative(directory, path));
      else if (entry.isDirectory() && !ignoredDirectories.test(entry.name)) level.push(path);
    }
  }
  return paths;
}

/** Removes the scope of a package name and any special characters. */
function toSystemName(text: string): string {
  return basename(text).match(namePart)?.join('-') ?? 'my-system';
}

/** Returns the variables of `.env`, if that is a file and not a Python environment. */
export function readEnvFile(directory: string): NodeJS.Dict<string> | undefined {
  const path = join(directory, '.env');
  const isFile = statSync(path, { throwIfNoEntry: false })?.isFile() === true;
  return isFile ? parseEnv(readTextFile(path)) : undefined;
}

/** Returns undefined if the directory has no `package.json`. */
export function readManifest(directory: string): Manifest | undefined {
  const path = join(directory, 'package.json');
  if (!existsSync(path)) return undefined;
  try {
    const value: unknown = JSON.parse(readTextFile(path));
    return typeof value === 'object' && value !== null ? value : {};
  } catch {
    return {};
  }
}
