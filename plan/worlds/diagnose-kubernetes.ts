import type { KubernetesOptions } from '../../core/system/kubernetes.ts';
import { type KubernetesFacts, inspectKubernetes } from '../../worlds/kubernetes/doctor.ts';
import { chooseHelperImage } from '../../worlds/kubernetes/world.ts';
import { messageOf } from '../../core/failure.ts';
import { isOwnerAlive, ownerMark } from '../../worlds/shared/owner.ts';
import type { MachineCheck } from './machine-check.ts';
import { findHelperImage } from './worlds.ts';

const what = 'world kubernetes';

/** Reports whether runs can use the cluster of a kubectl context, and what they have left there. */
export async function diagnoseKubernetes(
  context: string,
  helperImage: KubernetesOptions['helperImage'],
): Promise<readonly MachineCheck[]> {
  const helper = await chooseHelperImage(helperImage, findHelperImage);
  let facts: KubernetesFacts;
  try {
    facts = await inspectKubernetes(context, helper, ownerMark());
  } catch (error) {
    return [{ what, state: 'missing', found: messageOf(error) }];
  }
  const { version, helperProblem } = facts;
  const cluster = `Kubernetes ${version} in the context ${context}`;
  return [
    helperProblem === null
      ? { what, state: 'good', found: `${cluster}; ${helper.image} runs with NET_ADMIN` }
      : { what, state: 'missing', found: `${cluster}; ${helper.image} fails: ${helperProblem}` },
    ...describeStorage(facts),
    ...describeNamespaces(facts, context),
  ];
}

function describeStorage({ storageClass }: KubernetesFacts): readonly MachineCheck[] {
  if (storageClass === undefined) return [];
  const check = { what: 'default storage class', state: 'info' } as const;
  if (storageClass === null) {
    return [{ ...check, found: 'none; every volume claim must name a storageClassName' }];
  }
  if (!storageClass.retains) return [{ ...check, state: 'good', found: storageClass.name }];
  const found = `${storageClass.name} has the reclaim policy Retain, so every run leaves its volumes behind`;
  return [{ ...check, found, help: 'use a storage class with the policy Delete' }];
}

function describeNamespaces(
  { namespaces }: KubernetesFacts,
  context: string,
): readonly MachineCheck[] {
  return namespaces
    .filter(({ isTerminating }) => !isTerminating)
    .map(({ name, runId, owner }) => ({
      what: `namespace ${name}`,
      state: 'info',
      found: `run ${runId} on ${owner.split(':')[0] ?? ''}`,
      ...(isOwnerAlive(owner)
        ? {}
        : { help: `it has ended; run dtest clean --context ${context}` }),
    }));
}
