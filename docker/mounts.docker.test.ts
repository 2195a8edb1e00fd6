import Docker from 'dockerode';
import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { ownerMark } from '../worlds/shared/owner.ts';
import { findSystem } from '../plan/registry/find-system.ts';
import type { Cluster } from '../core/cluster/cluster.ts';
import { collectFaultNeeds } from '../core/faults/fault-needs.ts';
import { nodeIds } from '../core/cluster/node-id.ts';
import { hasStorage } from '../core/cluster/real-node.ts';
import { nemeses } from '../nemesis/index.ts';
import { http } from '../systems/custom/clients/http-requests.ts';
import { execute } from './execute.ts';
import { ensureImages } from './images/index.ts';
import { docker as world } from './index.ts';
import { resourceName } from './labels.ts';

const runId = `mounts-${process.pid}`;
let project = '';
beforeEach(() => {
  project = mkdtempSync(join(tmpdir(), 'dtest-mounts-'));
});
afterEach(() => {
  rmSync(project, { recursive: true });
});

/** Starts idle services with these mounts. Those named `n1`, `n2`, … are the nodes. */
async function startServices(
  volumes: Readonly<Record<string, readonly string[]>>,
  fault?: string,
): Promise<Cluster> {
  const { helper } = await ensureImages(new Docker(), { kind: 'bundled' }, () => undefined);
  const services = Object.entries(volumes).map(
    ([name, mounts]) => [name, { image: helper.reference, volumes: mounts }] as const,
  );
  const file = join(project, 'compose.json');
  const named = { spool: {}, one: {}, three: {}, settings: {} };
  writeFileSync(file, JSON.stringify({ services: Object.fromEntries(services), volumes: named }));
  const nodes = Object.keys(volumes).filter((name) => /^n\d$/.test(name));
  const client = http({ read: 'GET /{key}' });
  return world.start({
    runId,
    owner: ownerMark(),
    keep: false,
    nodes: nodeIds(nodes.length),
    system: await findSystem({ name: 'idle', compose: { file, nodes }, client }),
    settings: {},
    workDir: project,
    ...collectFaultNeeds([fault === undefined ? undefined : nemeses[fault]]),
  });
}

function shell(service: string, script: string): Promise<string> {
  return execute(new Docker().getContainer(resourceName(runId, service)), ['sh', '-ec', script]);
}

it('services write to shared copies of bind mounts, and never to the originals', async () => {
  mkdirSync(join(project, 'shared/inbox'), { recursive: true });
  writeFileSync(join(project, 'shared/inbox/letter'), 'dear\n');
  writeFileSync(join(project, 'state.txt'), 'old\n');
  symlinkSync(join(project, 'shared/inbox'), join(project, 'shared/link'));
  await using _cluster = await startServices({
    n1: ['./shared:/shared', './state.txt:/state.txt', './absent:/absent', 'spool:/spool'],
    worker: ['./shared/link:/inbox', './state.txt:/state.txt', 'spool:/spool'],
    viewer: ['./shared:/view:ro'],
  });

  await shell('n1', 'echo node | tee -a /shared/inbox/letter /state.txt /absent/new /spool/job');
  await shell('worker', 'echo worker | tee -a /inbox/letter /state.txt');

  expect(await shell('viewer', 'cat /view/inbox/letter')).toBe('dear\nnode\nworker');
  await expect(shell('viewer', 'touch /view/new')).rejects.toThrow('Read-only');
  expect(await shell('worker', 'cat /state.txt /spool/job')).toBe('old\nnode\nworker\nnode');
  expect(readFileSync(join(project, 'shared/inbox/letter'), 'utf8')).toBe('dear\n');
  expect(readFileSync(join(project, 'state.txt'), 'utf8')).toBe('old\n');
  expect(readdirSync(project).sort()).toEqual(['compose.json', 'shared', 'state.txt']);
});

it('disk faults hit the volumes and data directories of Compose nodes', async () => {
  mkdirSync(join(project, 'two'));
  writeFileSync(join(project, 'two/seed'), 'mine\n');
  await using cluster = await startServices(
    {
      n1: ['one:/data'],
      n2: ['./two:/data', '.:/app'],
      n3: ['three:/data', 'settings:/etc/apt'],
    },
    'power',
  );
  expect(cluster.facts.sharedMounts).toEqual(['/app']);
  expect(await shell('n2', 'cat /data/seed')).toBe('mine');
  expect(await shell('n3', 'ls /etc/apt')).toContain('apt.conf.d');
  expect(await shell('n3', 'ls -A /data')).toBe('');

  for (const node of cluster.nodes.filter(hasStorage)) {
    await shell(node.id, 'echo kept > /data/synced');
    await node.storage.sync();
    await shell(node.id, 'echo lost > /data/cached');
    const common = { variant: 'one', targets: [node.id], summary: '', data: {} };
    const injectAndHeal = async (kind: string): Promise<void> => {
      await nemeses[kind]!.inject({ ...common, kind }, cluster);
      await nemeses[kind]!.heal({ ...common, kind }, cluster);
    };

    await injectAndHeal('power');
    expect(await shell(node.id, 'cat /data/synced /data/cached 2>/dev/null || true')).toBe('kept');
    await injectAndHeal('wipe');
    expect(await shell(node.id, 'ls -A /data')).toBe('');
  }
  expect(readdirSync(join(project, 'two'))).toEqual(['seed']);
  expect.assertions(11);
});
