/* Finds and renders the Helm charts, kustomizations and plain manifests of a project. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { execa } from 'execa';
import { parse } from 'yaml';
import { UsageError, blameInput, messageOf } from '../../../core/failure.ts';
import { readTextFile } from '../../../core/host/text-file.ts';
import {
  type KubernetesObject,
  formatObject,
  parseManifest,
} from '../../../worlds/kubernetes/objects.ts';
import {
  type KubernetesApplication,
  findApplication,
  listWorkloadFacts,
} from './kubernetes-roles.ts';
import type { Project } from './project.ts';

/** A manifest that has at least one StatefulSet or Deployment. */
export interface KubernetesSource extends KubernetesApplication {
  /** The chart, directory or file, relative to the project. */
  readonly path: string;
  /** The same, for messages. */
  readonly location: string;
  /** The value of `kubernetes.manifest`: a command, or files. */
  readonly manifest: { readonly command: readonly string[] } | { readonly files: string[] };
  /** The objects, rendered for `sampleNamespace`. */
  readonly objects: readonly KubernetesObject[];
  /** The chart value that sets the replicas of `entry`, if there is one and it has no roles. */
  readonly replicasKey?: string | undefined;
}

export interface KubernetesSearch {
  readonly source: KubernetesSource | null;
  /** Why each candidate before it could not be used. */
  readonly problems: readonly string[];
}

/** Stands in for `{namespace}`, which is not a valid name. */
export const sampleNamespace = 'dtest-namespace';

/** `kv.yaml` */
const yamlFile = /\.ya?ml$/;
const kustomizationFiles = ['kustomization.yaml', 'kustomization.yml'];
const maxCandidates = 8;
const renderTimeoutMs = 30_000;

