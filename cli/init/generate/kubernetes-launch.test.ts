import { describe, expect, it } from 'vitest';
import { initProject } from './testing/init-project.ts';

const statefulSet = (name: string, replicas: number, pod: string): string => `
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: ${name} }
spec: { replicas: ${replicas}, template: { spec: { ${pod} } } }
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

  it('prefers a Compose cluster, unless --manifest is given', async () => {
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

  it('rejects a --manifest without a StatefulSet', async () => {
    const files = { 'a.yaml': '{ apiVersion: apps/v1, kind: Deployment, metadata: { name: a } }' };
    await expect(initProject(files, { manifest: 'a.yaml' })).rejects.toThrow('has no StatefulSet');
  });
});
