import { expect, it } from 'vitest';
import { findEventProblem } from './problems.ts';
import type { ClusterEvent } from './resources.ts';

const context = { mayCreateObjects: false };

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