/** `kind: StatefulSet` */
const statefulSetKind = /^\s*kind:\s*["']?StatefulSet\b/m;
/** `kind: Deployment` */
const deploymentKind = /^\s*kind:\s*["']?Deployment\b/m;
/** `apiVersion: v1` */
const apiVersionField = /^apiVersion:/m;
/** `metadata:` */
const objectField = /^metadata:|^items:/m;
/** What Helm rejects in the name of a release, such as the `_` in `my_chart`. */
const notInReleaseName = /[^a-z\d]+/g;
/** A key that needs no escaping in `--set`, such as `replicaCount`. */
const plainKey = /^[\w-]+$/;

/**
 * Finds the first chart, kustomization or directory of manifests with a StatefulSet or with roles, or else
 * the first that has a Deployment.
 */
export async function findKubernetesSource(project: Project): Promise<KubernetesSearch> {
  const problems: string[] = [];
  let fallback: KubernetesSource | null = null;
  for (const path of listCandidates(project).slice(0, maxCandidates)) {
    try {
      const source = await readSource(project.directory, path);
      if (hasState(source)) return { source, problems };
      fallback ??= source;
    } catch (error) {
      problems.push(`${describePath(path)} was not used: ${messageOf(error).split('\n')[0] ?? ''}`);
    }
  }
  return { source: fallback, problems };
}

/** Whether a manifest has several nodes, or can be given them, and a place for their state. */
export function describesCluster(source: KubernetesSource): boolean {
  const { entry, roles, replicasKey } = source;
  const isReplicated = entry.replicas > 1 || replicasKey !== undefined;
  return roles.length > 0 || (hasState(source) && isReplicated);
}

/** A Deployment on its own may be an operator, or may use a database elsewhere. */
function hasState({ entry, roles }: KubernetesSource): boolean {
  return roles.length > 0 || entry.object.kind === 'StatefulSet';
}

/** Reads the chart, directory or file that `--manifest` names. */
export async function readGivenSource(
  { directory }: Project,
  path: string,
): Promise<KubernetesSource> {
  try {
    return await readSource(directory, relative(directory, resolve(directory, path)) || '.');
  } catch (error) {
    throw new UsageError(
      `expected --manifest to name a Helm chart, a kustomization or manifests with a StatefulSet or a Deployment, got ${path}: ${messageOf(error)}`,
    );
  }
}

function listCandidates({ directory, paths }: Project): readonly string[] {
  const charts = paths.filter((path) => basename(path) === 'Chart.yaml').map(dirname);
  const isInChart = (path: string): boolean =>
    charts.some((chart) => chart !== path && !relative(chart, path).startsWith('..'));
  const files = paths.filter((path) => yamlFile.test(path) && !isInChart(path));
  const withWorkload = [statefulSetKind, deploymentKind].flatMap((kind) =>
    files.filter((path) => kind.test(readText(directory, path))),
  );
  return [
    ...new Set([...charts.filter((chart) => !isInChart(chart)), ...withWorkload.map(dirname)]),
  ];
}

async function readSource(directory: string, path: string): Promise<KubernetesSource> {
  const has = (name: string): boolean => existsSync(join(directory, path, name));
  if (!has('.')) throw new Error('it does not exist');
  if (has('Chart.yaml')) return readChart(directory, path);
  if (kustomizationFiles.some(has)) {
    const command = ['kubectl', 'kustomize', toArgument(path)];
    return createSource(path, { command }, await render(directory, command));
  }
  const files = statSync(join(directory, path)).isDirectory()
    ? listManifests(directory, path)
    : [path];
  const objects = files.flatMap((file) =>
    blameInput(file, () => parseManifest(readText(directory, file))),
  );
  return createSource(path, { files }, objects);
}

/** Skips other YAML files, such as a Compose file beside the manifests. */
function listManifests(path: string, directory: string): string[] {
  return readdirSync(join(path, directory))
    .filter((name) => yamlFile.test(name))
    .sort()
    .map((name) => join(directory, name))
    .filter(
      (file) =>
        apiVersionField.test(readText(path, file)) && objectField.test(readText(path, file)),
    );
}

async function readChart(directory: string, path: string): Promise<KubernetesSource> {
  const { name } = parse(readText(directory, join(path, 'Chart.yaml'))) as { name?: unknown };
  const release = String(name).toLowerCase().replaceAll(notInReleaseName, '-');
  const command = ['helm', 'template', release, toArgument(path), '-n', '{namespace}'];
  const source = createSource(path, { command }, await render(directory, command));
  if (source.roles.length > 0) return source;
  const values = join(path, 'values.yaml');
  const keys = existsSync(join(directory, values))
    ? listReplicaKeys(parse(readText(directory, values)))
    : [];
  // An odd number stays odd, which some charts require.
  const replicas = source.entry.replicas + 2;
  for (const key of keys.slice(0, maxCandidates)) {
    const objects = await render(directory, [...command, '--set', `${key}=${replicas}`]).catch(
      () => [],
    );
    const scaled = listWorkloadFacts(objects).find(
      ({ object }) => formatObject(object) === formatObject(source.entry.object),
    );
    if (scaled?.replicas === replicas) return { ...source, replicasKey: key };
  }
  return source;
}

/** Lists the paths of the values that may set a number of replicas, the outermost first. */
function listReplicaKeys(values: unknown): readonly string[] {
  if (typeof values !== 'object' || values === null) return [];
  const entries = Object.entries(values).filter(([key]) => plainKey.test(key));
  return [
    ...entries
      .filter(
        ([key, value]) => ['replicas', 'replicaCount'].includes(key) && typeof value !== 'object',
      )
      .map(([key]) => key),
    ...entries.flatMap(([key, value]) => listReplicaKeys(value).map((inner) => `${key}.${inner}`)),
  ];
}

/** Runs helm or kustomize, neither of which contacts a cluster. */
async function render(
  directory: string,
  [program = '', ...args]: readonly string[],
): Promise<KubernetesObject[]> {
  const result = await execa(
    program,
    args.map((word) => (word === '{namespace}' ? sampleNamespace : word)),
    { cwd: directory, timeout: renderTimeoutMs, reject: false },
  );
  if (result.code === 'ENOENT') throw new Error(`${program} is not on the PATH; install it`);
  if (result.failed) throw new Error(result.stderr.trim() || result.shortMessage);
  return parseManifest(result.stdout);
}

function createSource(
  path: string,
  manifest: KubernetesSource['manifest'],
  objects: readonly KubernetesObject[],
): KubernetesSource {
  const application = findApplication(objects);
  if (application === null) throw new Error('it has no StatefulSet or Deployment with pods');
  return { path, location: describePath(path), manifest, objects, ...application };
}

function describePath(path: string): string {
  return path === '.' ? 'this directory' : path;
}

/** Without the prefix, helm would take `charts/kv` for a chart in a repository. */
function toArgument(path: string): string {
  return path.startsWith('.') ? path : `./${path}`;
}

function readText(directory: string, path: string): string {
  return readTextFile(join(directory, path));
}
