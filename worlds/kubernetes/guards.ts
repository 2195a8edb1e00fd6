/* Checks, before anything is created, that a run cannot affect more than its own namespace. */
import { findHostAccess } from './host-access.ts';
import { type Kubectl, KubectlError } from './kubectl.ts';
import { type KubernetesObject, formatObject } from './objects.ts';

/** The ConfigMap in `kube-public` by which a cluster's administrator allows fault injection. */
const optInName = 'dtest-allowed';

/** For each kind of one API version, whether its objects belong to a namespace. */
type KindScopes = ReadonlyMap<string, boolean>;

interface ApiResource {
  readonly name: string;
  readonly kind: string;
  readonly namespaced: boolean;
}

/**
 * Rejects unless the cluster has opted in and every object stays within `kubectl.namespace`. The
 * error lists all offending objects.
 */
export async function assertSafeToDeploy(
  kubectl: Kubectl,
  objects: readonly KubernetesObject[],
): Promise<void> {
  const refusal = await explainNoOptIn(kubectl);
  if (refusal !== null) throw new Error(refusal);
  const scopes = await readScopes(kubectl, objects);
  const problems = objects.flatMap((object) =>
    [
      ...findScopeProblems(object, scopes.get(object.apiVersion), kubectl.namespace),
      ...findHostAccess(object),
    ].map((problem) => `  ${formatObject(object)} ${problem}`),
  );
  if (problems.length === 0) return;
  throw new Error(
    [
      "expected a manifest that affects only the run's namespace, but",
      ...problems,
      "Nothing was deployed. Remove these from the manifest, or turn them off in the chart's values.",
    ].join('\n'),
  );
}

/** Returns why dtest must not use the cluster, or null. Rejects if the cluster does not answer. */
export async function explainNoOptIn(kubectl: Kubectl): Promise<string | null> {
  const expected = `expected the cluster of the context "${kubectl.context}" to allow fault injection with the ConfigMap kube-public/${optInName}`;
  const request = ['get', 'configmap', optInName, '--namespace=kube-public', '--output=name'];
  try {
    if ((await kubectl.run([...request, '--ignore-not-found'])) !== '') return null;
  } catch (error) {
    if (!(error instanceof KubectlError && error.detail.includes('(Forbidden)'))) throw error;
    return `${expected}, but you may not read it: ${error.detail}. Ask an administrator for dtest's role.`;
  }
  return `${expected}, but it has none. If this is a test cluster, run: kubectl --context ${kubectl.context} --namespace kube-public create configmap ${optInName}`;
}

/** Asks only for the API versions in use, because full discovery fails if any extension is down. */
async function readScopes(
  kubectl: Kubectl,
  objects: readonly KubernetesObject[],
): Promise<ReadonlyMap<string, KindScopes>> {
  const versions = [...new Set(objects.map(({ apiVersion }) => apiVersion))];
  const entries = versions.map(
    async (version) => [version, await readKindScopes(kubectl, version)] as const,
  );
  return new Map(await Promise.all(entries));
}

async function readKindScopes(kubectl: Kubectl, apiVersion: string): Promise<KindScopes> {
  if (!/^(?:[a-z\d][a-z\d.-]*\/)?[a-z\d]+$/.test(apiVersion)) return new Map();
  const path = `/${apiVersion.includes('/') ? 'apis' : 'api'}/${apiVersion}`;
  try {
    const answer = await kubectl.run(['get', '--raw', path]);
    const { resources } = JSON.parse(answer) as { readonly resources: readonly ApiResource[] };
    const withoutSubresources = resources.filter(({ name }) => !name.includes('/'));
    return new Map(withoutSubresources.map(({ kind, namespaced }) => [kind, namespaced]));
  } catch (error) {
    if (error instanceof KubectlError && error.detail.includes('(NotFound)')) return new Map();
    throw error;
  }
}

function findScopeProblems(
  object: KubernetesObject,
  scopes: KindScopes | undefined,
  namespace: string,
): readonly string[] {
  const { apiVersion, kind, metadata } = object;
  // kubectl treats any object with this field as a list, and would create its items unchecked.
  if ('items' in object) return ['has items, but is not a List'];
  const isNamespaced = scopes?.get(kind);
  if (isNamespaced === undefined) {
    return [`has a kind that the cluster does not know: ${kind} in ${apiVersion}`];
  }
  if (!isNamespaced) return ['is cluster-wide'];
  // Charts render an unset namespace as null or as an empty string.
  const named = metadata.namespace ?? '';
  if (named === '' || named === namespace) return [];
  return [
    `is in the namespace "${named}"; omit metadata.namespace, or pass {namespace} to the manifest command`,
  ];
}
