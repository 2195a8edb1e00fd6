/* An unschedulable pod is what makes an autoscaler add a node, so that state is not final at once. */
import { findSchedulingProblem } from './problems.ts';
import type { ClusterEvent, Pod } from './resources.ts';

export interface SchedulingWatch {
  observePod(pod: Pod, isDeleted: boolean): void;
  observeEvent(event: ClusterEvent): void;
}

/** The Cluster Autoscaler looks for unschedulable pods every 10 s. */
const graceMs = 30_000;
/** How the Cluster Autoscaler and Karpenter announce a node for a pod. */
const scaleUpReasons = new Set(['TriggeredScaleUp', 'Nominated']);

/**
 * Reports a pod that stays unschedulable while no node is announced for it. After an announcement,
 * only the timeout of the pod's start applies.
 */
export function watchScheduling(report: (problem: string) => void): SchedulingWatch {
  const waiting = new Map<
    string | undefined,
    { problem: string; readonly timer: NodeJS.Timeout }
  >();
  const announced = new Set<string | undefined>();
  const forget = (uid: string | undefined): void => {
    clearTimeout(waiting.get(uid)?.timer);
    waiting.delete(uid);
  };
  return {
    observePod(pod, isDeleted) {
      const { uid } = pod.metadata;
      const problem = isDeleted || announced.has(uid) ? null : findSchedulingProblem(pod);
      if (problem === null) {
        forget(uid);
        return;
      }
      const giveUp = (): void =>
        report(
          `${waiting.get(uid)?.problem ?? problem} No autoscaler announced a node within ${graceMs / 1000} s; add one, or change what the pod requests`,
        );
      waiting.set(uid, {
        problem,
        timer: waiting.get(uid)?.timer ?? setTimeout(giveUp, graceMs).unref(),
      });
    },
    observeEvent({ reason = '', involvedObject: { uid } }) {
      if (!scaleUpReasons.has(reason)) return;
      announced.add(uid);
      forget(uid);
    },
  };
}
