import { expect, it } from 'vitest';
import type { Network } from '../../core/cluster/cluster.ts';
import type { Plan } from '../../core/run/run.ts';
import { createSimulation } from '../../worlds/simulator/virtual-time.ts';
import { sampleLinks } from './link-use.ts';
import { nemeses } from '../testing/finished-run.ts';

const plan = { world: 'local', faults: [{ kind: 'partition', atMs: 0 }] } as unknown as Plan;
const link = { from: 'n1', to: 'n2' };

/** Samples for a second a link that had blocked one packet before the first count. */
function sample(changes: (sleep: (ms: number) => Promise<void>) => Partial<Network>) {
  const time = createSimulation();
  const { clock } = time;
  const network = {
    traffic: () => Promise.resolve([{ ...link, delivered: 7, blocked: 1 }]),
    ...changes((ms) => clock.sleep(ms)),
  } as Network;
  return time.run(async () => {
    const sampler = sampleLinks(network, { plan, clock, nemeses }, () => clock.nowNs());
    await clock.sleep(1000);
    return sampler?.finish();
  });
}

it('a slow scan for bypasses delays no sample, and its result is not lost', async () => {
  const record = await sample((sleep) => ({ findBypasses: () => sleep(9000).then(() => [link]) }));
  expect(record?.samples.length).toBeGreaterThan(4);
  expect(record?.bypassed).toEqual([link]);
});

it('traffic that was blocked before the first count is kept', async () => {
  const record = await sample(() => ({}));
  expect(record?.samples.flatMap(({ links }) => links)).toEqual([
    { ...link, delivered: 0, blocked: 1 },
  ]);
});

it.each([
  ['is made up for by the next', (read: number) => read === 2, undefined],
  ['is reported if no other follows', (read: number) => read >= 2, 'no shell'],
])('a count that fails %s', async (_, fails, error) => {
  let reads = 0;
  const traffic = () =>
    fails(++reads) ? Promise.reject(new Error('no shell')) : Promise.resolve([]);
  expect((await sample(() => ({ traffic })))?.error).toBe(error);
});

it('nothing is counted or scanned while a run measures the system before its first fault', async () => {
  const time = createSimulation();
  const { clock } = time;
  const seconds = new Set<number>();
  const read = () => {
    seconds.add(Math.floor(clock.nowNs() / 1e9));
    return Promise.resolve([]);
  };
  const network = { traffic: read, findBypasses: read } as unknown as Network;
  const late = { ...plan, faults: [{ ...plan.faults[0]!, atMs: 15_500 }] };
  await time.run(async () => {
    const sampler = sampleLinks(network, { plan: late, clock, nemeses }, () => clock.nowNs());
    await clock.sleep(16_500);
    await sampler?.finish();
  });
  expect([...seconds]).toEqual([0, 1, 2, 3, 15, 16]);
});
