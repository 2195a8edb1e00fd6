/* Recognizes the states in which waiting for a pod is pointless, and quotes Kubernetes' own message. */
import { relayName, sidecarName } from './instrument.ts';
import type { KubernetesObject } from './objects.ts';
import { type ClusterEvent, type Pod, isTerminating, listContainerStatuses } from './resources.ts';

export interface ProblemContext {
  /** A Job or a custom resource may still create a Secret or ConfigMap that a pod lacks. */
  readonly mayCreateObjects: boolean;
}

/** No further pull can cure these. `image-pulls.ts` handles the others. */
const imageErrors = ['ErrImageNeverPull', 'InvalidImageName', 'ImageInspectError'];
const helperAdvice =
  "Load dtest's helper image into the cluster, or push it to a registry and pass --helper-image";
/** The scheduler reports these while volumes are being provisioned. */
const pendingClaims = /unbound immediate PersistentVolumeClaims|persistentvolumeclaim .* not found/;
/** A controller reports these until a new namespace has been set up. */
const pendingAdmission = /status unknown for quota|already exists|serviceaccount "default" not/;

export function createProblemContext(objects: readonly KubernetesObject[]): ProblemContext {
  const isCustom = ({ apiVersion }: KubernetesObject): boolean =>
    apiVersion.includes('.') && !/^(?:networking|rbac\.authorization)\.k8s\.io\//.test(apiVersion);
  return { mayCreateObjects: objects.some((object) => object.kind === 'Job' || isCustom(object)) };
}

/** Returns why no existing node can take a pod, or null if one can or soon may. */
export function findSchedulingProblem(pod: Pod): string | null {
  const { conditions = [], nominatedNodeName } = pod.status;
  const { message } = conditions.find(({ reason }) => reason === 'Unschedulable') ?? {};
  if (message === undefined || pendingClaims.test(message)) return null;
  if (isTerminating(pod) || nominatedNodeName !== undefined) return null;
  return `pod/${pod.metadata.name} cannot be scheduled: ${message}`;
}

/** Returns why a pod will never start, or null if it still may. */
export function findPodProblem(pod: Pod, { mayCreateObjects }: ProblemContext): string | null {
  if (isTerminating(pod)) return null;
  const name = `pod/${pod.metadata.name}`;
  const statuses = listContainerStatuses(pod);
  if (pod.status.phase === 'Failed' && statuses.length === 0) {
    return `${name} was rejected by its node: ${pod.status.message ?? ''}`;
  }
  for (const status of statuses) {
    const { reason = '', message = '' } = status.state?.waiting ?? {};
    if (imageErrors.includes(reason)) return describeWaitingContainer(pod, status, true);
    const isPending = /timed out|failed to sync/.test(message);
    const mayAppear = mayCreateObjects && message.includes('not found');
    if (reason === 'CreateContainerConfigError' && !isPending && !mayAppear)
      return describeWaitingContainer(pod, status, false);
  }
  return null;
}

export function describeWaitingContainer(
  pod: Pod,
  { name, state }: ReturnType<typeof listContainerStatuses>[number],
  lacksImage: boolean,
): string {
  const { reason = '', message = '' } = state?.waiting ?? {};
  const problem = `the container ${name} of pod/${pod.metadata.name} cannot start: ${reason}: ${message}`;
  return lacksImage && [sidecarName, relayName].includes(name)
    ? `${problem}. ${helperAdvice}`
    : problem;
}

/** Returns the text of an event which shows that a pod will never exist or start, or else null. */
export function findEventProblem(
  event: ClusterEvent,
  { mayCreateObjects }: ProblemContext,
): string | null {
  const { reason, message = '' } = event;
  const lacksObject = /(?:secret|configmap) "(?!kube-root-ca\.crt)[^"]*" not found/.test(message);
  const isFatal =
    (reason === 'FailedCreate' && !pendingAdmission.test(message)) ||
    (reason === 'ProvisioningFailed' && /storageclass.* not found/.test(message)) ||
    (reason === 'FailedBinding' && message.includes('no storage class is set')) ||
    (reason === 'FailedMount' && lacksObject && !mayCreateObjects);
  return isFatal ? formatEvent(event) : null;
}

export function formatEvent({ involvedObject, reason = '', message = '' }: ClusterEvent): string {
  return `${involvedObject.kind.toLowerCase()}/${involvedObject.name}: ${reason}: ${message.trim()}`;
}
