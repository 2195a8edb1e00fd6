import { describe, expect, it } from 'vitest';
import { lacksCompose } from '../../../systems/custom/testing/compose.ts';
import { initProject } from './testing/init-project.ts';

const statefulSet = (name: string, replicas: number, pod: string): string => `
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: ${name} }
spec: { replicas: ${replicas}, template: { spec: { ${pod} } } }
`;
/** A workload, and a Service that leads from port 80 to its port 8000. */
const tier = (kind: string, name: string, replicas: number, container: string): string => `
apiVersion: apps/v1
kind: ${kind}
metadata: { name: ${name} }
spec:
  replicas: ${replicas}
  template: { metadata: { labels: { app: ${name} } }, spec: { containers: [{ ${container} }] } }
---
apiVersion: v1
kind: Service
metadata: { name: ${name} }
spec: { selector: { app: ${name} }, ports: [{ port: 80, targetPort: 8000 }] }
`;
const ledger = statefulSet(
  'ledger',
  5,
  'containers: [{ ports: [{ name: raft, containerPort: 7400 }, { name: client, containerPort: 7300 }] }]',
);

describe('dtest init with Kubernetes manifests', () => {
  it('deploys the manifests of a directory, and tests its largest StatefulSet', async () => {
    const { text, guessed, open, world } = await initProject({
      'deploy/cache.yaml': statefulSet('cache', 1, 'hostNetwork: true, containers: []'),
      'deploy/ledger.yml': ledger,
      'deploy/settings.yaml': 'verbose: true',
    });
    expect(text).toContain("manifest: ['deploy/cache.yaml', 'deploy/ledger.yml'],");
    expect(text).toContain("nodes: 'statefulset/ledger',");
    expect(text).toContain('nodes: 5,');
    expect(text).toContain('port: 7300,');
    expect(guessed).toContain('clients use port 7300, of 7400, 7300');
    expect(open).toContainEqual(expect.stringMatching(/refuse statefulset\/cache.*hostNetwork/));
    expect(world).toBe('kubernetes');
  });

  it('writes roles for a proxy, an application and its database', async () => {
    const { text, guessed } = await initProject({
      'deploy/all.yaml': [
        tier(
          'Deployment',
          'edge',
          1,
          'ports: [{ containerPort: 8000 }], envFrom: [{ configMapRef: { name: edge } }]',
        ),
        '{ apiVersion: v1, kind: ConfigMap, metadata: { name: edge }, data: { upstream: "http://orders" } }',
        tier(
          'Deployment',
          'orders',
          2,
          'env: [{ name: URL, value: "postgres://app@pg:80/orders" }]',
        ),
        tier(
          'StatefulSet',
          'pg',
          1,
          'ports: [{ containerPort: 9187 }, { containerPort: 8000 }], env: [{ name: DB, value: orders }]',
        ),
        tier('Deployment', 'mail', 1, 'args: [--relay, "smtp.example.com:25"]'),
      ].join('\n---\n'),
    });
    for (const line of [
      "nodes: { edge: 'deployment/edge', orders: 'deployment/orders', pg: 'statefulset/pg' },",
      'ports: { orders: 8000, pg: 8000 },',
      "entry: 'service/edge',",
      "edge: { kind: 'server', nodes: 1, dependsOn: ['orders'], faults: false },",
      "orders: { kind: 'replicas', nodes: 2, dependsOn: ['pg'], clients: false },",
      "pg: { kind: 'server', nodes: 1, dependsOn: [], clients: false },",
    ]) {
      expect(text).toContain(line);
    }
    expect(guessed).toContainEqual(expect.stringContaining('also has deployment/mail'));
  });

  it('gives workers without a port a role, although they outnumber the application', async () => {
    const env = 'env: [{ name: URL, value: "redis://store:80" }]';
    const { text } = await initProject({
      'deploy/web.yaml': tier('Deployment', 'web', 1, env),
      'deploy/jobs.yaml': tier('Deployment', 'jobs', 3, env).split('---')[0] ?? '',
      'deploy/store.yaml': tier('StatefulSet', 'store', 1, 'name: store'),
    });
    expect(text).toContain("entry: 'service/web',");
    expect(text).toContain('ports: { store: 8000 },');
    expect(text).toContain(
      "jobs: { kind: 'replicas', nodes: 3, dependsOn: ['store'], clients: false, listens: false },",
    );
  });

  it('guesses that replicas use a store whose address is not in the manifest', async () => {
    const { text, guessed } = await initProject({
      'deploy/web.yaml': tier('Deployment', 'web', 2, 'name: web'),
      'deploy/store.yaml': tier('StatefulSet', 'store', 3, 'name: store'),
    });
    expect(text).toContain("web: { kind: 'replicas', nodes: 2, dependsOn: ['store'] },");
    expect(text).toContain("store: { kind: 'quorum', nodes: 3, dependsOn: [], clients: false },");
    expect(guessed).toContain('web uses store, although deploy gives it no address');
  });

  it('tests a cluster, and not the single console that uses it', async () => {
    const { text } = await initProject({
      'deploy/console.yaml': tier('Deployment', 'console', 1, 'args: ["store:80"]'),
      'deploy/store.yaml': tier('StatefulSet', 'store', 3, 'name: store'),
    });
    expect(text).toContain("nodes: 'statefulset/store',");
    expect(text).not.toMatch(/roles:|entry:/);
  });

  it.skipIf(lacksCompose)('prefers a Compose cluster, unless --manifest is given', async () => {
    const files = {
      'compose.yaml': 'services: { a: { image: ledger }, b: { image: ledger } }',
      'ledger.yaml': ledger,
    };
    const found = await initProject(files);
    expect(found.text).toContain('compose:');
    expect(found.notes).toContainEqual(expect.stringContaining('--manifest .'));
    const given = await initProject(files, { manifest: 'ledger.yaml' });
    expect(given.text).toContain("manifest: ['ledger.yaml'],");
  });

  it('rejects a --manifest without a workload', async () => {
    const files = { 'a.yaml': '{ apiVersion: apps/v1, kind: DaemonSet, metadata: { name: a } }' };
    await expect(initProject(files, { manifest: 'a.yaml' })).rejects.toThrow('has no StatefulSet');
  });
});
