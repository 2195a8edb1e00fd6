/* The cluster that `.ci/kube` starts. Tests always name one of its contexts. */
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '../../../core/testing/eventually.ts';

/** Has only the permissions of `role.yaml`. */
export const testContext = 'dtest-kube';
export const adminContext = 'dtest-kube-admin';

/** Like `eventually`, but polls slowly, because each poll starts kubectl. */
export function eventuallyInCluster<Found>(
  awaited: string,
  poll: () => Promise<Found>,
): ReturnType<typeof eventually<Found>> {
  return eventually(awaited, async () => {
    await sleep(1000);
    return poll();
  });
}
