import { describe, expect, it, onTestFinished } from 'vitest';
import { assertSafeToDeploy } from './guards.ts';
import { createKubectl } from './kubectl.ts';
import { parseManifest } from './objects.ts';
import { adminContext, testContext } from './testing/cluster.ts';

const kubectl = createKubectl(testContext, 'own');
const check = (manifest: string): Promise<void> =>
  assertSafeToDeploy(kubectl, parseManifest(manifest));

describe('assertSafeToDeploy', () => {
  it("accepts objects in the run's namespace or in none", async () => {
    const manifest = `
- { apiVersion: v1, kind: Secret, metadata: { name: a, namespace: own } }
- { apiVersion: v1, kind: Service, metadata: { name: b, namespace: null } }
- { apiVersion: apps/v1, kind: StatefulSet, metadata: { name: c } }`;
    await expect(check(`kind: List\nitems:${manifest}`)).resolves.toBeUndefined();
  });

  it('lists every object that reaches beyond the namespace, also within lists', async () => {
    const manifest = `
kind: List
items:
  - { apiVersion: v1, kind: Service, metadata: { name: a, namespace: shop } }
  - kind: List
    items: [{ apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: { name: b } }]
  - { apiVersion: example.com/v1, kind: Service, metadata: { name: c } }
  - { apiVersion: v1, kind: ConfigMap, metadata: { name: d }, items: [] }
  - { apiVersion: v1, kind: Pod, metadata: { name: e }, spec: { hostNetwork: true } }`;
    const message = await check(manifest).then(() => '', String);
    expect(message.split('\n').slice(1, -1)).toEqual([
      expect.stringContaining('service/a is in the namespace "shop"'),
      expect.stringContaining('priorityclass/b is cluster-wide'),
      expect.stringContaining('service/c has a kind that the cluster does not know'),
      expect.stringContaining('configmap/d has items'),
      expect.stringContaining('pod/e sets spec.hostNetwork'),
    ]);
  });

  it('refuses a cluster that has not opted in', async () => {
    const admin = createKubectl(adminContext, 'kube-public');
    await admin.run(['delete', 'configmap', 'dtest-allowed']);
    onTestFinished(async () => {
      await admin.run(['create', 'configmap', 'dtest-allowed']);
    });
    await expect(check('')).rejects.toThrow('create configmap dtest-allowed');
  });
});
