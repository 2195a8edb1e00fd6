import { describe, expect, it } from 'vitest';
import { nodeIds } from '../../core/cluster/node-id.ts';
import { withDefaults } from '../../core/options/settings.ts';
import { createSimulatedWorld } from '../../worlds/simulator/world.ts';
import { bundledSystems } from '../index.ts';

/** Returns the simulator's events per virtual second in a cluster without client requests. */
async function measureEventRate(name: string, nodes: number): Promise<number> {
  const system = bundledSystems[name]!;
  const seconds = 20;
  const world = createSimulatedWorld();
  const { time } = world;
  let eventsBefore = 0;
  await time.run(async () => {
    await using _cluster = await world.start({
      runId: 'idle',
      owner: 'test',
      keep: false,
      linkFaults: false,
      workDir: '',
      nodes: nodeIds(nodes),
      system,
      settings: withDefaults(system.settings),
      seed: 1,
    });
    // A leader has been elected by then.
    await time.clock.sleep(5000);
    eventsBefore = time.events();
    await time.clock.sleep(1000 * seconds);
  });
  return (time.events() - eventsBefore) / seconds;
}

/** All bundled systems send heartbeats every 50 ms by default. */
const roundsPerSecond = 20;

describe('an idle cluster', () => {
  it.each([
    ['raft', 3],
    ['raft', 5],
    ['raft', 7],
    ['paxos', 5],
  ])('of %s with %d nodes costs little more than its heartbeats', async (system, nodes) => {
    const thereAndBack = 2 * (nodes - 1) * roundsPerSecond;
    // The leader's timer, and occasionally a follower's postponed timer.
    const timers = roundsPerSecond + 5 * nodes;
    expect(await measureEventRate(system, nodes)).toBeLessThanOrEqual(thereAndBack + timers);
  });

  it('of one node costs nothing', async () => {
    expect(await measureEventRate('raft', 1)).toBeLessThan(1);
  });
});
