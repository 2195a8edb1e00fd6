import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { KubernetesNodes } from './definition.ts';
import { renderManifest } from './kubernetes.ts';
import { createSystemFromDefinition } from './load.ts';

const values = { namespace: 'run-1', nodes: 5, settings: { mode: 'fast lane' } };
let directory = '';

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'dtest-manifest-'));
  await mkdir(join(directory, 'k8s'));
  await mkdir(join(directory, 'chart'));
  await writeFile(join(directory, 'k8s/a.yaml'), 'a: {namespace} {nodes} {mode}');
  await writeFile(join(directory, 'k8s/b.yml'), 'b: ${mode} {{mode}} {other}');
  await writeFile(join(directory, 'k8s/README.md'), 'not a manifest');
  await writeFile(join(directory, 'chart/Chart.yaml'), 'name: db');
});
afterAll(() => rm(directory, { recursive: true }));

it.each([['k8s'], [['k8s/a.yaml', 'k8s/b.yml']]])(
  'the placeholders of %j are replaced, but not shell variables or templates',
  async (manifest) => {
    expect(await renderManifest(manifest, directory, values)).toBe(
      'a: run-1 5 fast lane\n---\nb: ${mode} {{mode}} {other}',
    );
  },
);

it("a value stays one argument of a command, and the command's output is unchanged", async () => {
  const command = `printf '%s|%s|%s%s' {mode} k8s/a.yaml { nodes}`;
  expect(await renderManifest(command, directory, values)).toBe('fast lane|k8s/a.yaml|{nodes}');
});

it.each([
  ['missing.yaml', 'expected a manifest in'],
  ['chart', 'set `kubernetes.manifest` to a command'],
  [`sh -c 'echo no such value >&2; exit 1'`, 'but it failed: no such value'],
])('the manifest %s is refused', async (manifest, message) => {
  await expect(renderManifest(manifest, directory, values)).rejects.toThrow(message);
});

it.each([
  [{ manifest: 'a.yaml', nodes: 'pod/db' }, 'to name a StatefulSet or a Deployment'],
  [{ manifest: 'a.yaml', nodes: { db: 'sts/db' } }, 'a workload for each of `roles`'],
  [{ manifest: 'a.yaml', nodes: 'sts/db', ports: { db: 5432 } }, 'set `port`'],
  [{ manifest: 'a.yaml', nodes: 'sts/db', entry: 'ingress/db' }, 'to name a Service'],
  [{ nodes: 'statefulset/db' }, 'to have files or a command'],
  [{ manifest: 'a.yaml', nodes: 'statefulset/db', context: 'prod' }, 'fields of `kubernetes`'],
])('the field %j is refused', async (kubernetes, message) => {
  const definition = { name: 'db', client: {}, kubernetes: kubernetes as KubernetesNodes };
  await expect(async () => createSystemFromDefinition(definition)).rejects.toThrow(message);
});
