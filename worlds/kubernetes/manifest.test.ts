import { expect, it } from 'vitest';
import type { Role } from '../../core/system/roles.ts';
import { allowHelperTraffic } from './instrument.ts';
import {
  type Expectations,
  type Workload,
  describeDataLoss,
  losesDataWithPod,
  readManifest,
  replaceImage,
} from './manifest.ts';
import { parseManifest } from './objects.ts';
import { findStorage } from './workloads.ts';

const manifest = `
apiVersion: v1
kind: Pod
metadata: { name: smoke, annotations: { helm.sh/hook: test } }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: db, annotations: { helm.sh/hook: 'pre-install,pre-upgrade' } }
data: { since: 2030-01-31, at: 12:30 }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec:
  replicas: 2
  ordinals: { start: 1 }
  volumeClaimTemplates: [{ metadata: { name: data } }]
  template:
    spec:
      initContainers: [{ name: migrate, image: 'db:1' }]
      volumes: [{ name: keys, secret: { defaultMode: 0440 } }]
      containers:
        - { name: metrics, image: 'metrics:1', ports: [{ containerPort: 9100 }] }
        - name: db
          image: db:1
          ports: [{ containerPort: 7000 }, { containerPort: 7001, protocol: UDP }]
          volumeMounts: [{ name: data }]
`;

const expected: Expectations = {
  workloads: [{ kind: 'StatefulSet', name: 'db' }],
  nodes: ['n1', 'n2'],
  hasDeclaredPorts: true,
  ports: [{ name: 'port', port: 7000, reachedBy: 'both' }],
};

function readOnly(text: string, change: Partial<Expectations> = {}): Workload {
  const [workload] = readManifest(text, { ...expected, ...change }).workloads;
  if (workload === undefined) throw new Error('expected a workload');
  return workload;
}

it('the node is the container with the client port, and test hooks are not deployed', () => {
  const { container, podNames } = readOnly(manifest);
  const { others } = readManifest(manifest, expected);
  expect(container.name).toBe('db');
  expect(podNames).toEqual(['db-1', 'db-2']);
  expect(others.map(({ kind }) => kind)).toEqual(['ConfigMap']);
});

it('scalars mean what they mean to Kubernetes', () => {
  const { others } = readManifest(manifest, expected);
  expect(readOnly(manifest).object.spec.template.spec.volumes).toMatchObject([
    { secret: { defaultMode: 0o440 } },
  ]);
  expect(others[0]?.data).toEqual({ since: '2030-01-31', at: '12:30' });
});

it('the only TCP port of the manifest is the default client port', () => {
  const onePort = manifest.replace('containerPort: 9100', 'containerPort: 9100, protocol: UDP');
  const ports = [{ name: 'port', port: 8080, reachedBy: 'both' }] as const;
  const read = readOnly(onePort, { ports, hasDeclaredPorts: false });
  expect(read.ports).toMatchObject([{ port: 7000 }]);
});

it.each<[Partial<Expectations>, string]>([
  [
    { workloads: [{ kind: 'Deployment', name: 'db' }] },
    'expected deployment/db in the manifest, got statefulset/db',
  ],
  [{ nodes: ['n1', 'n2', 'n3'] }, 'set `nodes: 2`'],
  [{ hasDeclaredPorts: false }, 'got 9100, 7000; set `port`'],
])('a manifest that does not match %j is refused', (change, message) => {
  expect(() => readManifest(manifest, { ...expected, ...change })).toThrow(message);
});

it('a claim counts as storage only if a container mounts it', () => {
  const unmounted = manifest.replace(
    'volumeMounts: [{ name: data }]',
    'volumeMounts: [{ name: keys }]',
  );
  expect(findStorage(readOnly(manifest).object)).toBe('persistent');
  expect(findStorage(readOnly(unmounted).object)).toBe('container');
});

it('what Helm prints about a pulled chart is skipped, but only before the objects', () => {
  const notice = 'Pulled: charts.example/db:1.2.0\nDigest: sha256:0f3a\n';
  expect(parseManifest(`${notice}---\n${manifest}`)).toEqual(parseManifest(manifest));
  expect(() => parseManifest(`${manifest}\n---\n${notice}`)).toThrow('the fields Pulled, Digest');
});

