import { expect, it } from 'vitest';
import { createSimulatedWorld } from '../../../worlds/simulator/world.ts';
import { createRecorder, noSink } from '../../recorder.ts';
import type { RunContext } from '../../run-context.ts';
import { RecoveryWait } from './long-wait.ts';
import { createTraits } from '../../../core/system/defaults.ts';

/** Returns how many seconds dtest waits for a cluster that never recovers. */
function measureWait(eventsPerSecond: number, traits = {}, violatedMs = Infinity): Promise<number> {
  const world = createSimulatedWorld();
  const { time } = world;
  const { clock } = time;
  let rate = 2000;
  const tick = () => time.quietly.after(1e9 / rate, tick);
  tick();
  return time.run(async () => {
    const context = {
      test: {
        plan: { faults: [], world: 'sim', hasOpaqueNodes: true, electionMs: 500 },
        system: { traits: createTraits(traits) },
        world,
        clock,
      },
      recorder: createRecorder(noSink, clock, () => undefined),
      cluster: { nodes: [], programs: { setExtraDelay: () => undefined } },
      observer: { restFor: () => undefined },
      meter: { say: () => undefined },
      earlyStop: new AbortController(),
    } as unknown as RunContext;
    await clock.sleep(10_000);
    rate = eventsPerSecond;
    const wait: RecoveryWait = new RecoveryWait(context, () =>
      Promise.resolve(wait.elapsedMs >= violatedMs),
    );
    while (await wait.extend());
    return Math.round(wait.elapsedMs / 1000);
  });
}

it.each([
  [10, 0],
  [600, 3],
])('with %i events a second, waits ten minutes and then %i s on fast links', async (rate, more) => {
  expect(await measureWait(rate)).toBe(600 + more);
});

it('waits only for the longest back-off if the cluster stays very busy', async () => {
  const seconds = await measureWait(1500);
  expect(seconds).toBeGreaterThanOrEqual(130);
  expect(seconds).toBeLessThan(170);
});

it.each([0, 4])('ends when a violation is found after %i s', async (seconds) => {
  expect(await measureWait(10, {}, 1000 * seconds)).toBe(seconds);
});

it('never shortens a declared wait', async () => {
  expect(await measureWait(1500, { recoveryTimeoutMs: 300_000 })).toBe(300);
});
