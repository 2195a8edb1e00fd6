import { readdir, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { readTextFile } from '../../core/host/text-file.ts';
import type {
  KubernetesDeployment,
  ManifestValues,
  WorkloadReference,
} from '../../core/system/kubernetes.ts';
import { messageOf } from '../../core/message-of.ts';
import { assertKnown } from '../../core/options/nearest.ts';
import { nodeIds } from '../../core/cluster/node-id.ts';
import type { Role } from '../../core/system/roles.ts';
import { parseCommand } from './commands.ts';
import type { KubernetesNodes, SystemDefinition } from './definition.ts';
import type { Directory } from './directory.ts';
import type { NodeNames } from './node-names.ts';

interface DeploymentContext {
  /** The base of relative paths, and the working directory of a command. */
  readonly cwd: string;
  readonly directory: Directory;
  readonly names: NodeNames;
  readonly roles: readonly Role[] | undefined;
}

const manifestFile = /\.(?:ya?ml|json)$/i;
const commandTimeoutMs = 120_000;
const maxManifestBytes = 64 << 20;

/** Converts the definition's `kubernetes` field. Returns undefined if it has none. */
export function createKubernetesDeployment(
  { kubernetes, port, nodes = 3 }: SystemDefinition<unknown>,
  { cwd, directory, names, roles }: DeploymentContext,
): KubernetesDeployment | undefined {
  if (kubernetes === undefined) return undefined;
  validate(kubernetes);
  const workloads = listWorkloads(kubernetes, roles);
  const allNodes = nodeIds(roles?.flatMap((role) => role.nodes).length ?? nodes);
  // The threads of a benchmark load the system again, and start no cluster.
  for (const { name, role } of workloads.filter(({ kind }) => kind === 'StatefulSet')) {
    names.learn(
      (role?.nodes ?? allNodes).map((id, index) => ({
        id,
        address: `${name}-${index}`,
        hasUnknownPorts: true,
      })),
    );
  }
  return {
    workloads,
    entry: kubernetes.entry === undefined ? undefined : parseService(kubernetes.entry),
    hasDeclaredPorts: port !== undefined,
    render: (values) => renderManifest(kubernetes.manifest, cwd, values),
    learnPod: (pod) => directory.learnPod(pod),
  };
}

function validate(kubernetes: KubernetesNodes): void {
  const example = "{ manifest: 'kv.yaml', nodes: 'statefulset/kv' }";
  const { manifest } = Object(kubernetes) as Partial<Record<string, unknown>>;
  const words = [manifest].flat();
  if (words.length === 0 || words.some((word) => typeof word !== 'string' || word.trim() === '')) {
    throw new Error(
      `expected \`kubernetes\` to have files or a command as \`manifest\`, as in ${example}`,
    );
  }
  const fields = ['manifest', 'nodes', 'ports', 'entry'];
  assertKnown(Object.keys(kubernetes), fields, 'fields of `kubernetes`');
}

function listWorkloads(
  { nodes, ports = {} }: KubernetesNodes,
  roles: readonly Role[] = [],
): readonly WorkloadReference[] {
  if (typeof nodes !== 'object') {
    if (Object.keys(ports).length > 0) {
      throw new Error('expected `kubernetes.ports` only with a workload for each role; set `port`');
    }
    return [{ ...parseWorkload(nodes), role: roles.length === 1 ? roles[0] : undefined }];
  }
  const roleNames = roles.map(({ name }) => name);
  const given = Object.keys(nodes);
  if (given.length === 0 || given.toSorted().join() !== roleNames.toSorted().join()) {
    throw new Error(
      `expected \`kubernetes.nodes\` to have a workload for each of \`roles\` (${roleNames.join(', ') || 'there are none'}), got ${JSON.stringify(nodes)}`,
    );
  }
  assertKnown(Object.keys(ports), roleNames, 'the roles in `kubernetes.ports`');
  if (!Object.values(ports).every((port) => Number.isInteger(port) && port > 0 && port < 65_536)) {
    throw new Error(
      `expected \`kubernetes.ports\` to have ports from 1 to 65535, got ${JSON.stringify(ports)}`,
    );
  }
  const workloads = roles.map((role) => ({
    ...parseWorkload(nodes[role.name]),
    role,
    port: ports[role.name],
  }));
  if (new Set(workloads.map(({ kind, name }) => `${kind}/${name}`)).size < roles.length) {
    throw new Error(
      `expected each role in \`kubernetes.nodes\` to have its own workload, got ${JSON.stringify(nodes)}`,
    );
  }
  return workloads;
}

/** Accepts kubectl's spellings of the kinds. */
function parseWorkload(text: unknown): WorkloadReference {
  const pattern =
    /^(?:(statefulsets?(?:\.apps)?|sts)|deployments?(?:\.apps)?|deploy)\/([a-z\d.-]+)$/i;
  const [, statefulSet, name] = pattern.exec(String(text)) ?? [];
  if (name === undefined) {
    throw new Error(
      `expected \`kubernetes.nodes\` to name a StatefulSet or a Deployment, such as 'statefulset/kv' or 'deployment/api', got ${JSON.stringify(text)}`,
    );
  }
  return { kind: statefulSet === undefined ? 'Deployment' : 'StatefulSet', name };
}

function parseService(text: unknown): string {
  const [, name] = /^(?:services?|svc)\/([a-z\d-]+)$/i.exec(String(text)) ?? [];
  if (name !== undefined) return name;
  throw new Error(
    `expected \`kubernetes.entry\` to name a Service, such as 'service/api', got ${JSON.stringify(text)}`,
  );
}

/** Returns the text of a manifest's files or the output of its command, with placeholders replaced. */
export async function renderManifest(
  manifest: KubernetesNodes['manifest'],
  cwd: string,
  values: ManifestValues,
): Promise<string> {
  const fill = (text: string): string => replacePlaceholders(text, values);
  const words = parseCommand(manifest).map(fill);
  const files = await Promise.all(words.map((word) => listFiles(resolve(cwd, word))));
  if (files.includes(null)) return runCommand(words, cwd);
  const texts: string[] = [];
  for (const path of files.flatMap((each) => each ?? [])) {
    const text = fill(readManifestFile(path));
    await assertYaml(text, path);
    texts.push(text);
  }
  return texts.join('\n---\n');
}

/** Once the files are joined, an error could name neither its file nor its line. */
async function assertYaml(text: string, path: string): Promise<void> {
  const { parseAllDocuments } = await import('yaml');
  const documents = parseAllDocuments(text, { version: '1.1', uniqueKeys: false });
  const [error] = documents.flatMap(({ errors }) => errors);
  if (error !== undefined) throw new Error(`expected YAML in ${path}: ${error.message}`);
}

/** Leaves `${name}` and `{{name}}` alone, which belong to shell scripts and templates. */
function replacePlaceholders(text: string, { namespace, nodes, settings }: ManifestValues): string {
  const values = new Map(Object.entries({ ...settings, namespace, nodes: String(nodes) }));
  return text.replaceAll(
    /(?<![${])\{([\w.-]+)\}/g,
    (whole, name: string) => values.get(name) ?? whole,
  );
}

/** Lists the manifest files at a path. Returns null if it is neither such a file nor a directory. */
async function listFiles(path: string): Promise<readonly string[] | null> {
  if (manifestFile.test(path)) return [path];
  const isDirectory = (await stat(path).catch(() => null))?.isDirectory() === true;
  if (!isDirectory) return null;
  const names = (await readdir(path)).filter((name) => manifestFile.test(name));
  return names.sort().map((name) => join(path, name));
}

function readManifestFile(path: string): string {
  if (/[\\/](?:Chart|kustomization)\.ya?ml$/.test(path)) {
    throw new Error(
      `expected plain manifests, got ${path}; set \`kubernetes.manifest\` to a command, such as 'helm template ./chart -n {namespace}' or 'kubectl kustomize ./overlay'`,
    );
  }
  try {
    return readTextFile(path);
  } catch (cause) {
    throw new Error(`expected a manifest in ${path}: ${messageOf(cause)}`, { cause });
  }
}

async function runCommand([file = '', ...args]: readonly string[], cwd: string): Promise<string> {
  const options = {
    cwd,
    timeout: commandTimeoutMs,
    maxBuffer: maxManifestBytes,
    stripFinalNewline: false,
  };
  try {
    return (await execa(file, args, options)).stdout;
  } catch (cause) {
    const { code, stderr = '' } = cause as { readonly code?: unknown; readonly stderr?: string };
    const why = code === 'ENOENT' ? 'no such program, file or directory exists' : stderr.trim();
    throw new Error(
      `expected \`${file}\` to print the manifest, but it failed: ${why || messageOf(cause)}`,
      { cause },
    );
  }
}
