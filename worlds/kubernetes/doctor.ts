/* Finds out whether a cluster is ready for `--world kubernetes`. */
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../core/message-of.ts';
import { readServerVersion } from './cluster.ts';
import { explainNoOptIn } from './guards.ts';
import { type HelperImage, createHelperCheckPod } from './instrument.ts';
import { type Kubectl, createKubectl } from './kubectl.ts';
import {
  type RunNamespace,
  createNamespace,
  createNamespaceName,
  createObject,
  deleteNamespace,
  listRunNamespaces,
} from './namespace.ts';
import type { KubernetesObject } from './objects.ts';
import { findPodProblem, findSchedulingProblem } from './problems.ts';
import type { Pod } from './resources.ts';

export interface KubernetesFacts {
  readonly version: string;
  /** The namespaces of runs, whether or not their owners are still running. */
  readonly namespaces: readonly RunNamespace[];
  /** Null if the cluster has no default class, and undefined if the user may not list them. */
  readonly storageClass: StorageClassFact | null | undefined;
  /** Why the helper cannot run with the capabilities for link faults, or null if it can. */
  readonly helperProblem: string | null;
}

export interface StorageClassFact {
  readonly name: string;
  /** Whether its volumes outlive their claims. */
  readonly retains: boolean;
}

const helperTimeoutMs = 120_000;
const pollIntervalMs = 500;

/**
 * Runs the helper image in a temporary namespace. Rejects if no run could use the cluster, for
 * example because it is unreachable or has not opted in.
 */
export async function inspectKubernetes(
  context: string,
  helper: HelperImage,
  owner: string,
): Promise<KubernetesFacts> {
  const kubectl = createKubectl(context, createNamespaceName());
  const version = await readServerVersion(kubectl);
  const refusal = await explainNoOptIn(kubectl);
  if (refusal !== null) throw new Error(refusal);
  const namespaces = await listRunNamespaces(kubectl);
  const storageClass = await findDefaultStorageClass(kubectl).catch(() => undefined);
  try {
    await createNamespace(kubectl, { runId: 'doctor', owner, keep: false });
    const helperProblem = await tryHelper(kubectl, helper).catch(messageOf);
    return { version, namespaces, storageClass, helperProblem };
  } finally {
    // A failure here must not hide why the namespace could not be created. `dtest clean` finds it.
    await deleteNamespace(kubectl).catch(() => undefined);
  }
}

async function findDefaultStorageClass(kubectl: Kubectl): Promise<StorageClassFact | null> {
  const answer = await kubectl.run(['get', 'storageclasses', '--output=json']);
  const { items } = JSON.parse(answer) as { readonly items: readonly KubernetesObject[] };
  const found = items.find(
    ({ metadata }) =>
      metadata.annotations?.['storageclass.kubernetes.io/is-default-class'] === 'true',
  );
  if (found === undefined) return null;
  return { name: found.metadata.name, retains: found.reclaimPolicy === 'Retain' };
}

async function tryHelper(kubectl: Kubectl, helper: HelperImage): Promise<string | null> {
  const manifest = createHelperCheckPod({ helper, linkFaults: true, isUnconfined: false });
  const { name } = manifest.metadata;
  await createObject(kubectl, manifest);
  const deadline = performance.now() + helperTimeoutMs;
  let unschedulable: string | null = null;
  while (performance.now() < deadline) {
    await sleep(pollIntervalMs);
    const pod = JSON.parse(await kubectl.run(['get', 'pod', name, '--output=json'])) as Pod;
    unschedulable = findSchedulingProblem(pod);
    const problem = findPodProblem(pod, { mayCreateObjects: false });
    if (problem !== null || pod.status.phase === 'Succeeded') return problem;
    if (pod.status.phase === 'Failed') {
      return `it can use neither nftables nor iptables: ${await kubectl.run(['logs', name])}`;
    }
  }
  return `expected its pod to run within ${helperTimeoutMs / 1000} s, but ${unschedulable ?? 'it is still pending'}`;
}
