import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { findSystem } from '../../plan/registry/find-system.ts';
import { type Cluster, isPausable } from '../../core/cluster/cluster.ts';
import type { System } from '../../core/system/system.ts';
import type { World } from '../../core/cluster/world.ts';
import { readFaultRecords } from './unhealed-faults.ts';
import { type StagingCluster, startStagingCluster } from './testing/staging-cluster.ts';
import { createExistingWorld } from './world.ts';

let directory: string;
let staging: StagingCluster;
let system: System;
let world: World;
let cluster: Cluster;

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'dtest-healing-'));
  staging = await startStagingCluster();
  const file = join(directory, 'staging.system.mts');
  writeFileSync(file, staging.systemSource);
  system = await findSystem(file);
  world = createExistingWorld(directory);
  cluster = await world.start({
    runId: 'healing',
    owner: 'test',
    keep: false,
    nodes: ['n1', 'n2', 'n3'],
    system,
    settings: {},
    linkFaults: true,
    workDir: directory,
  });
});
afterEach(async () => {
  await staging[Symbol.asyncDispose]();
  rmSync(directory, { recursive: true });
});

async function injectEveryFault(): Promise<void> {
  const [first, second] = cluster.nodes.filter(isPausable);
  const drain = { kind: 'drain', variant: 'cluster', targets: [], summary: 'drain', data: {} };
  await cluster.network.apply({ cut: [{ from: 'n1', to: 'n2' }] });
  await first!.kill();
  await second!.pause();
  await system.extensions?.nemeses![0]!.inject(drain, cluster);
  expect([...staging.activeFaults]).toEqual(['cut', 'kill a', 'pause b', 'drain']);
}

it('disposing of a cluster heals every fault that is still active', async () => {
  await injectEveryFault();
  await cluster[Symbol.asyncDispose]();
  expect([...staging.activeFaults]).toEqual([]);
  expect(await readFaultRecords(directory)).toEqual([]);
});

it('disposing of a healthy cluster calls no hook', async () => {
  await cluster.nodes[0]!.kill();
  await cluster.nodes[0]!.start();
  await cluster[Symbol.asyncDispose]();
  expect(staging.calls).toEqual(['kill', 'start']);
});

it('an injection in flight is healed, and a later one is rejected', async () => {
  const killed = cluster.nodes[0]!.kill();
  await cluster[Symbol.asyncDispose]();
  await killed;
  await expect(cluster.nodes[1]!.kill()).rejects.toThrow('already been healed');
  expect(staging.calls).toEqual(['kill', 'start']);
});

it('a healing hook that fails does not stop the others, and clean calls it again', async () => {
  await injectEveryFault();
  staging.onHook = (hook) => {
    if (hook === 'uncut' || hook === 'refill') throw new Error('permission denied');
  };
  await expect(cluster[Symbol.asyncDispose]()).rejects.toThrow(
    'still has cut links, drain (Error: permission denied; `drain.heal` failed: Error: permission denied)',
  );
  expect(staging.calls.slice(4)).toEqual(['uncut', 'resume', 'start', 'refill']);

  const failures: string[] = [];
  const onFailure = (line: string) => void failures.push(line);
  const options = { isAlive: () => false, includeKept: false, findSystem, onFailure };
  await world.clean(options);
  staging.onHook = () => undefined;
  const lines = await world.clean(options);
  expect(failures).toEqual([expect.stringContaining('could not heal cut links, drain')]);
  expect(lines).toEqual(['healed cut links, drain of run healing']);
  expect(staging.calls.slice(10)).toEqual(['uncut', 'refill']);
  expect(await readFaultRecords(directory)).toEqual([]);
});
