import { execFile } from 'node:child_process';
import { readFile, readdir, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import type { KubernetesDeployment, ManifestValues } from '../../core/kubernetes.ts';
import { messageOf } from '../../core/message-of.ts';
import { assertKnown } from '../../core/nearest.ts';
import { nodeIds } from '../../core/node-id.ts';
import { parseCommand } from './commands.ts';
import type { KubernetesNodes, SystemDefinition } from './definition.ts';
import type { Directory } from './directory.ts';
import type { NodeNames } from './node-names.ts';

interface DeploymentContext {
  /** The base of relative paths, and the working directory of a command. */
  readonly folder: string;
  readonly directory: Directory;
  readonly names: NodeNames;
}

const manifestFile = /\.(?:ya?ml|json)$/i;
const commandTimeoutMs = 120_000;
const maxManifestBytes = 64 << 20;

/** Converts the definition's `kubernetes` field. Returns undefined if it has none. */
export function createKubernetesDeployment(
  { kubernetes, port, nodes = 3 }: SystemDefinition<unknown>,
  { folder, directory, names }: DeploymentContext,
): KubernetesDeployment | undefined {
  if (kubernetes === undefined) return undefined;
  const statefulSet = validate(kubernetes);
  // The threads of a benchmark load the system again, and start no cluster.
  names.learn(
    nodeIds(nodes).map((id, index) => ({
      id,
      address: `${statefulSet}-${index}`,
      hasUnknownPorts: true,
    })),
  );
  return {
    statefulSet,
    hasDeclaredPorts: port !== undefined,
    render: (values) => renderManifest(kubernetes.manifest, folder, values),
    learnPod: (pod) => directory.learnPod(pod),
  };
}

/** Throws if the field is malformed, and returns the name of the StatefulSet. */
function validate(kubernetes: KubernetesNodes): string {
  const example = "{ manifest: 'kv.yaml', nodes: 'statefulset/kv' }";
  const { manifest, nodes } = Object(kubernetes) as Partial<Record<string, unknown>>;
  const words = [manifest].flat();
  if (words.length === 0 || words.some((word) => typeof word !== 'string' || word.trim() === '')) {
    throw new Error(
      `expected \`kubernetes\` to have files or a command as \`manifest\`, as in ${example}`,
    );
  }
  assertKnown(Object.keys(kubernetes), ['manifest', 'nodes'], 'fields of `kubernetes`');
  const [, name] = /^(?:statefulsets?(?:\.apps)?|sts)\/([a-z\d.-]+)$/i.exec(String(nodes)) ?? [];
  if (name !== undefined) return name;
  throw new Error(
    `expected \`kubernetes.nodes\` to name a StatefulSet, as in ${example}, got ${JSON.stringify(nodes)}`,
  );
}

/** Returns the text of a manifest's files or the output of its command, with placeholders replaced. */
export async function renderManifest(
  manifest: KubernetesNodes['manifest'],
  folder: string,
  values: ManifestValues,
): Promise<string> {
  const fill = (text: string): string => replacePlaceholders(text, values);
  const words = parseCommand(manifest).map(fill);
  const files = await Promise.all(words.map((word) => listFiles(resolve(folder, word))));
  if (files.includes(null)) return runCommand(words, folder);
  const texts = await Promise.all(files.flatMap((each) => each ?? []).map(readManifestFile));
  return texts.map(fill).join('\n---\n');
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

async function readManifestFile(path: string): Promise<string> {
  if (/[\\/](?:Chart|kustomization)\.ya?ml$/.test(path)) {
    throw new Error(
      `expected plain manifests, got ${path}; set \`kubernetes.manifest\` to a command, such as 'helm template ./chart -n {namespace}' or 'kubectl kustomize ./overlay'`,
    );
  }
  return readFile(path, 'utf8').catch((cause: unknown) => {
    throw new Error(`expected a manifest in ${path}: ${messageOf(cause)}`, { cause });
  });
}

async function runCommand([file = '', ...args]: readonly string[], cwd: string): Promise<string> {
  const options = { cwd, timeout: commandTimeoutMs, maxBuffer: maxManifestBytes };
  try {
    return (await promisify(execFile)(file, args, options)).stdout;
  } catch (cause) {
    const { code, stderr = '' } = cause as { readonly code?: unknown; readonly stderr?: string };
    const why = code === 'ENOENT' ? 'no such program, file or directory exists' : stderr.trim();
    throw new Error(
      `expected \`${file}\` to print the manifest, but it failed: ${why || messageOf(cause)}`,
      { cause },
    );
  }
}
