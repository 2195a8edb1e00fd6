import { describe, expect, it } from 'vitest';
import { nodeIds } from '../../core/cluster/node-id.ts';
import { rngOf } from '../../core/math/rng.ts';
import type { Protocol } from '../../core/protocol/protocol.ts';
import { withDefaults } from '../../core/options/settings.ts';
import type { System } from '../../core/system/system.ts';
import { bundledSystems as systems } from '../../systems/index.ts';
import type { Trace } from './trace.ts';
import { type DeterminismResult, formatDifference, runTwice } from './run-twice.ts';
import { createSimulation } from './virtual-time.ts';
import { createSimulatedWorld } from './world.ts';

type AnyProtocol = Protocol<unknown, unknown>;

/** Raft, modified to be nondeterministic. */
function raftWith(change: (protocol: AnyProtocol) => Partial<AnyProtocol>): System {
  const raft = systems.raft!;
  const protocolWith: NonNullable<System['simulation']>['createProtocol'] = (settings) => {
    const protocol = raft.simulation!.createProtocol!(settings);
    return { ...protocol, ...change(protocol) };
  };
  return { ...raft, simulation: { ...raft.simulation, createProtocol: protocolWith } };
}

/** Runs three nodes and one client for two virtual seconds, twice. */
function twiceWith(system: System): Promise<DeterminismResult> {
  return runTwice(async (trace: Trace) => {
    const world = createSimulatedWorld({ trace });
    await world.time.run(async () => {
      const settings = withDefaults(system.settings);
      await using cluster = await world.start({
        runId: 'twice',
        owner: 'nobody',
        keep: false,
        linkFaults: false,
        workDir: '',
        nodes: nodeIds(3),
        system,
        settings,
        seed: 7,
      });
      const { clock } = world.time;
      await clock.sleep(1000);
      const options = { timeoutMs: 1000, clock, settings };
      await using client = await system.driver.connect(cluster.nodes[0]!, options);
      for (let value = 0; value < 20; value++) {
        await client.invoke({ op: 'write', key: 'k', value });
      }
      await clock.sleep(1000);
    });
  });
}

describe('the determinism check', () => {
  it.each(Object.values(systems))('$name is deterministic', async (system) => {
    const { events, draws, difference } = await twiceWith(system);
    expect(difference).toBeNull();
    expect(events).toBeGreaterThan(100);
    expect(draws).toBeGreaterThan(100);
  });

  let calls = 0;
  it.each<[string, (protocol: AnyProtocol) => Partial<AnyProtocol>]>([
    [
      'waits for a time that Math.random gives',
      (protocol) => ({ wakeAt: (state) => protocol.wakeAt(state) + Math.random() }),
    ],
    [
      'reads the clock on the wall',
      (protocol) => ({ init: (options) => protocol.init({ ...options, seed: performance.now() }) }),
    ],
    [
      'goes on counting from run to run',
      (protocol) => ({ wakeAt: (state) => protocol.wakeAt(state) + calls++ / 1e3 }),
    ],
    [
      'sends in the order of addresses in memory',
      (protocol) => ({
        step(state, input, nowMs) {
          const keyed = protocol
            .step(state, input, nowMs)
            .map((effect) => [addressOf(effect), effect] as const);
          return keyed.sort(([one], [other]) => one - other).map(([, effect]) => effect);
        },
      }),
    ],
  ])('detects a protocol that %s', async (_, change) => {
    const { difference } = await twiceWith(raftWith(change));
    expect(difference).not.toBeNull();
    expect(difference?.first).not.toEqual(difference?.second);
  });

  it('reports the event, the time and the action', async () => {
    let runs = 0;
    const { difference } = await runTwice((trace) => {
      const time = createSimulation({ trace });
      runs++;
      time.after(5, () => undefined);
      time.after(10, () => trace.note('n1', 'says', `this is run ${runs}`));
      return time.run(() => time.clock.sleep(1));
    });
    expect(formatDifference(difference!)).toBe(
      'after event 2, at 0.000000010 s: the first time n1 says "this is run 1"; the second time n1 says "this is run 2"',
    );
  });

  it('reports the differing random number', async () => {
    let seed = 1;
    const { difference } = await runTwice(async () => {
      await Promise.resolve();
      rngOf(3, 'same').float();
      rngOf(seed++, 'other').float();
    });
    expect(difference).toMatchObject({
      first: expect.stringContaining('is drawn from 1/other') as string,
      second: expect.stringContaining('is drawn from 2/other') as string,
    });
  });

  it('detects a run that ends early', async () => {
    let runs = 0;
    const { difference } = await runTwice((trace) => {
      if (runs++ === 0) trace.note('n1', 'says', 'more');
      return Promise.resolve();
    });
    expect(difference).toEqual({ event: 0, timeNs: 0, first: 'n1 says "more"', second: null });
  });

  it('stops recording random numbers afterwards', async () => {
    await expect(runTwice(() => Promise.reject(new Error('broke off')))).rejects.toThrow(
      'broke off',
    );
    expect((await runTwice(() => Promise.resolve())).draws).toBe(0);
  });
});

/** Simulates address-based hashing: the same object gets a different number in each run. */
const addresses = new WeakMap<object, number>();
function addressOf(value: object): number {
  const known = addresses.get(value) ?? Math.random();
  addresses.set(value, known);
  return known;
}
