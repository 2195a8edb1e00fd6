import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ownerMark } from '../shared/owner.ts';
import { realClock } from '../shared/real-clock.ts';
import { loadWorld } from '../../plan/worlds/worlds.ts';
import {
  type Cluster,
  type Node,
  type Pausable,
  healthyLinks,
} from '../../core/cluster/cluster.ts';
import type { FaultNode } from '../../core/faults/fault-cluster.ts';
import type { Monitored } from '../../core/cluster/incarnation.ts';
import type { PodControl } from '../../core/system/kubernetes.ts';
import type { Stoppable, Upgradable } from '../../core/cluster/real-node.ts';
import type { System } from '../../core/system/system.ts';
import { eventually } from '../../core/testing/eventually.ts';
import type { WorldOptions } from '../../core/cluster/world.ts';
import { http } from '../../systems/custom/clients/http-requests.ts';
import { createSystemFromDefinition } from '../../systems/custom/load.ts';
import { createKubectl } from './kubectl.ts';
import { testContext } from './testing/cluster.ts';

type PodNode = Node & Pausable & Stoppable & Upgradable & Monitored & PodControl;

function createSystem(): Promise<System> {
  return createSystemFromDefinition({
    name: 'witness',
    kubernetes: {
      manifest: [join(import.meta.dirname, 'testing/witness.yaml')],
      nodes: 'statefulset/witness',
    },
    client: http({ read: 'GET /redirect/{key}' }),
  });
}

async function start(
  options: Partial<WorldOptions> & Pick<WorldOptions, 'system'>,
): Promise<Cluster> {
  const world = await loadWorld('kubernetes', { context: testContext });
  return world.start({
    runId: 'witness',
    owner: ownerMark(),
    keep: false,
    nodes: ['n1', 'n2'],
    settings: { image: 'pairkv:example', version: 'old' },
    linkFaults: true,
    workDir: tmpdir(),
    ...options,
  });
}

function request(
  { addresses }: Node,
  path: string,
  signal: AbortSignal | null = null,
): Promise<Response> {
  const { host = '', port = 0 } = addresses.port ?? {};
  return fetch(`http://${host}:${port}${path}`, { signal });
}

function readState(node: Node): Promise<unknown> {
  return eventually(`a response of ${node.id}`, () =>
    request(node, '/state').then(
      (response) => response.json(),
      () => undefined,
    ),
  );
}

it("a missing image ends the start with the kubelet's message", async () => {
  const settings = { image: 'absent:1', version: 'old' };
  await expect(start({ system: await createSystem(), settings })).rejects.toThrow(
    /pod\/witness-0 cannot start: ErrImageNeverPull: .*absent:1/,
  );
});

// The tests share a cluster and build on each other, because each start of a pod takes seconds.
describe('a cluster in Kubernetes', () => {
  const lost = Promise.withResolvers<string>();
  let system: System;
  let cluster: Cluster;
  let first: PodNode;
  let second: PodNode;

  beforeAll(async () => {
    system = await createSystem();
    const upgrade = { settings: { version: 'new' } };
    cluster = await start({ system, upgrade, onControlLost: lost.resolve });
    [first, second] = cluster.nodes as [PodNode, PodNode];
    await system.driver.setup?.(cluster.nodes);
  });
  afterAll(() => cluster[Symbol.asyncDispose]());

  it('follows a redirect to the DNS name of a pod', async () => {
    await using client = await system.driver.connect(second, {
      settings: {},
      timeoutMs: 60_000,
      clock: realClock,
    });
    const outcome = await client.invoke({ op: 'read', key: 'color', value: null });
    expect(outcome).toMatchObject({ phase: 'ok', value: 'witness-0' });
  });

  it("runs a command in the node's container", async () => {
    const node = cluster.nodes[0] as Required<FaultNode>;
    const { signal } = new AbortController();
    expect(await node.exec(['node', '-p', 'os.hostname()'], signal)).toBe('witness-0');
    await expect(node.exec(['node', '-e', 'process.exit(3)'], signal)).rejects.toThrow(
      'exit code 3',
    );
  });

  it('pauses a node of another user, and resumes it', async () => {
    await first.pause();
    await expect(request(first, '/name', AbortSignal.timeout(300))).rejects.toThrow('timeout');
    await first.resume();
    expect(await (await request(first, '/name')).json()).toBe('witness-0');
  });

  it('reports an eviction that the budget refuses', async () => {
    expect(await first.evictPod()).toBeNull();
  });

  it('kills without SIGTERM or hooks, and partitions the next pod before it starts', async () => {
    await cluster.network.apply({ cut: [{ from: 'n2', to: 'n1' }] });
    await second.kill();
    await expect(request(second, '/name')).rejects.toThrow();
    expect(await second.isRunning()).toBe(false);
    const droppedBefore = (await cluster.network.dropped()) ?? 0;
    await second.start();
    expect(await readState(second)).toEqual({
      version: 'old',
      hasRunHook: false,
      reachedAtStart: false,
    });
    expect(await cluster.network.dropped()).toBeGreaterThan(droppedBefore);
    expect(await second.logs()).not.toContain('SIGTERM');
    await cluster.network.apply(healthyLinks);
  });

  it('stops gracefully, upgrades, and keeps the logs of all pods', async () => {
    expect(await second.stop()).toBe(true);
    second.setUpgraded(true);
    await second.start();
    expect(await readState(second)).toMatchObject({ version: 'new', hasRunHook: true });
    expect(await readState(first)).toMatchObject({ version: 'old' });
    const log = await eventually('the third start in the log', async () => {
      const text = await second.logs();
      return text.match(/witness-1 started/g)?.length === 3 && text;
    });
    expect(log).toContain('received SIGTERM');
    // The kubelet may restart a killed container before it acts on the deletion of its pod.
    const incarnations = await second.incarnations();
    expect(incarnations.length).toBeGreaterThanOrEqual(3);
    expect(incarnations.filter(({ exit }) => exit !== undefined)).toEqual([]);
  });

  it('records a crash, and the restart by the kubelet', async () => {
    await expect(request(first, '/exit')).rejects.toThrow();
    const restart = await eventually('the restart', () => cluster.listKubeletRestarts?.()[0]);
    expect(restart).toBe('the container witness of pod/witness-0 exited with code 7');
    expect((await first.incarnations())[0]?.exit).toMatchObject({
      code: 7,
      log: 'witness-0 started\n',
    });
  });

  it('reports the loss of its relay', async () => {
    const kubectl = createKubectl(testContext, cluster.facts.namespace as string);
    await kubectl.run(['delete', 'pod', 'dtest-relay', '--wait=false']);
    expect(await lost.promise).toContain('the connection to pod/dtest-relay ended');
    await expect(first.kill()).rejects.toThrow('pod/dtest-relay');
  });
});
