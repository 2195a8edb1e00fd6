import { describe, expect, it } from 'vitest';
import { findHostAccess } from './host-access.ts';
import { parseManifest } from './objects.ts';

function findIn(fields: string): readonly string[] {
  const manifest = `{ apiVersion: v1, kind: Any, metadata: { name: a }, ${fields} }`;
  return parseManifest(manifest).flatMap(findHostAccess);
}

const inPod = (fields: string): string => `spec: { template: { spec: { ${fields} } } }`;
const inContainer = (fields: string): string => inPod(`initContainers: [{}, { ${fields} }]`);

describe('findHostAccess', () => {
  it.each([
    [inPod('hostNetwork: true'), 'spec.template.spec.hostNetwork'],
    [inPod('hostPID: yes'), 'hostPID'],
    [inPod('hostIPC: true'), 'hostIPC'],
    [inPod('volumes: [{ name: data, hostPath: { path: /srv } }]'), 'volumes[0].hostPath'],
    [inContainer('ports: [{ hostPort: 7000 }]'), 'initContainers[1].ports[0].hostPort'],
    [inContainer('securityContext: { privileged: true }'), 'privileged'],
    [inContainer('securityContext: { capabilities: { add: [KILL, sys_time] } }'), ': sys_time can'],
    [inContainer('securityContext: { capabilities: { add: [ALL] } }'), ': ALL can'],
    ['spec: { externalIPs: [192.0.2.1] }', 'externalIPs'],
    ['spec: { volumeClaimTemplates: [{ spec: { volumeName: orders } }] }', 'existing volume'],
    ['spec: { data: { podTemplate: { hostNetwork: true } } }', 'spec.data.podTemplate.hostNetwork'],
  ])('refuses %s', (fields, problem) => {
    expect(findIn(fields)).toEqual([expect.stringContaining(problem)]);
  });

  it.each([
    inPod('hostNetwork: false, hostPID: null, volumes: [{ emptyDir: {}, hostPath: null }]'),
    inContainer('ports: [{ hostPort: 0 }], securityContext: { privileged: false }'),
    inContainer('securityContext: { capabilities: { add: [CAP_IPC_LOCK], drop: [ALL] } }'),
    'spec: { externalIPs: [], selector: { privileged: "true" } }',
    'data: { hostPath: /srv }',
  ])('accepts %s', (fields) => {
    expect(findIn(fields)).toEqual([]);
  });
});
