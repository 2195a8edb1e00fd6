import { describe, expect, it } from 'vitest';
import { getDistanceDefaults, resolveSettings } from '../../plan/settings.ts';
import { nodeIds } from '../../core/cluster/node-id.ts';
import { rngOf } from '../../core/math/rng.ts';
import type { Settings } from '../../core/options/settings.ts';
import { defaultEnvironment } from '../../worlds/simulator/environment.ts';
import { createSimulatedWorld } from '../../worlds/simulator/world.ts';
import { bundledSystems } from '../index.ts';

const clientsPerNode = 8;
const operationsPerClient = 6;

/**
 * Returns the round trips of the slowest read and write at each of three nodes, with the leader
 * first. Clients overlap, so a request that waits for an earlier one counts.
 */
async function countRoundTrips(name: string, given: Settings, rttMs: number) {
  const system = bundledSystems[name]!;
  const defaults = getDistanceDefaults(system, { geography: { rttMs }, nodes: 3 });
  const settings = resolveSettings(system, Object.entries(given), defaults);
  const world = createSimulatedWorld();
  const { clock } = world.time;
  const rng = rngOf(1, 'pauses');
  return world.time.run(async () => {
    await using cluster = await world.start({
      runId: 'round-trips',
      owner: 'test',
      keep: false,
      linkFaults: false,
      workDir: '',
      nodes: nodeIds(3),
      system,
      settings,
      seed: 1,
      conditions: {
        network: { ...defaultEnvironment.network, delayMs: [rttMs / 2, rttMs / 2] },
        disk: { ...defaultEnvironment.disk, syncMs: [0.01, 0.01] },
        clocks: { drift: 0 },
      },
    });
    await clock.sleep(3000);
    const measuring = cluster.nodes.map(async (node) => {
      const slowest = { read: 0, write: 0 };
      const clients = Array.from({ length: clientsPerNode }, async (_, index) => {
        const options = { settings, clock, timeoutMs: 5000, name: `${node.id}-${index}` };
        await using client = await system.driver.connect(node, options);
        for (let step = 0; step < operationsPerClient; step++) {
          await clock.sleep(rttMs * rng.float());
          const op = step % 2 === 0 ? 'write' : 'read';
          const startNs = clock.nowNs();
          const outcome = await client.invoke({ op, key: options.name, value: step });
          expect(outcome.phase).toBe('ok');
          slowest[op] = Math.max(slowest[op], (clock.nowNs() - startNs) / 1e6 / rttMs);
        }
      });
      await Promise.all(clients);
      return { ...slowest, isLeader: (await system.driver.inspect(node)).role === 'leader' };
    });
    const nodes = await Promise.all(measuring);
    nodes.sort((one, other) => Number(other.isLeader) - Number(one.isLeader));
    // A simulated client is one round trip from its node. Rounding removes the time of the disk.
    const count = (op: 'read' | 'write') => nodes.map((each) => Math.round(10 * each[op]) / 10 - 1);
    return { read: count('read'), write: count('write') };
  });
}

describe.each([20, 100])('with a round trip of %d ms', (rttMs) => {
  it.each([
    ['raft', {}, [1, 2, 2], [1, 2, 2]],
    ['raft', { reads: 'lease' }, [0, 1, 1], [1, 2, 2]],
    ['paxos', {}, [1, 2, 2], [1, 2, 2]],
    ['paxos', { reads: 'lease' }, [0, 1, 1], [1, 2, 2]],
    ['primary-backup', {}, [1, 2, 2], [1, 2, 2]],
    ['chain', {}, [1, 1, 1], [1.5, 2, 1.5]],
    ['chain', { queries: 'any' }, [0, 0, 0], [1.5, 2, 1.5]],
    ['quorum', {}, [1, 1, 1], [2, 2, 2]],
  ])('%s %j reads in %j round trips and writes in %j', async (name, settings, read, write) => {
    expect(await countRoundTrips(name, settings, rttMs)).toEqual({ read, write });
  });
});

it('the windows of loopback make requests wait for earlier ones', async () => {
  const { read, write } = await countRoundTrips(
    'raft',
    { maxInflight: '2', maxReadRounds: '1' },
    20,
  );
  expect(Math.min(read[0]!, write[0]!)).toBeGreaterThan(1);
});
