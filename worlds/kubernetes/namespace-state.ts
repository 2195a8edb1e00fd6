/* Watches the run's namespace, and passes what happens there on to the nodes. */
import type { ContainerHistory } from './container-history.ts';
import { watchImagePulls } from './image-pulls.ts';
import { sidecarName } from './instrument.ts';
import { formatObject } from './objects.ts';
import { createPodAssignment } from './pod-assignment.ts';
import { createProblemContext, findEventProblem, findPodProblem, formatEvent } from './problems.ts';
import type { NodeContext, NodeState } from './reconciler.ts';
import { type ClusterEvent, type Pod, listContainerStatuses } from './resources.ts';
import { watchScheduling } from './scheduling.ts';
import { watchResources } from './watch.ts';

export interface WatchedNode {
  readonly state: NodeState;
  readonly history: ContainerHistory;
}

export interface NamespaceState {
  getPod(name: string): Pod | undefined;
  /** By name, the labels of every pod that has existed. */
  readonly podLabels: ReadonlyMap<string, Readonly<Record<string, string>>>;
  /** Describes a pod's state and the latest warning that may explain it. */
  describePod(name: string): string;
  /** Like `describePod`, for a node that may not have a pod yet. */
  describeNode(node: NodeState): string;
}

/** Starts the watches. A pod that can never start makes the cluster fail. */
export async function watchNamespace(
  nodes: readonly WatchedNode[],
  context: Pick<NodeContext, 'kubectl' | 'lifecycle' | 'deployment'>,
): Promise<NamespaceState> {
  const pods = new Map<string, Pod>();
  const podLabels = new Map<string, Readonly<Record<string, string>>>();
  const warnings: ClusterEvent[] = [];
  const problemContext = createProblemContext(context.deployment.manifest.others);
  const assignment = createPodAssignment(nodes.map(({ state }) => state));
  const findHistory = (node: NodeState | undefined): ContainerHistory | undefined =>
    nodes.find(({ state }) => state === node)?.history;
  const report = (problem: string | null): void => {
    if (problem !== null) context.lifecycle.fail(new Error(problem));
  };
  const scheduling = watchScheduling(report);
  const findPullProblem = watchImagePulls();
  const onPod = (pod: Pod, isDeleted: boolean): void => {
    const { name, labels = {} } = pod.metadata;
    podLabels.set(name, labels);
    if (isDeleted) pods.delete(name);
    else pods.set(name, pod);
    for (const change of assignment.observe(pod, isDeleted)) {
      findHistory(change.node)?.observePod(change.pod, change.isDeleted);
    }
    scheduling.observePod(pod, isDeleted);
    if (!isDeleted) report(findPodProblem(pod, problemContext) ?? findPullProblem(pod));
  };
  const onEvent = (event: ClusterEvent, isDeleted: boolean): void => {
    if (isDeleted) return;
    const { name, fieldPath = '' } = event.involvedObject;
    findHistory(assignment.findNode(name))?.observeEvent(event);
    scheduling.observeEvent(event);
    // The closed gate is a failing probe.
    if (event.type === 'Warning' && !fieldPath.includes(sidecarName)) warnings.push(event);
    warnings.splice(0, warnings.length - maxWarnings);
    report(findEventProblem(event, problemContext));
  };
  await Promise.all([
    watchResources('pods', context, onPod),
    watchResources('events', context, onEvent),
  ]);
  const describePod = (name: string): string => {
    const pod = pods.get(name);
    const isRelevant = ({ involvedObject: { kind, uid } }: ClusterEvent): boolean =>
      kind !== 'Pod' || uid === pod?.metadata.uid;
    const warning = warnings.findLast(isRelevant);
    const state = pod === undefined ? 'does not exist' : describeStatus(pod);
    return `pod/${name} ${state}${warning === undefined ? '' : ` (${formatEvent(warning)})`}`;
  };
  return {
    getPod: (name) => pods.get(name),
    podLabels,
    describePod,
    describeNode: ({ podName, workload }) =>
      podName === '' ? `${formatObject(workload.object)} has too few pods` : describePod(podName),
  };
}

const maxWarnings = 200;

function describeStatus(pod: Pod): string {
  if (pod.metadata.deletionTimestamp !== undefined) return 'is Terminating';
  const waiting = listContainerStatuses(pod).find(({ state }) => state?.waiting !== undefined);
  const detail =
    waiting === undefined
      ? ''
      : `, ${waiting.name}: ${waiting.state?.waiting?.reason ?? 'waiting'}`;
  return `is ${pod.status.phase ?? 'Pending'}${detail}`;
}
