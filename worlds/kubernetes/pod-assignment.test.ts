import { expect, it } from 'vitest';
import { readManifest } from './manifest.ts';
import { createPodAssignment } from './pod-assignment.ts';
import type { NodeState } from './reconciler.ts';
import type { Pod } from './resources.ts';

const manifest = `
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec: { replicas: 2, template: { spec: { containers: [{ name: web }] } } }
`;

function createNodes(): NodeState[] {
  const { workloads } = readManifest(manifest, {
    workloads: [{ kind: 'Deployment', name: 'web' }],
    nodes: ['n1', 'n2'],
    hasDeclaredPorts: false,
    ports: [],
  });
  return workloads.flatMap((workload) =>
    workload.nodes.map((id) => ({
      id,
      workload,
      podName: '',
      isHeld: false,
      version: 'original' as const,
    })),
  );
}

function createPod(name: string, phase = 'Running', workload = 'deployment/web'): Pod {
  const metadata = { name, uid: name, annotations: { 'dtest.workload': workload } };
  return { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers: [] }, status: { phase } };
}

it("a Deployment's new pod becomes a node only when its predecessor is gone", () => {
  const nodes = createNodes();
  const assignment = createPodAssignment(nodes);
  assignment.observe(createPod('other', 'Running', 'deployment/other'), false);
  for (const name of ['a', 'b', 'c', 'd']) assignment.observe(createPod(name), false);
  assignment.observe(createPod('c'), true);
  expect(nodes.map(({ podName }) => podName)).toEqual(['a', 'b']);

  expect(assignment.observe(createPod('b'), true)).toMatchObject([
    { node: { id: 'n2' }, pod: { metadata: { name: 'b' } }, isDeleted: true },
    { node: { id: 'n2' }, pod: { metadata: { name: 'd' } }, isDeleted: false },
  ]);
  expect(nodes.map(({ podName }) => podName)).toEqual(['a', 'd']);
});

it('a failed pod is replaced, and its later changes do not displace its successor', () => {
  const nodes = createNodes();
  const assignment = createPodAssignment(nodes);
  for (const name of ['a', 'b', 'c']) assignment.observe(createPod(name), false);
  assignment.observe(createPod('a', 'Failed'), false);
  assignment.observe(createPod('a', 'Failed'), false);
  expect(nodes.map(({ current }) => current?.pod.metadata.name)).toEqual(['c', 'b']);
  expect(assignment.findNode('a')?.id).toBe('n1');
});
