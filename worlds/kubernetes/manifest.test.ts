import { expect, it } from 'vitest';
import { allowHelperTraffic } from './instrument.ts';
import { type Expectations, hasPersistentVolume, readManifest, replaceImage } from './manifest.ts';
import { parseManifest } from './objects.ts';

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
  statefulSet: 'db',
  nodes: 2,
  hasDeclaredPorts: true,
  ports: [{ name: 'port', port: 7000, reachedBy: 'both' }],
};

it('the node is the container with the client port, and test hooks are not deployed', () => {
  const { container, podNames, others } = readManifest(manifest, expected);
  expect(container.name).toBe('db');
  expect(podNames).toEqual(['db-1', 'db-2']);
  expect(others.map(({ kind }) => kind)).toEqual(['ConfigMap']);
});

it('scalars mean what they mean to Kubernetes', () => {
  const { statefulSet, others } = readManifest(manifest, expected);
  expect(statefulSet.spec.template.spec.volumes).toMatchObject([
    { secret: { defaultMode: 0o440 } },
  ]);
  expect(others[0]?.data).toEqual({ since: '2030-01-31', at: '12:30' });
});

it('the only TCP port of the manifest is the default client port', () => {
  const onePort = manifest.replace('containerPort: 9100', 'containerPort: 9100, protocol: UDP');
  const ports = [{ name: 'port', port: 8080, reachedBy: 'both' }] as const;
  const read = readManifest(onePort, { ...expected, ports, hasDeclaredPorts: false });
  expect(read.ports).toMatchObject([{ port: 7000 }]);
});

it.each<[Partial<Expectations>, string]>([
  [{ statefulSet: 'cache' }, 'expected statefulset/cache in the manifest, got statefulset/db'],
  [{ nodes: 3 }, 'set `nodes: 2`'],
  [{ hasDeclaredPorts: false }, 'got 9100, 7000; set `port`'],
])('a manifest that does not match %j is refused', (change, message) => {
  expect(() => readManifest(manifest, { ...expected, ...change })).toThrow(message);
});

it('a claim counts as storage only if a container mounts it', () => {
  const unmounted = manifest.replace(
    'volumeMounts: [{ name: data }]',
    'volumeMounts: [{ name: keys }]',
  );
  expect(hasPersistentVolume(readManifest(manifest, expected))).toBe(true);
  expect(hasPersistentVolume(readManifest(unmounted, expected))).toBe(false);
});

it('what Helm prints about a pulled chart is skipped, but only before the objects', () => {
  const notice = 'Pulled: charts.example/db:1.2.0\nDigest: sha256:0f3a\n';
  expect(parseManifest(`${notice}---\n${manifest}`)).toEqual(parseManifest(manifest));
  expect(() => parseManifest(`${manifest}\n---\n${notice}`)).toThrow('the fields Pulled, Digest');
});

it("an upgrade replaces the node's image wherever the pod uses it", () => {
  const { spec } = replaceImage(readManifest(manifest, expected), 'db:2').statefulSet.spec.template;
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
