import { type Tags, parseAllDocuments } from 'yaml';
import { discoverSecrets } from '../../core/secrets/discover.ts';
import { addSecret } from '../../core/secrets/mask.ts';

/** An object of the Kubernetes API. Only the fields that all kinds share are typed. */
export interface KubernetesObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: ObjectMetadata;
  readonly [field: string]: unknown;
}

export interface ObjectMetadata {
  readonly name: string;
  readonly namespace?: string;
  readonly uid?: string;
  readonly resourceVersion?: string;
  readonly deletionTimestamp?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
}

/** Parses YAML or JSON documents into objects. Lists are flattened, and empty documents skipped. */
export function parseManifest(text: string): KubernetesObject[] {
  // Kubernetes reads YAML 1.1, in which 0644 is an octal number and `yes` is a boolean.
  const options = { version: '1.1', uniqueKeys: false, customTags: withoutTimes } as const;
  return parseAllDocuments(text, options).flatMap((document, index) => {
    const [error] = document.errors;
    if (error !== undefined) {
      throw new Error(`expected the manifest to be YAML, but it is not: ${error.message}`);
    }
    const value: unknown = document.toJS();
    return index === 0 && isPullNotice(value) ? [] : flatten(value);
  });
}

/** For a chart in an OCI registry, Helm 4 prints what it pulled before the objects. */
function isPullNotice(value: unknown): boolean {
  return (
    Object.keys(value ?? {})
      .sort()
      .join() === 'Digest,Pulled'
  );
}

/** Unlike YAML 1.1, Kubernetes leaves `2024-01-31` and `12:30` as strings. */
function withoutTimes(tags: Tags): Tags {
  return tags.filter(
    (tag) => typeof tag === 'string' || (tag.format !== 'TIME' && !tag.tag.endsWith(':timestamp')),
  );
}

function flatten(value: unknown): KubernetesObject[] {
  if (value === null || value === undefined) return [];
  const { apiVersion, kind, metadata, items } = value as Partial<KubernetesObject>;
  if (typeof kind === 'string' && kind.endsWith('List') && Array.isArray(items)) {
    return items.flatMap(flatten);
  }
  if ([apiVersion, kind, metadata?.name].every((field) => typeof field === 'string')) {
    discoverInObject(value as KubernetesObject);
    return [value as KubernetesObject];
  }
  throw new Error(
    `expected every document of the manifest to have apiVersion, kind and metadata.name, got ${describe(value)}`,
  );
}

function discoverInObject(object: KubernetesObject): void {
  discoverSecrets(object);
  if (object.kind !== 'Secret') return;
  const { data, stringData } = object as Partial<Record<'data' | 'stringData', object | null>>;
  for (const value of Object.values(stringData ?? {})) addSecret(String(value));
  for (const value of Object.values(data ?? {})) {
    addSecret(Buffer.from(String(value), 'base64').toString());
  }
}

/** Omits the values of fields, which may be secrets. */
function describe(value: unknown): string {
  if (typeof value !== 'object' || value === null)
    return `the text "${String(value).slice(0, 80)}"`;
  return `one with the fields ${Object.keys(value).join(', ')}`;
}

/** Formats an object as kubectl names it, such as `statefulset/kv`. */
export function formatObject({ kind, metadata }: KubernetesObject): string {
  return `${kind.toLowerCase()}/${metadata.name}`;
}
