/* Each run has a separate namespace, whose annotations let any later dtest process find its owner. */
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../core/message-of.ts';
import { type Kubectl, KubectlError } from './kubectl.ts';
import type { KubernetesObject } from './objects.ts';

/** The run to which a namespace belongs. */
export interface NamespaceMark {
  readonly runId: string;
  /** The dtest process that created it (`WorldOptions.owner`). */
  readonly owner: string;
  readonly keep: boolean;
}

export interface RunNamespace extends NamespaceMark {
  readonly name: string;
  readonly isTerminating: boolean;
}

/** The admission policy in `role.yaml` has the same pattern. */
const namePattern = /^dtest-[0-9a-f]{10}$/;
const managedByLabel = 'app.kubernetes.io/managed-by';
/** Link faults need NET_ADMIN, which the Pod Security level `baseline` forbids. */
const privilegedLabel = { 'pod-security.kubernetes.io/enforce': 'privileged' };
const annotation = { run: 'dtest.run', owner: 'dtest.owner', keep: 'dtest.keep' } as const;
/** The ClusterRole in `role.yaml` that holds the permissions within a run's namespace. */
const runRole = 'dtest-run';
const setupTimeoutMs = 60_000;
const pollIntervalMs = 200;

/** The name is random, because runs on different machines may have the same ID. */
export function createNamespaceName(): string {
  return `dtest-${randomBytes(5).toString('hex')}`;
}

/** Creates `kubectl.namespace`, and resolves when the user can create pods in it. */
export async function createNamespace(kubectl: Kubectl, mark: NamespaceMark): Promise<void> {
  try {
    await createObject(kubectl, describeNamespace(kubectl.namespace, mark, privilegedLabel));
  } catch (error) {
    if (!(error instanceof KubectlError && error.detail.includes('denied'))) throw error;
    // A policy may forbid the label. The cluster's own level then applies, which suffices for some faults.
    await createObject(kubectl, describeNamespace(kubectl.namespace, mark, {}));
  }
  if (!(await isPermitted(kubectl, ['create', 'pods']))) await bindRunRole(kubectl);
  await waitForServiceAccount(kubectl);
}

function describeNamespace(
  name: string,
  { runId, owner, keep }: NamespaceMark,
  labels: Readonly<Record<string, string>>,
): KubernetesObject {
  const annotations = {
    [annotation.run]: runId,
    [annotation.owner]: owner,
    [annotation.keep]: String(keep),
  };
  return {
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name, labels: { [managedByLabel]: 'dtest', ...labels }, annotations },
  };
}

/** Asks the cluster whether the user may do something, such as `['create', 'pods']`. */
export async function isPermitted(kubectl: Kubectl, action: readonly string[]): Promise<boolean> {
  // kubectl fails if the answer is no. Any other failure recurs in the next command.
  return kubectl.run(['auth', 'can-i', ...action]).then(
    () => true,
    () => false,
  );
}

/** dtest's role has no access to any namespace until it is bound there. */
async function bindRunRole(kubectl: Kubectl): Promise<void> {
  const user = await kubectl.run(['auth', 'whoami', '-o=jsonpath={.status.userInfo.username}']);
  const apiGroup = 'rbac.authorization.k8s.io';
  try {
    await createObject(kubectl, {
      apiVersion: `${apiGroup}/v1`,
      kind: 'RoleBinding',
      metadata: { name: runRole },
      roleRef: { apiGroup, kind: 'ClusterRole', name: runRole },
      subjects: [{ apiGroup, kind: 'User', name: user }],
    });
  } catch (error) {
    throw new Error(
      `expected ${user} to be allowed to create pods in a new namespace, or to bind the ClusterRole ${runRole} there; ask an administrator for dtest's role. ${messageOf(error)}`,
      { cause: error },
    );
  }
}

export async function createObject(kubectl: Kubectl, object: KubernetesObject): Promise<void> {
  await kubectl.run(['create', '--validate=false', '--filename=-'], {
    input: JSON.stringify(object),
  });
}

/** Pods are rejected until a controller has created the namespace's default service account. */
async function waitForServiceAccount(kubectl: Kubectl): Promise<void> {
  const deadline = performance.now() + setupTimeoutMs;
  for (;;) {
    try {
      await kubectl.run(['get', 'serviceaccount', 'default', '--output=name']);
      return;
    } catch (error) {
      // A new role binding also takes a moment to apply.
      const isPending = error instanceof KubectlError && /NotFound|Forbidden/.test(error.detail);
      if (!isPending) throw error;
      if (performance.now() > deadline) {
        throw new Error(
          `expected the service account "default" in the namespace ${kubectl.namespace} within ${setupTimeoutMs / 1000} s; check the cluster's controller manager`,
          { cause: error },
        );
      }
    }
    await sleep(pollIntervalMs);
  }
}

/** Starts the deletion of `kubectl.namespace`, which the cluster completes on its own. */
export async function deleteNamespace(kubectl: Kubectl): Promise<void> {
  const options = ['--wait=false', '--ignore-not-found'];
  await kubectl.run(['delete', 'namespace', kubectl.namespace, ...options]);
  // Only shortens the wait: a paused node would use up its whole grace period.
  await kubectl
    .run(['delete', 'pods', '--all', '--grace-period=1', ...options])
    .catch(() => undefined);
}

/** Lists the namespaces that dtest created, in the whole cluster. */
export async function listRunNamespaces(kubectl: Kubectl): Promise<readonly RunNamespace[]> {
  const selector = `--selector=${managedByLabel}=dtest`;
  const answer = await kubectl.run(['get', 'namespaces', selector, '--output=json']);
  const { items } = JSON.parse(answer) as { readonly items: readonly KubernetesObject[] };
  return items.flatMap(({ metadata: { name, annotations = {}, deletionTimestamp } }) => {
    const runId = annotations[annotation.run];
    const owner = annotations[annotation.owner];
    if (!namePattern.test(name) || runId === undefined || owner === undefined) return [];
    const keep = annotations[annotation.keep] === 'true';
    return [{ name, runId, owner, keep, isTerminating: deletionTimestamp !== undefined }];
  });
}
