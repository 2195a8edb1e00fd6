/*
 * Decides which node a pod is. The pods of a StatefulSet have their node's name. Those of a Deployment
 * have random names, so each takes the place of one that has ended, and waits at the gate until then.
 */
import { isPodOf } from './instrument.ts';
import { type NodeState, updatePodState } from './reconciler.ts';
import { type Pod, isTerminating } from './resources.ts';

export interface PodAssignment {
  /** Records a change of a pod. Returns the changes that now concern a node, in order. */
  observe(pod: Pod, isDeleted: boolean): readonly PodChange[];
  /** Returns the node that a pod is or was. */
  findNode(podName: string): NodeState | undefined;
}

interface PodChange {
  readonly node: NodeState;
  readonly pod: Pod;
  readonly isDeleted: boolean;
}

export function createPodAssignment(nodes: readonly NodeState[]): PodAssignment {
  const owners = new Map(nodes.map((node) => [node.podName, node]));
  const unassigned = new Map<string, Pod>();
  const assign = (node: NodeState): PodChange[] => {
    const pod = [...unassigned.values()].find((each) => isPodOf(node.workload.object, each));
    if (pod === undefined) return [];
    node.podName = pod.metadata.name;
    unassigned.delete(node.podName);
    owners.set(node.podName, node);
    updatePodState(node, pod, false);
    return [{ node, pod, isDeleted: false }];
  };
  return {
    findNode: (podName) => owners.get(podName),
    observe(pod, isDeleted) {
      const { name } = pod.metadata;
      const node = owners.get(name);
      if (node?.podName === name) updatePodState(node, pod, isDeleted);
      if (node !== undefined || isDeleted || isTerminating(pod)) unassigned.delete(name);
      else unassigned.set(name, pod);
      return [
        ...(node === undefined ? [] : [{ node, pod, isDeleted }]),
        ...nodes.filter(isVacant).flatMap(assign),
      ];
    },
  };
}

/** A pod that its machine has evicted is never deleted, but stays in the phase `Failed`. */
function isVacant({ workload, current }: NodeState): boolean {
  if (workload.object.kind !== 'Deployment') return false;
  const hasEnded = ['Failed', 'Succeeded'].includes(current?.pod.status.phase ?? '');
  return current === undefined || current.isDeleted || hasEnded;
}
