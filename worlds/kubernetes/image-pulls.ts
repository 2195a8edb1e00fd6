/* The kubelet repeats a pull that has failed, and even fails one itself when it throttles them. */
import { describeWaitingContainer } from './problems.ts';
import { type Pod, isTerminating, listContainerStatuses } from './resources.ts';

/** The kubelet waits 10 s before the second attempt, and 20 s before the third. */
const maxFailedPulls = 3;

/** Returns a function that sees each state of a pod, and says why it will never start once a pull keeps failing. */
export function watchImagePulls(): (pod: Pod) => string | null {
  const containers = new Map<string, { readonly reason: string; readonly failures: number }>();
  return (pod) => {
    if (isTerminating(pod)) return null;
    for (const status of listContainerStatuses(pod)) {
      const key = `${pod.metadata.uid} ${status.name}`;
      const { reason = '' } = status.state?.waiting ?? {};
      const before = containers.get(key) ?? { reason: '', failures: 0 };
      // Between two attempts, the reason is `ImagePullBackOff`.
      const failures =
        before.failures + Number(reason === 'ErrImagePull' && before.reason !== reason);
      containers.set(key, { reason, failures });
      if (failures >= maxFailedPulls)
        return `after ${failures} attempts, ${describeWaitingContainer(pod, status, true)}`;
    }
    return null;
  };
}
