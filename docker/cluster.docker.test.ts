// @module-tag gate
import Docker from 'dockerode';
import { afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import type { System } from '../core/system/system.ts';
import { eventually } from '../core/testing/eventually.ts';
import { detectReach } from './endpoint.ts';
import { ensureImages } from './images/index.ts';
import { docker } from './index.ts';
import { chatter, chatterOptions, waitForChatter } from './testing/chatter.ts';
import { freshRunId, listLeftovers } from './testing/leftovers.ts';

const engine = new Docker();

function systemWith(launch: Partial<System['launch']>): System {
  return { ...chatter, launch: { ...chatter.launch, ...launch } };
}

describe('a cluster', () => {
  beforeAll(async () => {
    await ensureImages(engine, { kind: 'bundled' }, () => undefined);
  });
  afterEach(() => vi.unstubAllEnvs());

  it('has five nodes that reach each other, and leaves nothing behind', async () => {
    const runId = freshRunId();
    {
      await using cluster = await docker.start(chatterOptions(runId));
      expect(cluster.world).toBe('docker');
      expect(cluster.nodes.map((node) => node.id)).toEqual(['n1', 'n2', 'n3', 'n4', 'n5']);
      expect(cluster.facts).toMatchObject({
        reach: (await detectReach(engine)).kind,
        links: 'nft',
      });
      expect(await listLeftovers(runId)).toHaveLength(5 + 5 + 5 + 1);
      for (const node of cluster.nodes) {
        await eventually(`${node.id} to hear all others`, async () =>
          Object.values((await waitForChatter(node)).heard).every((count) => count > 0),
        );
      }
    }
    expect(await listLeftovers(runId)).toEqual([]);
  });

  it('installs no rules if the plan has no link faults', async () => {
    const options = { ...chatterOptions(freshRunId()), nodes: ['n1', 'n2'], linkFaults: false };
    await using cluster = await docker.start(options);
    expect(await cluster.network.dropped()).toBe(0);
    expect(cluster.facts).not.toHaveProperty('links');
    // An unnecessary heal is harmless.
    expect(await cluster.network.apply({ cut: [] })).toMatchObject({ probes: 2 });
  });

  it('gets a separate subnet even if another run took its first choice', async () => {
    vi.stubEnv('DTEST_SUBNETS', '10.47.8.0/23');
    const options = () => ({ ...chatterOptions(freshRunId()), nodes: ['n1'], linkFaults: false });
    await using one = await docker.start(options());
    await using two = await docker.start(options());
    expect([one.facts.subnet, two.facts.subnet].toSorted()).toEqual([
      '10.47.8.0/24',
      '10.47.9.0/24',
    ]);
    const third = options();
    await expect(docker.start(third)).rejects.toThrow(/free subnet .* of 10\.47\.8\.0\/23/);
    expect(await listLeftovers(third.runId)).toEqual([]);
  });

  it('stays up if it is kept, until a clean that includes kept clusters', async () => {
    const runId = freshRunId();
    const kept = { ...chatterOptions(runId, runId), nodes: ['n1'], keep: true };
    await (await docker.start(kept))[Symbol.asyncDispose]();
    const isAlive = (owner: string) => owner !== runId;
    expect(await docker.clean({ isAlive, includeKept: false })).toEqual([]);
    expect(await listLeftovers(runId)).toHaveLength(4);
    expect(await docker.clean({ isAlive, includeKept: true })).toEqual([
      `run ${runId}: removed 2 containers, 1 volume, 1 network`,
    ]);
    expect(await listLeftovers(runId)).toEqual([]);
  });
});

describe('a failed start', () => {
  it.each<[string, System, RegExp]>([
    [
      'caused by a missing image',
      systemWith({ image: { kind: 'registry', reference: 'dtest/no-such-image:1' } }),
      /Expected the image dtest\/no-such-image:1.*docker load/s,
    ],
    [
      'in the command of one node of five',
      systemWith({
        command: (place, settings) => {
          if (place.id === 'n4') throw new Error('no command today');
          return chatter.launch.command(place, settings);
        },
      }),
      /no command today/,
    ],
  ])('%s reports the reason and leaves nothing behind', async (_, system, reason) => {
    const runId = freshRunId();
    await expect(docker.start({ ...chatterOptions(runId), system })).rejects.toThrow(reason);
    expect(await listLeftovers(runId)).toEqual([]);
  });

  it('caused by a name conflict on one of five nodes reports it and leaves nothing behind', async () => {
    const runId = freshRunId();
    const { helper } = await ensureImages(engine, { kind: 'bundled' }, () => undefined);
    const name = `dtest-${runId}-n4`;
    const other = await engine.createContainer({ name, Image: helper.reference });
    try {
      await expect(docker.start(chatterOptions(runId))).rejects.toThrow(name);
      expect(await listLeftovers(runId)).toEqual([]);
      expect(await other.inspect()).toMatchObject({ Name: `/${name}` });
    } finally {
      await other.remove();
    }
  });

  it('caused by an existing run with the same ID leaves that run intact', async () => {
    const options = { ...chatterOptions(freshRunId()), nodes: ['n1'] };
    await using cluster = await docker.start(options);
    await expect(docker.start(options)).rejects.toThrow('already in use');
    expect(await cluster.nodes[0]!.isRunning()).toBe(true);
    expect(await listLeftovers(options.runId)).toHaveLength(4);
  });
});
