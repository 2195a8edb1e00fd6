// cspell:ignore kubeconfig
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { adminContext } from '../../worlds/kubernetes/testing/cluster.ts';
import { followPage } from './follow-page.ts';

it('a reader can prepare a cluster, and test a chart on it', async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'dtest-contexts-'));
  const path = join(directory.path, 'config');
  const { stdout } = await execa`kubectl config view --raw --minify --context ${adminContext}`;
  // The page's cluster has another name, and has not opted in yet.
  writeFileSync(path, stdout.replaceAll(/dtest-kube(?:-admin)?/g, 'kind-kind'));
  await execa`kubectl --context ${adminContext} --namespace kube-public delete configmap dtest-allowed`;

  await followPage('docs/compose.md', (line) => `KUBECONFIG=${path}; ${line}`, 'kubernetes');
  const asRole = await execa`kubectl --kubeconfig ${path} --context dtest auth whoami`;
  expect(asRole.stdout).toContain('system:serviceaccount:dtest:dtest');
});
