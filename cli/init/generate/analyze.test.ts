import { expect, it } from 'vitest';
import { lacksCompose } from '../../../systems/custom/testing/compose.ts';
import { initProject } from './testing/init-project.ts';

const manifest = `
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: kv }
spec: { replicas: 3, template: { spec: { containers: [{ ports: [{ containerPort: 7001 }] }] } } }
`;
const join = 'curl localhost:7001/join?at=localhost:7002';
const isAboutSetup = (item: string): boolean => item.includes('--setup');

it.each([
  ['a Compose file', { 'compose.yaml': 'services: { a: { build: . }, b: { build: . } }' }, {}],
  ['a manifest that it finds', { 'deploy/kv.yaml': manifest }, {}],
  ['--manifest', { 'kv.yaml': manifest }, { manifest: 'kv.yaml' }],
  ['no start command', {}, {}],
])('with %s, dtest init says that it did not use --setup', async (_, files, input) => {
  expect((await initProject(files, { ...input, setup: [join] })).open.some(isAboutSetup)).toBe(
    true,
  );
  expect((await initProject(files, input)).open.some(isAboutSetup)).toBe(false);
});

it.each([
  [[join], false],
  [[join, 'curl -X POST localhost:7001/tables'], true],
  [[join, './kv-admin create-table'], true],
])('a template keeps only the request to join of %j', async (setup, isReported) => {
  const { text, open } = await initProject(
    {},
    { start: ['kv --port 7001', 'kv --port 7002'], setup },
  );
  expect(text).toContain('/join?at=');
  expect(open.some(isAboutSetup)).toBe(isReported);
});

it.skipIf(lacksCompose)(
  'with a Compose file, dtest init says that it did not use --nodes',
  async () => {
    const files = { 'compose.yaml': 'services: { a: { build: . }, b: { build: . } }' };
    expect((await initProject(files, { nodes: 5 })).notes.join()).toContain('--nodes was not used');
    expect((await initProject(files, {})).notes.join()).not.toContain('--nodes');
  },
);