it("an upgrade replaces the node's image wherever the pod uses it", () => {
  const { spec } = replaceImage(readOnly(manifest), 'db:2').object.spec.template;
  const images = [...(spec.initContainers ?? []), ...spec.containers].map(({ image }) => image);
  expect(images).toEqual(['db:2', 'metrics:1', 'db:2']);
});

it('a network policy admits the helpers, and isolates no further direction', () => {
  const [policy] = allowHelperTraffic(
    parseManifest(`
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: db }
spec: { podSelector: {}, ingress: [{ ports: [{ port: 7000 }] }] }`),
  );
  expect(policy?.spec).toEqual({
    podSelector: {},
    ingress: [
      { ports: [{ port: 7000 }] },
      { from: [{ podSelector: { matchLabels: { 'dtest.role': 'relay' } } }] },
      { from: [{ podSelector: {} }], ports: [{ protocol: 'UDP', port: 61_999 }] },
    ],
  });
});

const application = `${manifest}
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  template:
    metadata: { labels: { app: web } }
    spec:
      volumes: [{ name: tmp, emptyDir: {} }]
      containers: [{ name: web, ports: [{ name: http, containerPort: 4000 }], volumeMounts: [{ name: tmp }] }]
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { selector: { app: web }, ports: [{ port: 80, targetPort: http }] }
`;

function expectRoles(web: Partial<Role> = {}, dbPort?: number): Expectations {
  const role = { nodeNames: [], dependsOn: [], hasClients: true, hasFaults: true };
  const db: Role = { ...role, name: 'db', kind: 'quorum', nodes: ['n2', 'n3'], hasClients: false };
  return {
    workloads: [
      {
        kind: 'Deployment',
        name: 'web',
        role: { ...role, name: 'web', kind: 'replicas', nodes: ['n1'], ...web },
      },
      { kind: 'StatefulSet', name: 'db', role: db, port: dbPort },
    ],
    entry: 'web',
    nodes: ['n1', 'n2', 'n3'],
    hasDeclaredPorts: true,
    ports: [{ name: 'port', port: 4000, reachedBy: 'both' }],
  };
}

it("each role has its own workload and port, and the entry has the Service's port", () => {
  const { workloads, others, entry } = readManifest(application, expectRoles({}, 7000));
  expect(workloads).toMatchObject([
    { nodes: ['n1'], podNames: [], ports: [{ port: 4000 }] },
    { nodes: ['n2', 'n3'], podNames: ['db-1', 'db-2'], ports: [{ port: 7000 }] },
  ]);
  expect(others.map(({ kind }) => kind)).toEqual(['ConfigMap', 'Service']);
  expect(entry?.ports).toMatchObject([{ name: 'port', port: 80 }]);
});

it('a role without clients needs its port if its pods have several', () => {
  expect(() => readManifest(application, expectRoles())).toThrow('set `kubernetes.ports.db`');
});

it.each([
  ['spec: { selector', 'spec: { clusterIP: None, selector', 'it is headless'],
  ['targetPort: http', 'targetPort: 9100', 'to lead to port 4000 of deployment/web'],
  ['selector: { app: web }', 'selector: { app: db }', 'its selector or its ports do not'],
  ['kind: Service', 'kind: Secret', 'got no Service'],
])('an entry is refused if %s becomes %s', (before, after, message) => {
  const changed = application.replace(before, after);
  expect(() => readManifest(changed, expectRoles({}, 7000))).toThrow(message);
});

it('only stateless replicas may lose an emptyDir', () => {
  expect(losesDataWithPod(readOnly(application, expectRoles({}, 7000)))).toBe(false);
  expect(losesDataWithPod(readOnly(application, expectRoles({ kind: 'server' }, 7000)))).toBe(true);
});

it('warns that an eviction erases the emptyDir of a server', () => {
  const describeRole = (role: Parameters<typeof expectRoles>[0]) =>
    describeDataLoss(readOnly(application, expectRoles(role, 7000)));
  expect(describeRole({})).toBeUndefined();
  expect(describeRole({ kind: 'server' })).toContain('delete-pod and evict erase');
});

it('leaves out the autoscaler of the nodes, and keeps that of another workload', () => {
  const objects = ['db', 'cache'].map(
    (name) => `
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: ${name}-scaler }
spec: { scaleTargetRef: { kind: StatefulSet, name: ${name} } }
`,
  );
  const { others } = readManifest([manifest, ...objects].join('---'), expected);
  expect(others.map(({ metadata }) => metadata.name)).toEqual(['db', 'cache-scaler']);
});
