import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { cleanNamespaces, waitForDeletions } from './clean.ts';
import { acceptsUnconfinedSidecar } from './deployment.ts';
import { type Kubectl, createKubectl } from './kubectl.ts';
import {
  createNamespace,
  createNamespaceName,
  deleteNamespace,
  isPermitted,
  listRunNamespaces,
} from './namespace.ts';
import { adminContext, eventuallyInCluster, testContext } from './testing/cluster.ts';

async function createRunNamespace(runId: string, owner: string, keep = false): Promise<Kubectl> {
  const kubectl = createKubectl(testContext, createNamespaceName());
  onTestFinished(() => deleteNamespace(kubectl));
  await createNamespace(kubectl, { runId, owner, keep });
  return kubectl;
}

describe("dtest's role", () => {
  it("has access to a run's namespace, and to no other", async () => {
    const own = await createRunNamespace('role', 'elsewhere:1:1');
    expect(await isPermitted(own, ['create', 'pods', '--subresource=exec'])).toBe(true);

    const admin = createKubectl(adminContext, `dtest-tools-${own.namespace}`);
    await admin.run(['create', 'namespace', admin.namespace]);
    onTestFinished(() => deleteNamespace(admin));
    const other = createKubectl(testContext, admin.namespace);
    const bind = ['create', 'rolebinding', 'run', '--clusterrole=dtest-run', '--group=dtest'];
    await expect(other.run(['get', 'pods'])).rejects.toThrow('Forbidden');
    await expect(other.run(['get', 'secrets'])).rejects.toThrow('Forbidden');
    await expect(other.run(bind)).rejects.toThrow('only the namespaces of its runs');
    await expect(deleteNamespace(other)).rejects.toThrow('only the namespaces of its runs');
  });
});

describe('createNamespace', () => {
  it('omits the Pod Security label if a policy forbids it', async () => {
    const label = 'pod-security.kubernetes.io/enforce';
    const input = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: { name: no-label }
spec:
  matchConstraints:
    resourceRules: [{ apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [namespaces] }]
  validations:
    - expression: >-
        object.metadata.?annotations[?'dtest.run'].orValue('') != 'no-label' ||
        !('${label}' in object.metadata.labels)
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: { name: no-label }
spec: { policyName: no-label, validationActions: [Deny] }`;
    const admin = createKubectl(adminContext, 'default');
    await admin.run(['apply', '--filename=-'], { input });
    onTestFinished(async () => {
      await admin.run(['delete', '--filename=-'], { input });
    });
    // A new policy takes a moment to apply.
    const labels = await eventuallyInCluster('a namespace without the label', async () => {
      const { namespace } = await createRunNamespace('no-label', 'elsewhere:4:4');
      const found = await admin.run(['get', 'namespace', namespace, '--show-labels']);
      return !found.includes(label) && found;
    });
    expect(labels).toContain('managed-by=dtest');
  });
});

describe('deleteNamespace', () => {
  it("works although the user's kuberc makes deletions interactive", async () => {
    const directory = mkdtempSync(join(tmpdir(), 'dtest-kuberc-'));
    onTestFinished(() => {
      vi.unstubAllEnvs();
      rmSync(directory, { recursive: true });
    });
    const preferences = `
apiVersion: kubectl.config.k8s.io/v1beta1
kind: Preference
defaults: [{ command: delete, options: [{ name: interactive, default: 'true' }] }]`;
    writeFileSync(join(directory, 'kuberc'), preferences);
    const kubectl = await createRunNamespace('kuberc', 'elsewhere:6:6');
    vi.stubEnv('KUBERC', join(directory, 'kuberc'));
    await deleteNamespace(kubectl);
    const remaining = await listRunNamespaces(kubectl);
    expect(remaining.filter((each) => each.runId === 'kuberc' && !each.isTerminating)).toEqual([]);
  });
});

describe('the sidecar', () => {
  it('is unconfined by AppArmor only if the Pod Security level allows that', async () => {
    const helper = { image: 'never-run', imagePullPolicy: 'Never' } as const;
    const kubectl = await createRunNamespace('unconfined', 'elsewhere:5:5');
    expect(await acceptsUnconfinedSidecar(kubectl, helper)).toBe(true);

    const level = 'pod-security.kubernetes.io/enforce=baseline';
    const admin = createKubectl(adminContext, kubectl.namespace);
    await admin.run(['label', '--overwrite', 'namespace', kubectl.namespace, level]);
    await eventuallyInCluster(
      'a refusal',
      async () => !(await acceptsUnconfinedSidecar(kubectl, helper)),
    );
  });
});

describe('cleanNamespaces', () => {
  it('removes the namespaces of dead owners, and kept ones only on request', async () => {
    const [dead, kept, alive] = await Promise.all([
      createRunNamespace('dead', 'elsewhere:2:2'),
      createRunNamespace('kept', 'elsewhere:2:2', true),
      createRunNamespace('alive', 'elsewhere:3:3'),
    ]);
    const isAlive = (owner: string): boolean => owner !== 'elsewhere:2:2';

    expect(await cleanNamespaces(testContext, { isAlive, includeKept: false })).toEqual([
      `run dead: removed the namespace ${dead.namespace}`,
    ]);
    expect(await cleanNamespaces(testContext, { isAlive, includeKept: true })).toEqual([
      `run kept: removed the namespace ${kept.namespace}`,
    ]);
    await waitForDeletions(testContext, { isAlive, includeKept: true });
    const remaining = await listRunNamespaces(alive);
    expect(remaining.filter(({ owner }) => !isAlive(owner))).toEqual([]);
    expect(remaining.find(({ name }) => name === alive.namespace)?.isTerminating).toBe(false);
  });
});
