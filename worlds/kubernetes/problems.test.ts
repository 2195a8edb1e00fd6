import { expect, it } from 'vitest';
import { findEventProblem, findPodProblem } from './problems.ts';
import type { ClusterEvent, Pod } from './resources.ts';

const context = { mayCreateObjects: false };

it.each([
  ['0/3 nodes are available: 3 Insufficient memory.', true],
  ['0/3 nodes are available: pod has unbound immediate PersistentVolumeClaims.', false],
])('the scheduler says "%s": whether that is final', (message, isFinal) => {
  const conditions = [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message }];
  const pod = { metadata: { name: 'db-0' }, status: { conditions } } as unknown as Pod;
  expect(findPodProblem(pod, context)).toBe(
    isFinal ? `pod/db-0 cannot be scheduled: ${message}` : null,
  );
});

it.each([
  ['FailedCreate', 'pods "db-0" is forbidden: violates PodSecurity "baseline:latest"', true],
  ['FailedCreate', 'pods "db-0" is forbidden: status unknown for quota: cpu', false],
  ['ProvisioningFailed', 'storageclass.storage.k8s.io "ssd" not found', true],
  ['ProvisioningFailed', 'rpc error: code = DeadlineExceeded', false],
  ['FailedMount', 'MountVolume.SetUp failed for volume "tls" : secret "tls" not found', true],
  ['FailedMount', 'MountVolume.SetUp failed : configmap "kube-root-ca.crt" not found', false],
])('the event %s "%s": whether it is final', (reason, message, isFinal) => {
  const event = { reason, message, involvedObject: { kind: 'Pod', name: 'db-0' } } as ClusterEvent;
  expect(findEventProblem(event, context)).toBe(isFinal ? `pod/db-0: ${reason}: ${message}` : null);
});
