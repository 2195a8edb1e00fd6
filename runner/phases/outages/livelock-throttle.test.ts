import { expect, it } from 'vitest';
import { rngOf } from '../../../core/math/rng.ts';
import { createTraits } from '../../../core/system/defaults.ts';
import { defaultEnvironment } from '../../../worlds/simulator/environment.ts';
import { createLinks } from '../../../worlds/simulator/links.ts';
import { createSimulation } from '../../../worlds/simulator/virtual-time.ts';
import { createRecorder, noSink } from '../../recorder.ts';
import type { RunContext } from '../../run-context.ts';
import { RecoveryWait } from './long-wait.ts';
import { observeOutages } from './report.ts';

/** Waits for nodes that answer each other's messages, at about 5,000 a second on fast links. */
function waitForLoop({
  maxMessages = Infinity,
  operations = 0,
  successIntervalMs = 1e9,
  traits = {},
  electionMs = 2000,
}) {
  const time = createSimulation();
  const { clock } = time;
  const network = createLinks(time, defaultEnvironment.network, rngOf(1, 'links'));
  const recorder = createRecorder(noSink, clock);
  const op = { op: 'write', value: 1 } as const;
  const call = { process: 0, op, node: 'n1', stage: undefined };
  const succeed = () => recorder.completion(call, { phase: 'ok', value: 1 });
  const succeedLater = () =>
    clock.after(successIntervalMs, () => {
      succeed();
      succeedLater();
    });
  let busySeconds = 0;
  let slowUntilNs = 0;
  let fastSeconds = 0;
  const send = (from: string, to: string) => {
    busySeconds = time.nowNs() / 1e9;
    const sentNs = time.nowNs();
    if (network.counts.sent >= maxMessages) return;
    network.send(from, to, () => {
      if (time.nowNs() - sentNs >= 50e6) slowUntilNs = time.nowNs();
      send(to, from);
    });
  };
  for (let count = 0; count < operations; count++) succeed();
  succeedLater();
  for (const follower of ['n2', 'n3', 'n4']) send('n1', follower);
  return time.run(async () => {
    const context = {
      test: {
        plan: { faults: [], world: 'sim', hasOpaqueNodes: true, electionMs },
        system: { traits: createTraits(traits) },
        world: { time },
        clock,
      },
      recorder,
      cluster: { nodes: [], network, programs: { setExtraDelay: network.setExtraDelay } },
      observer: { restFor: () => undefined, look: () => Promise.resolve({ statuses: {} }) },
      start: { nemeses: new Map() },
      meter: { say: () => undefined },
      earlyStop: new AbortController(),
    } as unknown as RunContext;
    using wait = new RecoveryWait(context);
    while (await wait.extend()) fastSeconds = (time.nowNs() - slowUntilNs) / 1e9;
    const waitedSeconds = Math.round(wait.elapsedMs / 1000);
    const outage = { scope: 'cluster', summary: 'no write succeeded' } as const;
    const [observed] = await observeOutages({ ...context, longWait: wait }, outage);
    return { waitedSeconds, busySeconds, fastSeconds, messages: network.counts.sent, observed };
  });
}

it('waits 130 s for a livelock, and simulates under a tenth of its messages', async () => {
  const { waitedSeconds, messages } = await waitForLoop({});
  expect(waitedSeconds).toBeGreaterThanOrEqual(130);
  expect(waitedSeconds).toBeLessThan(170);
  expect(messages).toBeLessThan((5000 * waitedSeconds) / 10);
});

it('makes its last attempt after three elections on fast links', async () => {
  expect((await waitForLoop({})).fastSeconds).toBeGreaterThan(5.5);
});

it('says in the outage that the links were slowed, and only then', async () => {
  const slowed = await waitForLoop({});
  expect(slowed.observed?.summary).toMatch(/slowed their links for 1\d\d s, .*recoveryTimeoutMs/);
  const idle = await waitForLoop({ maxMessages: 100 });
  expect(idle.observed?.summary).toBe('no write succeeded');
  const unmeasured = await waitForLoop({ maxMessages: 50_000, electionMs: 0 });
  expect(unmeasured.observed?.summary).toBe('no write succeeded');
});

it('lets a replica catch up on a long log at full speed', async () => {
  const { busySeconds } = await waitForLoop({ operations: 2000, maxMessages: 50_000 });
  expect(busySeconds).toBeCloseTo(10, 0);
});

it('does not slow down a busy cluster that serves', async () => {
  const { busySeconds } = await waitForLoop({ successIntervalMs: 50, maxMessages: 50_000 });
  expect(busySeconds).toBeCloseTo(10, 0);
});

it('waits ten minutes if a back-off follows the busy period', async () => {
  const { busySeconds, waitedSeconds } = await waitForLoop({ maxMessages: 12_000 });
  expect(busySeconds).toBeGreaterThan(10);
  expect(waitedSeconds).toBe(600 + 6);
});

it('never slows down a system that declares its time to recover', async () => {
  const traits = { recoveryTimeoutMs: 35_000 };
  const { busySeconds } = await waitForLoop({ traits, maxMessages: 50_000 });
  expect(busySeconds).toBeCloseTo(10, 0);
});
